#!/bin/sh
# tests/host/libraries.sh - run the adapters in examples/, and reproduce the findings of docs/bugs.md.
# Needs Go and the packages that the page lists. Run by `make test-long`.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
. tests/harness/wording.sh

# expect CODE PATTERN ARGUMENT...: Ringside must exit with CODE and print PATTERN.
expect() {
    wanted=$1 pattern=$2 code=0
    shift 2
    "$bin/ringside" "$@" >"$work/out" 2>&1 || code=$?
    [ "$code" = "$wanted" ] || fail "ringside $*: exit code $code (expected $wanted)"
    says "$(worded "$pattern")"
}
passes() { expect 0 '^ok 1' "$@"; }

# finds PATTERN NODE PLAN: any seed may find the failure, and the run ends there.
finds() { expect 3 "$1" sim --seeds 1..100 --no-shrink --node "$2" "$3"; }

# reports_timeout_now OPTION PROGRAM: the verdict does not matter, because a transfer can show known bugs.
reports_timeout_now() {
    printf 'cluster 3\nput x 1\ntransfer follower\n' >"$work/transfer.plan"
    "$bin/ringside" sim --seeds 1..5 --all --no-shrink "$@" "$work/transfer.plan" >"$work/out" 2>&1 || true
    says '^ *timeout-now: '
}

etcd_raft() {
    needs_go
    needs_version golang-etcd-server-dev 3.4
    dir=examples/etcd-raft
    node=$($dir/build.sh)
    passes sim --seeds 1..1 --twice --node "$node" $dir/snapshots.plan
    passes sim --seeds 1..1 --twice --node "$node" $dir/members.plan
    passes sim --seeds 1..20 --node "$node"
    reports_timeout_now --node "$node"
    passes sim --node "$node" $dir/lease.plan
    finds '<<WRONG_ANSWER>>' "$node -lease" $dir/lease.plan

    # exposes BUG CODE PATTERN: the bug's plan fails only if the adapter does not avoid the bug.
    exposes() {
        passes sim --seeds 1..4 --node "$node" "$dir/$1.plan"
        expect "$2" "$3" sim --seeds 1..100 --no-shrink --node "$node -expose $1" "$dir/$1.plan"
    }
    exposes auto-leave 3 "can't leave a non-joint config"
    exposes joint-snapshot 2 'expect voters 1'
    exposes unapplied-change 3 leader-completeness
    exposes repeated-read 3 '<<WRONG_ANSWER>>'
    exposes pending-snapshot 3 'error getting unapplied entries'
    exposes late-rejection 3 match-index/next-not-above-match
    exposes removed-leader 2 unmet-expectation/leader
    exposes leaving-leader 2 unmet-expectation/leader
}

hashicorp_raft() {
    needs_go
    needs_version golang-github-hashicorp-raft-dev 1.1.2
    dir=examples/hashicorp-raft
    passes sim --seeds 1..1 --twice --go $dir $dir/features.plan
    reports_timeout_now --go $dir

    # shows CODE PATTERN PLAN [IGNORED]
    shows() { expect "$1" "$2" sim --seeds 1..100 --no-shrink ${4:+--ignore "$4"} --go $dir "$dir/$3.plan"; }
    shows 3 monotonic-term/term-decreased heartbeat
    shows 3 log-matching/keeps-conflicting-tail stale-suffix
    shows 2 unmet-expectation/logs-equal compacted-entry
    shows 3 state-machine-safety/applies-again old-snapshot log-matching/keeps-conflicting-tail
    shows 3 monotonic-term/term-behind-log old-term monotonic-term/term-decreased
}

