#!/bin/sh
# tests/host/go.sh - test what --go controls, with the adapter in tests/host/go-adapter. Needs Go. Run by `make test-long`.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
out=$TMPDIR/out

plan() { printf '%s\n' 'cluster 1' "$@" >"$TMPDIR/plan"; }
run() {
    mode=$1
    shift
    build/release/ringside "$@" --go tests/host/go-adapter --go-args "$mode" "$TMPDIR/plan" >"$out" 2>&1
}
passes() { run "$@" || fail "$* fails"; }
fails() { ! run "$@" || fail "$* passes"; }

slow_sync() {
    # a slow sync blocks only its own goroutine, and saves the data
    plan 'slow-disk 500ms' 'put slow 1' 'power-cut 1' 'restart 1' 'expect value slow 1'
    for sync in method interface system-call o-sync; do passes $sync sim; done
    never_says 'reproducible'
    passes method run
}

plain_sync() {
    # a sync takes time even without slow-disk, and saves nothing until its end
    plan 'put x 1' 'power-cut 1' 'restart 1' 'expect value x 1'
    passes method sim --seeds 1..5
    fails early-reply sim --seeds 1..5 --no-shrink --no-blame
    says 'expect value x 1\|linearizable'
}

standard_library() {
    plan 'put x 1'
    orders() {
        fails standard sim --seed "$1"
        never_says 'reproducible'
        grep -m1 -o 'orders [0-9]*' "$out" || fail 'a check fails' >&2
    }
    first=$(orders 1)
    [ "$first" = "$(orders 1)" ] || fail 'one seed gives two orders'
    [ "$first" != "$(orders 2)" ] || fail 'two seeds give one order'
}

uncontrolled() {
    plan 'put x 1' 'wait 5s'
    passes warnings sim
    says 'possible deadlock: the goroutine that locked at main.go'
    says 'because main.go:[0-9]* uses os.Getpid'
    fails blocked sim
    says 'main.go:[0-9]*.* blocks in net.(\*pipe).Read, which the scheduler cannot control'
}

[ $# -gt 0 ] || set -- slow_sync plain_sync standard_library uncontrolled
run_tests needs_go "$@"
