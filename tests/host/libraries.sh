#!/bin/sh
# tests/host/libraries.sh - run the adapters in examples/, and reproduce the findings of docs/bugs.md.
# Needs Go and the packages that the page lists. Run by `make test-long`.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
. tests/harness/wording.sh

# expect CODE PATTERN ARGUMENT...: Ringside must exit with CODE and print PATTERN. A single word begins a failure's ID.
expect() {
    wanted=$1 pattern=$2 code=0
    shift 2
    "$bin/ringside" "$@" --json "$work/result.json" >"$work/out" 2>&1 || code=$?
    [ "$code" = "$wanted" ] || fail "ringside $*: exit code $code (expected $wanted)"

    case $pattern in
    *[' <']*) says "$(worded "$pattern")" ;;
    *) has_failure "$pattern" ;;
    esac
}
passes() {
    expect 0 '^ok ' "$@"
    holds 'all(.results[]; .verdict == "passed")'
}

# finds PATTERN NODE PLAN [POINT]: any seed may find the failure, and the run ends there.
finds() { expect 3 "$1" sim --seeds 1..100 --no-shrink --buggify "${4:-none}" --node "$2" "$3"; }

# always CODE FAILURE NODE PLAN POINT: each of 20 seeds ends with this failure.
always() {
    expect "$1" "$2" sim --seeds 1..20 --all --no-shrink --node "$3" --buggify "$5" "$4"
    holds "any(.distinct_failures[]; (.id | startswith(\"$2\")) and .count == 20)"
}

# known_bugs: print the options with which the seeds of the adapter in $dir pass.
known_bugs() { sed 's/#.*//' "$dir/known-bugs"; }

# reports_timeout_now OPTION PROGRAM: the verdict does not matter, because a transfer can show known bugs.
reports_timeout_now() {
    printf 'cluster 3\nput x 1\ntransfer follower\n' >"$work/transfer.plan"
    "$bin/ringside" sim --seeds 1..5 --all --no-shrink --buggify none --json "$work/result.json" "$@" \
        "$work/transfer.plan" >"$work/out" 2>&1 || true
    holds '.reached["timeout-now"] > 0'
}

# is_steered OPTION PROGRAM
is_steered() { passes sim --seeds 1..5 --strict --buggify none "$@" tests/host/steered.plan; }

