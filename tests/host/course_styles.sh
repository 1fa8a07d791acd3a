#!/bin/sh
# tests/host/course_styles.sh - test that no verdict of --course depends on the style of a solution.
# Each seed combines some scripts of tests/course/styles, and passes the result through tests/host/restyle. That
# variant must pass with all rules checked. With a planted bug, it must fail as the plain solution does.
# Needs Go. Run by `make test-long`. STYLE_SEEDS="$(seq 100)" tries more variants.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
. tests/harness/wording.sh
GOCACHE=$(go env GOCACHE) || true # without Go, the tests skip themselves
export GOCACHE XDG_CACHE_HOME="$work/cache"
cd "$work"

bugs='unsaved-entries forget-vote vote-without-log-check no-backup empty-snapshot'
styles='decoys late-follower pre-vote late-leader channels result-codes'

sim() { "$bin/ringside" sim --course lab --no-shrink --no-blame --json result.json "$@" >out 2>&1; }

# variant SEED [SCRIPT]: make a new lab. The bits of a multiple of the seed select the styles.
variant() {
    rm -rf lab
    cp -r "$root/tests/course" lab
    rm lab/raft/language.go

    [ $# = 1 ] || sed -i -f "$2" lab/raft/raft.go

    bits=$(($1 * 43))
    for style in $styles; do
        case $style:${2:-} in late-follower:*unsaved-entries*) bits=$((bits & ~1)) ;; esac # it would repair the bug
        [ $((bits % 2)) = 0 ] || sed -i -f "$root/tests/course/styles/$style.sed" lab/raft/raft.go
        bits=$((bits / 2))
    done
    ./restyle "$1" lab/raft/raft.go
}

check_seed() {
    variant "$1"
    sim --seeds "$1..$(($1 + 1))" || fail 'a correct variant fails'
    knows_state # a plan may leave a fault unchecked, but a style must not
    never_says 'in your Raft\|warning'

    bug=$root/tests/course/bugs/$(echo $bugs | cut -d ' ' -f $((($1 - 1) % $(echo $bugs | wc -w) + 1))).sed
    variant "$1" "$bug"
    ! sim --seeds 1..100 || fail "${bug##*/} passes"
    says "^FAIL .*$(worded "$(sed -n 's/^# Expect: //p' "$bug")")"
}

setup() {
    needs_go
    [ -e restyle ] || go build -o restyle "$root/tests/host/restyle/main.go"
}

for seed in ${STYLE_SEEDS:-1 2 3 4 5}; do
    eval "seed_$seed() { check_seed $seed; }"
    set -- "$@" "seed_$seed"
done
run_tests setup "$@"
