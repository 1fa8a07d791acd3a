#!/bin/sh
# tests/nodes/course_grade.sh - grade tests/course, and incomplete versions of it. Needs Go. Run by .ci/run.
set -eu
cd "$(dirname "$0")/../.."
root=$PWD
made=$(mktemp -d)
trap 'rm -rf "$made"' EXIT
cd "$made" # the built-in plans must not depend on the source tree
export TMPDIR="$made"

sandbox=
if ! bwrap --unshare-all --unshare-user --disable-userns --ro-bind / / --proc /proc true; then
    echo "this system forbids the sandbox; grading without it"
    sandbox=--no-sandbox
fi

grade() { # arguments: a sed script for raft.go, and options
    cp -rT "$root/tests/course" lab
    sed -i "$1" lab/raft/raft.go
    shift
    "$root/build/release/ringside" grade $sandbox --course lab "$@" >table || true
}
expect() { grep -Eq "$1" table || { cat table; echo "expected: $1"; exit 1; }; }

grade ''
expect '^total +24 +0 +0 +passed$'

grade 's/"sort"/&; "os"/
$a func init() { if _, err := os.Create("debug.log"); err != nil { panic(err) } }' "$root/plans/course/a1-first-election.plan"
expect '^total .* passed$'

grade '/^func (rf \*Raft) Snapshot(/a return' "$root/plans/course/d4-short-logs.plan"
expect '^D .* failed$'
expect 'Snapshot|log < 100'

grade '/^func (rf \*Raft) Start(/a return -1, -1, true
/^func (rf \*Raft) persist(/a return' --part B
expect '^A +4 +0 +0 +passed$'
expect '^B +0 +9 +0 +failed$'
