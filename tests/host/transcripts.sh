#!/bin/sh
# tests/host/transcripts.sh - compare what a terminal shows with the files of tests/ctl/terminal/ that need Go or a server.
# Run by `make test-long`. Arguments select tests. REWRITE=1 renews the output in the files.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
export XDG_CACHE_HOME="$work/cache"

is_current() { tests/harness/transcript.py build/release/ringside "$1"; }

go_layout() {
    needs_go
    is_current tests/ctl/terminal/go.md
}

course_layout() {
    needs_go
    needs_namespaces
    is_current tests/ctl/terminal/course.md

    grep '^ok\|^FAIL\|^ ' tests/ctl/terminal/course.md >"$work/out"
    never_says 'report\|declar\|error [0-9]\|code [0-9]' # a student writes none of these
}

server_layout() {
    needs_namespaces
    is_current tests/ctl/terminal/server.md
}

[ $# -gt 0 ] || set -- go_layout course_layout server_layout
run_tests true "$@"
