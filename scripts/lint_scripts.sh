#!/usr/bin/env bash
# scripts/lint_scripts.sh - lint our shell, Python and Go. Run by `make lint`.
set -euo pipefail
cd "$(dirname "$0")/.."

# Below the level of warnings, shellcheck objects to each list of words in a variable, but sh has no arrays.
scripts/files_in.sh '*sh' sh | grep -vE '\.(zsh|fish)$' | xargs shellcheck --external-sources --severity=warning
# Users copy these, and run them in folders with any name.
shellcheck examples/campaign/*.sh scripts/dist.sh

scripts/files_in.sh py python | xargs pyflakes3

# The Go programs in tests/ are exempt, because many have races and copied locks on purpose.
export CGO_ENABLED=0
(cd host/go && go vet ./...)

# The examples import Debian's libraries, which are not modules.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/src"
cp -r host/go "$work/src/ringside"
export GO111MODULE=off GOPATH=$work:/usr/share/gocode

go vet ./examples/hashicorp-raft
if [[ -d /usr/share/gocode/src/go.etcd.io/etcd/raft && ! -e /usr/share/gocode/src/go.etcd.io/etcd/raft/go.mod ]]; then
    go vet ./examples/etcd-raft
else
    echo "examples/etcd-raft is not checked: it needs golang-etcd-server-dev of Debian 12"
fi
