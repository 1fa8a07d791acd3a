#!/bin/sh
# Build the node against Debian 12's golang-etcd-server-dev, and print the program's path:
#     ringside sim --node "$(examples/etcd-raft/build.sh)" --seeds 1..100
set -eu
cd "$(dirname "$0")"
program=$(cd ../.. && pwd)/build/etcd-raft
# -w omits debug information, which the linker cannot write for the go:linkname in main.go.
GO111MODULE=off GOPATH=/usr/share/gocode CGO_ENABLED=0 go build -ldflags=-w -o "$program" .
echo "$program"
