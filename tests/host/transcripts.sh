#!/bin/sh
# tests/host/transcripts.sh - compare what a terminal shows with the README, the guides and tests/ctl/terminal/.
# Run by `make test-long`. Arguments select tests. REWRITE=1 renews the output in the files.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
export XDG_CACHE_HOME="$work/cache"

is_current() { tests/harness/transcript.py "$bin/ringside" "$@"; }

# guide FILE PATTERN: the prose explains one failure, which REWRITE=1 must not replace with another.
guide() {
    is_current "docs/$1"
    sed -n '/^FAIL/,/^```/p' "docs/$1" | tr -s ' \n' ' ' >"$work/out"
    says "$2"
}

go_layout() {
    needs_go
    is_current tests/ctl/terminal/go.md
}

stuck_go_node() {
    needs_go
    is_current tests/ctl/terminal/stuck_go.md
}

course_layout() {
    needs_go
    needs_namespaces
    is_current tests/ctl/terminal/course.md

    grep '^ok\|^FAIL\|^ ' tests/ctl/terminal/course.md >"$work/out"
    never_says 'report\|declar\|error [0-9]\|code [0-9]' # a student writes none of these
}

evidence_layout() {
    needs_go
    is_current tests/ctl/terminal/evidence.md
}

fitting_layout() { is_current tests/ctl/terminal/fit.md; }

holdups_layout() { is_current tests/ctl/terminal/holdups.md; }

late_threads_layout() { is_current tests/ctl/terminal/late.md; }

message_rules_layout() { is_current tests/ctl/terminal/messages.md; }

server_layout() {
    needs_namespaces
    is_current tests/ctl/terminal/server.md
}

readme() {
    needs_go
    needs_version libraft-dev 0.15
    is_current README.md
    cp README.md "$work/out"
    says '^FAIL .*both became leader'
    says '^exit code 0$'
}

course_guide() {
    needs_go
    needs_namespaces
    guide course.md 'raft.go:370'
}

node_guide() {
    needs_go
    guide your-own-raft.md 'vote changed'
}

library_guide() {
    needs_version python3-pysyncobj 0.3.11
    guide testing-a-library.md 'by counting replicas'
}

server_guide() {
    needs_namespaces
    needs_version etcd-server 3.4
    guide servers.md 'returned no value'
}

reference() { for page in plans simulation verdicts results; do is_current docs/$page.md --only-console; done; }

disk_reference() {
    printf '%s\n' 'cluster 1' 'put x 1' 'power-cut 1' 'restart 1' 'get x' >"$work/cut.plan"
    "$bin/ringside" sim --node examples/raft.py "$work/cut.plan" >"$work/out"
    if grep -q 'no seccomp listener' "$work/out"; then skip_for feature 'seccomp user notification'; fi

    is_current docs/node-disks.md --only-console
}

stale_output_is_noticed() {
    sample() { printf '%s\n' '```console' "\$ $1" "$2" '```' >"$work/a.md"; }
    is_refused() { ! is_current "$work/a.md" >"$work/out" 2>&1 && says "$1" || fail 'the sample is accepted'; }
    unset REWRITE

    sample 'ringside sim --no-such-option' ''
    is_refused 'exit code 1'
    sample 'ringside sim --seeds 1..1' 'FAIL seed 1'
    is_refused 'the verdict has changed'
    sample ': ringside run; echo "exit code $?"' 'exit code 2'
    is_refused 'out of date'
    sample 'printf "recording the run that has failed\n%s\n" kept' kept
    is_refused 'out of date'
    sample 'ringside sim --seeds 1..1' 'ok   seeds 1..1: 0 operations, 0 kills, 0 elections'
    is_refused 'out of date'

    (export REWRITE=1 && is_current "$work/a.md")
    is_current "$work/a.md"
}

# With a pipe for its results, a command prints its progress as a line, every ten seconds.
slow_command_shows_the_same() {
    unset REWRITE
    printf '%s\n' '```console' '$ ringside sim --seeds 1..1000000 --jobs 1 --for 12s | grep -c ^FAIL; true' 0 '```' >"$work/a.md"
    is_current "$work/a.md"
}

[ $# -gt 0 ] || set -- go_layout stuck_go_node course_layout fitting_layout holdups_layout message_rules_layout server_layout readme course_guide \
    evidence_layout late_threads_layout node_guide library_guide server_guide reference disk_reference stale_output_is_noticed \
    slow_command_shows_the_same
run_tests true "$@"
