#!/bin/sh
# tests/host/go_plain.sh - compare the program in tests/host/go-plain as Go runs it, and as Ringside rewrites and
# schedules it. Needs Go; with 1.25 or later, it also covers newer features. Run by `make test-long`.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
export CGO_ENABLED=0
cd "$work"
printf 'cluster 1\nwait 30s\nkill 1\n' >plan

build() {
    needs_go
    [ ! -e plain ] || return 0
    cp -r "$root/tests/host/go-plain" program
    cd program
    go mod init program 2>../out
    go run ./generate >generate/output
    mv generate/output generated.go
    go build -tags plain -o ../plain
    cd ..
}

sim() { "$bin/ringside" sim --go program --jobs 1 --no-shrink "$@" plan >out 2>&1; }

same_output() {
    ./plain >once
    [ "$(wc -l <once)" -gt 1000 ] || fail 'cases are missing'
    cat once once once >expected

    sim --go-args "$work/actual" --seeds 1..3 || fail 'the rewritten program fails'
    never_says warning
    diff expected actual >out || fail 'the rewritten program behaves differently'
}

same_fatal_errors() {
    for error in unlock runlock wait exit log; do
        ! ./plain $error >out 2>&1 || fail "Go survives $error"
        ! sim --go-args "- $error" || fail "the rewritten program survives $error"
        says 'at rules.go:'
    done
}

[ $# -gt 0 ] || set -- same_output same_fatal_errors
run_tests build "$@"