etcd_raft() {
    needs_go
    needs_version golang-etcd-server-dev 3.4
    dir=examples/etcd-raft
    node=$($dir/build.sh)
    passes sim --seeds 1..1 --twice --node "$node" --buggify failed-send $dir/snapshots.plan
    passes sim --seeds 1..1 --twice --node "$node" --buggify none $dir/members.plan
    # shellcheck disable=SC2046 # several options
    passes sim --seeds 1..20 --node "$node" $(known_bugs)
    reports_timeout_now --node "$node"
    is_steered --node "$node"
    passes sim --node "$node" --buggify none $dir/lease.plan
    finds '<<WRONG_ANSWER>>' "$node -lease" $dir/lease.plan

    # exposes BUG CODE PATTERN: the bug's plan fails only if the adapter does not avoid the bug.
    exposes() {
        passes sim --seeds 1..4 --node "$node" --buggify none "$dir/$1.plan"
        expect "$2" "$3" sim --seeds 1..100 --no-shrink --node "$node" --buggify "$1" "$dir/$1.plan"
        says "points that fired: $1\$"
    }

    # steers BUG CODE FAILURE [PATTERN]: the same for a plan that leaves nothing to the seed.
    steers() {
        passes sim --seeds 1..20 --node "$node" --buggify none "$dir/$1.plan"
        always "$2" "$3" "$node" "$dir/$1.plan" "$1"
        [ $# = 3 ] || says "$4"
    }
    steers auto-leave 3 crash/ "can't leave a non-joint config"
    steers joint-snapshot 2 unmet-expectation/voters
    steers unapplied-change 2 unmet-expectation/candidacies
    steers repeated-read 3 linearizability/wrong-answer
    steers pending-snapshot 3 crash/ 'error getting unapplied entries'
    steers late-rejection 3 match-index/next-not-above-match
    exposes removed-leader 2 unmet-expectation/leader
    exposes leaving-leader 2 unmet-expectation/leader
    expect 2 'points that fired: .*removed-leader' sim --seeds 1..100 --no-shrink --node "$node" $dir/removed-leader.plan
}

# The followers' state machines never get entry 6. All indexes and logs still agree, so only the hash shows that.
etcd_skipped_entry() {
    needs_go
    needs_version golang-etcd-server-dev 3.4
    cp -R examples/etcd-raft "$work"
    sed -i 's/n.apply(entry)/if entry.Index != 6 || n.isLeader() { & }/' "$work/etcd-raft/ready.go"
    printf '%s\n' 'cluster 3' 'put a 1' 'put b 1' 'put c 1' 'expect logs equal within 5s' >"$work/skip.plan"

    node=$(GOCACHE=$(go env GOCACHE) XDG_CACHE_HOME=$work "$work/etcd-raft/build.sh")
    finds state-machine-safety/states-differ "$node" "$work/skip.plan"
}

hashicorp_raft() {
    needs_go
    needs_version golang-github-hashicorp-raft-dev 1.1.2
    dir=examples/hashicorp-raft
    passes sim --seeds 1..1 --twice --buggify late-apply --go $dir $dir/features.plan
    reports_timeout_now --go $dir
    is_steered --go $dir
    passes sim --seeds 1..20 --buggify none --go $dir tests/host/held_segment.plan
    printf '%s\n' 'cluster 3' 'put x 1' 'expect leader on all within 1s' >"$work/leader.plan"
    passes sim --buggify none --go $dir "$work/leader.plan"

    # shows CODE PATTERN PLAN [IGNORED]
    shows() { expect "$1" "$2" sim --seeds 1..100 --no-shrink --buggify none ${4:+--ignore "$4"} --go $dir "$dir/$3.plan"; }
    shows 3 monotonic-term/term-decreased heartbeat
    shows 3 log-matching/keeps-conflicting-tail stale-suffix
    shows 2 unmet-expectation/logs-equal compacted-entry
    shows 3 state-machine-safety/applies-again old-snapshot log-matching/keeps-conflicting-tail
    shows 3 monotonic-term/term-behind-log old-term monotonic-term/term-decreased
    expect 2 unmet-expectation/logs-equal sim --seeds 1..100 --no-shrink --buggify failed-write --go $dir $dir/failed-write.plan
}

# This adapter stores in BoltDB, so its steps have long turns, late reports and crashes inside of transactions.
hashicorp_steps_are_true() {
    needs_go
    needs_version golang-github-hashicorp-raft-dev 1.1.2
    dir=examples/hashicorp-raft

    # are_true ARGUMENT...
    are_true() {
        tests/mutants/true_steps.py "$bin/ringside" sim --seeds 1..100 --go $dir "$@" >"$work/out" 2>&1 || fail "$*"
    }
    are_true --buggify none $dir/heartbeat.plan
    are_true --buggify none $dir/stale-suffix.plan
    are_true --buggify none --ignore log-matching/keeps-conflicting-tail $dir/old-snapshot.plan
    are_true --buggify none --ignore monotonic-term/term-decreased $dir/old-term.plan
}

libraft() {
    needs_package libraft-dev
    dir=examples/libraft
    node=$($dir/build.sh)
    passes sim --seeds 1..2 --twice --node "$node" --buggify none $dir/features.plan
    reports_timeout_now --node "$node"

    printf '%s\n' 'cluster 3' 'put x 1' 'name follower as f' 'timeout f' \
        'expect role = pre-candidate on f within 100ms' 'wait 1s' >"$work/pre-vote.plan"
    passes sim --strict --node "$node" --buggify none "$work/pre-vote.plan"

    # shows CODE PATTERN PLAN [POINT]
    shows() { expect "$1" "$2" sim --seeds 1..100 --no-shrink --node "$node" --buggify "${4:-none}" "$dir/$3.plan"; }
    shows 3 election-safety/two-winners single-voter no-barrier
    shows 2 unmet-expectation/leader pre-vote no-barrier
    shows 2 unmet-expectation/leader non-voter
    shows 2 unmet-expectation/leader removed-leader
    case $(dpkg-query -W -f '${Version}' libraft-dev) in
    0.15.*)
        is_steered --node "$node"
        passes sim --node "$node" --buggify none $dir/features.plan
        expect 3 '^FAIL ' sim --seeds 1..30 --all --no-shrink --node "$node" --buggify -no-barrier --buggify -failed-write
        never_says 'the state machine of peer'
        shows 3 leader-append-only/leader-deletes failed-write failed-write
        always 3 commit-quorum/commits-old-term "$node" $dir/old-term.plan none
        always 3 commit-quorum/too-few-holders "$node" $dir/stale-suffix.plan none
        always 3 one-vote/voted-twice "$node" $dir/second-vote.plan none
        # the library has no switch for its fixes, so Ringside's Raft shows that the plans can pass
        passes sim --seeds 1..20 $dir/old-term.plan $dir/stale-suffix.plan $dir/second-vote.plan
        shows 3 'at configurationDecode' rollback
        shows 2 unmet-expectation/logs-equal restored-change
        shows 3 'at refsDecr' log-from-start
        shows 3 'rs_send got node 0' late-write
        shows 3 match-index/next-not-above-match unstored-snapshot
        shows 3 match-index/next-not-above-match compacted-entry
        ;;
    0.22.*)
        shows 3 commit-quorum/commits-past-end two-snapshots no-barrier
        shows 2 unmet-expectation/promote late-change no-barrier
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
        finds "$2" "$node" examples/libraft/features.plan
    }
    planted 's/rs_sync();/if (disk.last < 3) &/' commit-durability/commit-not-on-disk
    planted '/rs_restore(/d' 'rs_restore has not loaded'
    planted 's/struct raft_apply \*apply =/if (is_read) { rs_reply(command, rs_read(command)); return; } &/' '<<WRONG_ANSWER>>'
}

