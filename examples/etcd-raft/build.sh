#!/bin/sh
# Build the node against Debian 12's golang-etcd-server-dev, and print the program's path:
#     ringside sim --node "$(./build.sh)" --seeds 1..100 $(sed 's/#.*//' known-bugs)
set -eu
cd "$(dirname "$0")"
# An installed example is read-only, so each copy of it gets a program in the cache.
program=${XDG_CACHE_HOME:-$HOME/.cache}/ringside/etcd-raft-$(pwd | cksum | cut -d ' ' -f 1)
# -w omits debug information, which the linker cannot write for the go:linkname in random.go.
GO111MODULE=off GOPATH=/usr/share/gocode CGO_ENABLED=0 go build -ldflags=-w -o "$program" .
echo "$program"
