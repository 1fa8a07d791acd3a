#!/bin/sh
# tests/host/libraries.sh - run the adapters in examples/, and reproduce the findings of their READMEs.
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

# shows PLAN POINT SEEDS OPTION...: a plan of the adapter in $dir has its known failures, and no others.
shows() {
    plan=$dir/$1.plan point=$2 seeds=$3
    shift 3
    expect 0 '^ok .*known failure ' sim --seeds "1..$seeds" --buggify "$point" "$@" "$plan"
}

# always PLAN POINT OPTION...: each of 20 seeds has that failure.
always() {
    plan=$1 point=$2
    shift 2
    shows "$plan" "$point" 20 "$@"
    holds 'any(.notes[]; (.id | startswith("known-failure")) and .count == 20)'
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
    passes sim --node "$node" --buggify none --explain-known $dir/lease.plan
    shows lease none 5 --node "$node -lease"

    # is_gone BUG: the plan fails only if the adapter does not avoid the bug.
    is_gone() { expect 2 ' did not occur ' sim --seeds 1..20 --node "$node" --buggify none "$dir/$1.plan"; }
    for bug in auto-leave joint-snapshot unapplied-change repeated-read pending-snapshot late-rejection removed-leader; do
        always $bug $bug --node "$node"
        passes sim --seeds 1..20 --node "$node" --buggify none --explain-known "$dir/$bug.plan"
    done
    shows leaving-leader leaving-leader 60 --node "$node"
    is_gone leaving-leader
    expect 2 'points that fired: .*removed-leader' sim --seeds 1..100 --no-shrink --explain-known --node "$node" $dir/removed-leader.plan

    passes sim --seeds 1..5 --node "$node" --buggify none tests/host/fresh_match.plan tests/host/held_snapshot.plan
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

    # the library's two most frequent bugs also strike in the plans for others
    tail=log-matching/keeps-conflicting-tail term=monotonic-term/term-decreased
    shows heartbeat none 5 --go $dir
    shows stale-suffix none 20 --go $dir
    shows compacted-entry none 10 --go $dir --ignore $tail
    shows old-snapshot none 100 --go $dir --ignore $tail
    shows old-term none 40 --go $dir --ignore $term
    shows failed-write failed-write 20 --go $dir --ignore $term
}

hashicorp_field_is_missing() {
    needs_go
    needs_version golang-github-hashicorp-raft-dev 1.1.2
    cp -R examples/hashicorp-raft "$work"
    sed -i 's/leaderAddr|leader/leaderAddr/' "$work/hashicorp-raft/report.go"
    printf '%s\n' 'cluster 3' 'put x 1' >"$work/put.plan"
    expect 3 'the adapter needs the field leaderAddr of raft.Raft' sim --no-shrink --go "$work/hashicorp-raft" "$work/put.plan"
    never_says goroutine
}

# This adapter stores in BoltDB, so its steps have long turns, late reports and crashes inside of transactions.
hashicorp_steps_are_true() {
    needs_go
    needs_version golang-github-hashicorp-raft-dev 1.1.2
    dir=examples/hashicorp-raft

    # are_true ARGUMENT...
    are_true() {
        tests/mutants/true_steps.py "$bin/ringside" sim --seeds 1..100 --explain-known --go $dir "$@" >"$work/out" 2>&1 || fail "$*"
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

    always single-voter no-barrier --node "$node"
    always pre-vote no-barrier --node "$node"
    always non-voter none --node "$node"
    always removed-leader none --node "$node"
    case $(dpkg-query -W -f '${Version}' libraft-dev) in
    0.15.*)
        is_steered --node "$node"
        passes sim --node "$node" --buggify none $dir/features.plan
        expect 3 '^FAIL ' sim --seeds 1..30 --all --no-shrink --node "$node" --buggify -no-barrier --buggify -failed-write
        never_says 'the state machine of peer'
        shows failed-write failed-write 10 --node "$node" --ignore log-matching/entries-differ
        for bug in old-term stale-suffix second-vote restored-change rollback; do always $bug none --node "$node"; done
        says 'at configurationDecode'
        # the library has no switch for its fixes, so Ringside's Raft shows that the plans can pass
        passes sim --seeds 1..20 --explain-known $dir/old-term.plan $dir/stale-suffix.plan $dir/second-vote.plan
        shows log-from-start none 60 --node "$node"
        says 'at refsDecr'
        shows late-write none 20 --node "$node"
        says 'rs_send got node 0'
        shows unstored-snapshot none 20 --node "$node"
        shows compacted-entry none 20 --node "$node"
        ;;
    0.22.*)
        shows two-snapshots no-barrier 60 --node "$node"
        shows late-change no-barrier 20 --node "$node"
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

    # each turn of the plan ends; the closing check then heals the old leader, which meets the bug of snapshot.plan
    expect 3 state-machine-safety/commits-superseded sim --no-shrink --buggify none --ignore commit-quorum --ignore match-index \
        --node "ulimit -t 10; exec $dir/node.py" tests/host/late-snapshot.plan
    says 'found by the closing check'

    printf '%s\n' 'cluster 3' 'put x 1' 'wait 1s' 'drop 100% of AppendEntries-granted' 'propose a on leader' \
        'expect commits = 0 for 300ms' >"$work/kinds.plan"
    passes sim --buggify none --node $dir/node.py "$work/kinds.plan"
    shows term none 1 --node $dir/node.py
    shows new-leader none 1 --node $dir/node.py
    shows split-entry split-entry 1 --node $dir/node.py
    says 'exited with code 1'

    # with some seeds, these bugs stall the cluster
    shows lost-write none 4 --node "$dir/node.py --no-reports --leader-only" --ignore unmet-expectation
    says 'returned old'
    shows snapshot none 4 --node "$dir/node.py --no-reports --leader-only" --ignore unmet-expectation

    others='--ignore commit-quorum --ignore commit-durability --ignore truncation --ignore state-machine-safety'
    # shellcheck disable=SC2086 # several options
    shows_only() { shows indexes none 12 --node "$dir/node.py --leader-only" $others --ignore "$2" && says "$1"; }
    shows_only match-index/match-decreased match-index/next-not-above-match
    shows_only match-index/next-not-above-match match-index/match-decreased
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

[ $# -gt 0 ] || set -- etcd_raft etcd_skipped_entry hashicorp_raft hashicorp_field_is_missing hashicorp_steps_are_true libraft \
    libraft_adapter_bugs libraft_leader_helps_rival pysyncobj etcd_server nats_server
run_tests true "$@"