# wrapped FUNCTION: build libraft's adapter with the wrapper for FUNCTION that is on standard input.
wrapped() {
    { printf '#include "ringside.h"\n#include <raft.h>\n'; cat; } >"$work/wrapper.c"
    XDG_CACHE_HOME=$work CFLAGS="-O0 $work/wrapper.c -Wl,--wrap=$1" examples/libraft/build.sh
}

# The messages are encoded, so only the reports show the vote. A transfer looks much the same.
libraft_leader_helps_rival() {
    needs_version libraft-dev 0.15
    printf '%s\n' 'cluster 3' 'put 1 1' 'wait 500ms' 'cut leader > follower' 'wait 2s' heal >"$work/rival.plan"
    printf '%s\n' 'cluster 3' 'put 1 1' 'repeat 3' 'wait 500ms' 'transfer follower' end >"$work/transfer.plan"
    passes sim --seeds 1..5 --node "$(examples/libraft/build.sh)" --buggify no-pre-vote "$work/rival.plan" "$work/transfer.plan"

    node=$(wrapped recvRequestVote <<END
int __real_recvRequestVote(struct raft *, raft_id, const char *, struct raft_request_vote *);
int __wrap_recvRequestVote(struct raft *r, raft_id id, const char *address, struct raft_request_vote *request)
{
    request->disrupt_leader |= r->state == RAFT_LEADER;
    return __real_recvRequestVote(r, id, address, request);
}
END
    )
    finds '<<LEADER_YIELDS>>' "$node" "$work/rival.plan" no-pre-vote
}

pysyncobj() {
    needs_version python3-pysyncobj 0.3.11
    dir=examples/pysyncobj
    passes sim --seeds 1..1 --twice --buggify none --node "$dir/node.py" $dir/replication.plan
    passes sim --buggify none --ignore commit-quorum --ignore match-index --node "ulimit -t 10; exec $dir/node.py" tests/host/late-snapshot.plan
    printf '%s\n' 'cluster 3' 'put x 1' 'wait 1s' 'drop 100% of AppendEntries-granted' 'propose a on leader' \
        'expect commits = 0 for 300ms' >"$work/kinds.plan"
    passes sim --buggify none --node $dir/node.py "$work/kinds.plan"
    finds '<<TERM_FORGOTTEN>>' $dir/node.py $dir/term.plan
    finds '<<COMMITS_OLD_TERM>>' $dir/node.py $dir/new-leader.plan
    expect 3 'returned old' sim --seeds 1..4 --all --no-shrink --buggify none \
        --node "$dir/node.py --no-reports --leader-only" $dir/lost-write.plan # with some seeds, the bug stalls the cluster
    finds '<<WRONG_ANSWER>>' "$dir/node.py --no-reports --leader-only" $dir/snapshot.plan
    finds 'exited with code 1' $dir/node.py $dir/split-entry.plan split-entry

    others='--buggify none --ignore commit-quorum --ignore commit-durability --ignore truncation --ignore state-machine-safety'
    finds_only() { expect 3 "$1" sim --seeds 1..100 --no-shrink $others --ignore "$2" --node "$dir/node.py --leader-only" $dir/indexes.plan; }
    finds_only match-index/match-decreased match-index/next-not-above-match
    finds_only match-index/next-not-above-match match-index/match-decreased
}

etcd_server() {
    needs_namespaces
    needs_version etcd-server 3.4
    dir=examples/etcd-server
    passes run --server $dir/server.py $dir/isolation.plan $dir/power-cut.plan
    expect 3 linearizability/ run --server "$dir/server.py --serializable" $dir/isolation.plan
    expect 3 linearizability/ run --server "$dir/server.py --unsafe-no-fsync" $dir/power-cut.plan
}

nats_server() {
    needs_namespaces
    needs_version nats-server 2.9
    dir=examples/nats-server
    expect 3 linearizability/ run --server $dir/server.py $dir/power-cut.plan
}

[ $# -gt 0 ] || set -- etcd_raft etcd_skipped_entry hashicorp_raft hashicorp_steps_are_true libraft libraft_adapter_bugs \
    libraft_leader_helps_rival pysyncobj etcd_server nats_server
run_tests true "$@"
