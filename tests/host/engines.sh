#!/bin/sh
# tests/host/engines.sh - run the template on three real ways to store a log: SQLite, LMDB and segment files.
# Run by `make test-long`. Arguments select tests.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh

sim() {
    node=$1
    shift
    "$bin/ringside" sim --node "tests/host/programs/$node" --no-shrink --json "$work/result.json" "$@" >"$work/out" 2>&1
}

needs_disk_faults() {
    printf '%s\n' 'cluster 1' 'put x 1' 'power-cut 1' 'restart 1' 'get x' >"$work/cut.plan"
    sim segments.py "$work/cut.plan" || fail 'a power cut loses a write'
    if grep -q 'no seccomp listener' "$work/out"; then skip_for feature 'seccomp user notification'; fi
}

passes() { sim "$1" --seeds 1..30 || fail "$1 fails"; }

sqlite() { passes 'databases.py sqlite'; }

lmdb() {
    needs_package python3-lmdb
    passes 'databases.py lmdb'
}

# docs/node-disks.md describes this failure.
new_lmdb_file_keeps_one_of_two_pages() {
    needs_package python3-lmdb
    ! sim 'databases.py lmdb-unsynced' --seeds 1..30 || fail 'the unsynced file survives'
    says 'MDB_INVALID'
    says 'torn, with the first 4096 unsynced bytes'
}

segments() {
    passes segments.py
    sim segments.py -v --seeds 1..1 examples/5-crashes.plan || fail 'the crashes fail'
    says 'after `open(log-N)` and before `write(log-N)`' # the file is created with O_EXCL
}

# fails BUG [OPTION]
fails() { ! sim "segments.py $1" --seeds 1..100 ${2:+"$2"} || fail "the bug $1 passes"; }

# finds BUG PATTERN [OPTION]
finds() {
    fails "$1" "${3:-}"
    says "$2"
}

bugs_of_segments_are_found() {
    finds needs-header 'struct.error'
    finds needs-whole-record 'a record is damaged'
    fails appends-after-tear
    has_failure commit-durability
    finds rolls-without-sync 'a record is damaged' --all # an earlier seed loses whole records
    finds purges-newest-first 'the log has a gap'
    finds needs-current-log 'the log ends before the snapshot'
    fails keeps-conflict
    has_failure log-matching
}

[ $# -gt 0 ] || set -- sqlite lmdb new_lmdb_file_keeps_one_of_two_pages segments bugs_of_segments_are_found
run_tests needs_disk_faults "$@"