libraft() {
    needs_package libraft-dev
    dir=examples/libraft
    node=$($dir/build.sh)
    passes sim --seeds 1..2 --twice --node "$node --barrier" $dir/features.plan
    reports_timeout_now --node "$node --barrier"

    # shows CODE PATTERN PLAN [OPTION]
    shows() { expect "$1" "$2" sim --seeds 1..100 --no-shrink --node "$node ${4:-}" "$dir/$3.plan"; }
    shows 3 election-safety/two-winners single-voter
    shows 2 unmet-expectation/leader pre-vote
    shows 2 unmet-expectation/leader non-voter --barrier
    shows 2 unmet-expectation/leader removed-leader --barrier
    case $(dpkg-query -W -f '${Version}' libraft-dev) in
    0.15.*)
        shows 3 commit-quorum/commits-old-term old-term
        shows 3 commit-quorum/too-few-holders stale-suffix
        shows 3 one-vote/voted-twice second-vote --barrier
        shows 3 'signal 11' rollback --barrier
        shows 2 unmet-expectation/logs-equal restored-change --barrier
        shows 3 'signal 11' log-from-start --barrier
        shows 3 'rs_send got node 0' late-write --barrier
        shows 3 match-index/next-not-above-match late-rejection --barrier
        ;;
    0.22.*)
        shows 3 commit-quorum/commits-past-end two-snapshots
        shows 2 unmet-expectation/promote late-change
        ;;
    esac
}

# The plan that passes in libraft() fails with each of these bugs in the adapter.
libraft_adapter_bugs() {
    needs_package libraft-dev
    cp -R examples/c examples/libraft "$work"

    # planted SED PATTERN
    planted() {
        sed "$1" examples/libraft/node.c >"$work/libraft/node.c"
        node=$(XDG_CACHE_HOME=$work CFLAGS=-O0 "$work/libraft/build.sh")
        finds "$2" "$node --barrier" examples/libraft/features.plan
    }
    planted 's/rs_sync();/if (disk.last < 3) &/' store-first
    planted '/rs_restore(/d' 'rs_restore has not loaded'
    planted 's/struct raft_apply \*apply =/if (is_read) { rs_reply(command, rs_read(command)); return; } &/' '<<WRONG_ANSWER>>'
}

pysyncobj() {
    needs_version python3-pysyncobj 0.3.11
    dir=examples/pysyncobj
    passes sim --seeds 1..1 --twice --node "$dir/node.py" $dir/replication.plan
    passes sim --ignore commit-quorum --ignore match-index --node "ulimit -t 10; exec $dir/node.py" tests/host/late-snapshot.plan
    finds '<<TERM_FORGOTTEN>>' $dir/node.py $dir/term.plan
    finds '<<COMMITS_OLD_TERM>>' $dir/node.py $dir/new-leader.plan
    finds 'read old' "$dir/node.py --no-reports --leader-only" $dir/lost-write.plan
    finds '<<WRONG_ANSWER>>' "$dir/node.py --no-reports --leader-only" $dir/snapshot.plan
    finds 'exited with code 1' "$dir/node.py --split-entries" $dir/split-entry.plan

    others='--ignore commit-quorum --ignore commit-durability --ignore state-machine-safety'
    finds_only() { expect 3 "$1" sim --seeds 1..100 --no-shrink $others --ignore "$2" --node "$dir/node.py --leader-only" $dir/indexes.plan; }
    finds_only match-index/match-decreased: match-index/next-not-above-match
    finds_only match-index/next-not-above-match: match-index/match-decreased
}

etcd_server() {
    needs_namespaces
    needs_version etcd-server 3.4
    dir=examples/etcd-server
    passes run --server $dir/server.py $dir/isolation.plan $dir/power-cut.plan
    expect 3 'linearizable: "no"' run --server "$dir/server.py --serializable" $dir/isolation.plan
    expect 3 'linearizable: "no"' run --server "$dir/server.py --unsafe-no-fsync" $dir/power-cut.plan
}

nats_server() {
    needs_namespaces
    needs_version nats-server 2.9
    dir=examples/nats-server
    expect 3 'linearizable: "no"' run --server $dir/server.py $dir/power-cut.plan
}

[ $# -gt 0 ] || set -- etcd_raft hashicorp_raft libraft libraft_adapter_bugs pysyncobj etcd_server nats_server
run_tests true "$@"
