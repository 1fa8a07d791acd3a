#!/usr/bin/env bash
# scripts/lint_scripts.sh - lint our shell, Python and Go. Run by `make lint`.
set -euo pipefail
cd "$(dirname "$0")/.."

# Print the files with a suffix, or whose first line names an interpreter.
files_in() {
    local suffix=$1 interpreter=$2
    find .ci ctl/completion examples host scripts tests -type f \( -name "*.$suffix" -o \
        -executable -exec awk "{ exit !/^#!.*$interpreter/ }" {} \; \) -print
}

# Below the level of warnings, shellcheck objects to each list of words in a variable, but sh has no arrays.
files_in '*sh' sh | grep -vE '\.(zsh|fish)$' | xargs shellcheck --external-sources --severity=warning
# Users copy these, and run them in folders with any name.
shellcheck examples/campaign/*.sh scripts/dist.sh

files_in py python | xargs pyflakes3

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
