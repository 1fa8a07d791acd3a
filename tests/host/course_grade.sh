#!/bin/sh
# tests/host/course_grade.sh - grade tests/course, and incomplete versions of it. Needs Go. Run by `make test-long`.
# Arguments select tests.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
unset HARNESS_ACTIVE
cd "$work" # the built-in plans must not depend on the source tree

sandbox=
if ! bwrap --unshare-all --unshare-user --ro-bind / / --proc /proc true; then
    echo "this system forbids the sandbox; grading without it"
    sandbox=--no-sandbox
fi

plans=$root/plans/course
printf 'cluster 3\nput 0 1\nload put 40/s\nwait 3s\nload off\nkill 1\nrestart 1\nput 0 2\nexpect caught up within 5s\n' >plan

variant() { # arguments: those of sed, for raft.go
    rm -rf lab
    cp -r "$root/tests/course" lab
    sed -i "$@" lab/raft/raft.go
}
grade() { "$bin/ringside" grade $sandbox --json scores --course lab "$@" >table || true; }
expect() { grep -Eq "$1" table || { cat table; echo "expected: $1"; exit 1; }; }
lacks() { ! grep -Eq "$1" table || { cat table; echo "did not expect: $1"; exit 1; }; }
exits() {
    expected=$1 code=0
    shift
    "$@" >table 2>&1 || code=$?
    [ $code = "$expected" ] || { cat table; echo "$* exits with $code"; exit 1; }
}
# holds EXPRESSION: in this Python expression, `last` is the last line of the JSON, and `lines` has all of them.
holds() {
    python3 -c 'import json, sys
lines = [json.loads(line) for line in open("scores")]
last = lines[-1]
sys.exit(not eval("(" + sys.argv[1] + ")"))' "$1" || { cat table scores; echo "expected: $1"; exit 1; }
}
verdict_is() { holds "last['verdict'] == '$1'"; }
# counts PART PASSED FAILED NOT_CHECKED: PART can also be "total".
counts() { holds "[{**last['parts'], 'total': last['total']}['$1'][key] for key in ('passed', 'failed', 'not_checked')] == [$2, $3, $4]"; }
passes() { grade "$@"; verdict_is passed; }

# The course accepts all of this: a median that is wrong for four peers, slow timers, entries that wait for the next
# heartbeat, and a log file.
correct() {
    variant -e 's|stored\[(len(stored)-1)/2\]|stored[len(stored)/2]|; s/= 400 \*/= 1000 */; s/= 100 \*/= 150 */' \
        -e '/^func (rf \*Raft) Start/,/^}/{/sendEntries/d}; s/"sort"/&; "os"/' \
        -e '$a func init() { if _, err := os.Create("debug.log"); err != nil { panic(err) } }'
    grade --no-extra-seeds
    counts total 24 0 0
    holds 'not last["provisional"] and "extra_seeds" not in last'
    expect '^total +24 +0 +0 +passed$'
    lacks 'provisional|not possible for nodes|extra-seeds'

    # Its backup test also accepts one step back for each heartbeat.
    variant -e '/^func (rf \*Raft) Start/,/^}/{/sendEntries/d}' \
        -e 's/rf.nextIndex\[i\] = reply.Index + 1/if reply.Success { & } else { rf.nextIndex[i]-- }/'
    passes --part B "$plans/b6-backup.plan"
}

extra_seeds() {
    # Slow timers stall some extra seeds, but stalls do not count there.
    variant 's/= 400 \*/= 1000 */; s/= 100 \*/= 150 */'
    passes --part A
    holds 'last["extra_seeds"]["passed"]'
    expect '^ok +extra-seeds-1..100'

    # No test has an even number of peers.
    variant 's|stored\[(len(stored)-1)/2\]|stored[len(stored)/2]|'
    exits 3 "$bin/ringside" grade $sandbox --part B --json scores --junit junit.xml --course lab "$root/tests/course"
    expect '^unsafe +A 4/4 +B 9/9 +total 13/13 +lab '
    expect '^passed +A 4/4 +B 9/9'
    holds '[(line["verdict"], line["unsafe"]) for line in lines] == [("failed", True), ("passed", False)]'
    holds 'lines[0]["extra_seeds"]["failure_id"].startswith("commit-quorum")'
    grep -q '<failure' junit.xml

    command=$(sed -n 's/^ *ringside \(sim .*\)/\1/p' table)
    eval "exits 3 \"\$bin/ringside\" $command --no-shrink"
    expect 'early commit'
}

# No test has a cluster of four peers.
crash_in_extra_seeds() {
    variant '/^func Make(/,/{$/{/{$/a if len(peers) == 4 { panic("four peers") }
}'
    exits 3 "$bin/ringside" grade $sandbox --part A --json scores --course lab
    counts total 4 0 0
    verdict_is failed
    holds 'not last["unsafe"] and last["extra_seeds"]["failure_id"].startswith("node-failed")'
    expect '^total +4 +0 +0 +failed$'

    command=$(sed -n 's/^ *ringside \(sim .*\)/\1/p' table)
    eval "exits 3 \"\$bin/ringside\" $command --no-shrink"
    expect "four peers"
}

extra_seeds_are_those_of_sim() {
    variant ''
    grade --part A
    graded=$(sed -n 's/^.*extra-seeds-1..100: //p' table)
    "$bin/ringside" sim --course lab --part A --seeds 1..100 >table
    expect "seeds 1..100: ${graded:?}"
}

incomplete() {
    variant -e '/^func (rf \*Raft) Start(/a return -1, -1, true' -e '/^func (rf \*Raft) persist(/a return'
    grade --part B
    counts A 4 0 0
    counts B 0 9 0
    expect '^B +0 +9 +0 +failed$'
}

# This Raft reports a short log, but what it persists grows like the whole log.
size() {
    variant 's/rf.persister.Save(/state.Write(make([]byte, 30*rf.First)); &/'
    grade "$plans/d4-short-logs.plan"
    expect 'Snapshot does not discard the log: the files of peer'
    verdict_is failed
}

applies() {
    variant 's/applyCh <- message/&; &/'
    passes --part C plan
    grade plan
    expect 'applies index 1, but the next index is 2'
    holds 'last["unsafe"]'
    expect '^total .* unsafe$'

    # With this method, the tester in the folder tells 2021 from 2022.
    echo 'func (rf *Raft) CondInstallSnapshot(int, int, []byte) bool { return true }' >>lab/raft/raft.go
    passes plan
    echo 'func ingestSnap() {}' >>lab/raft/config.go
    grade plan
    expect 'apply out of order'

    # The tester goes back with an old snapshot, and then expects the commands after it again.
    variant -e 's/^\t\tmessage := ApplyMsg/if rf.lastApplied%10 == 5 \&\& rf.again < rf.First { rf.again, rf.lastApplied = rf.First, 0 }; &/' \
        -e 's/commitIndex, lastApplied int/again, &/'
    passes plan
    expect 'a snapshot that is older'

    # the ApplyMsg and the Persister of 2017
    variant 's/CommandValid: true, //; /CommandValid bool/d; s/CommandIndex/Index/; s/SnapshotValid/UseSnapshot/
s/\.Save(.*/.SaveRaftState(state.Bytes())/'
    sed -i 's/) Save(/) save(/; $a func (p *Persister) SaveRaftState(state []byte) { p.save(state, nil) }' lab/raft/persister.go
    passes --part C plan
}

state() {
    behind_interface='s/^\tpersistent$/\tstate interface{ get() *persistent }/; s/rf\.persistent/(*rf.state.get())/g
s/rf\.\(Term\|VotedFor\|First\|Log\)\b/rf.state.get().\1/g; s/me: me}/me: me, state: \&persistent{}}/
$a func (p *persistent) get() *persistent { return p }'
    variant "$behind_interface"
    passes plan

    # After the calibration, the interface gets another type.
    variant -e "$behind_interface" \
        -e 's/^func (rf \*Raft) persist.*/& if rf.last() > 70 { rf.state = struct{ *persistent }{rf.state.get()} }/'
    passes plan
    holds 'any(gap["rule"] == "log-matching" for gap in lines[0]["unchecked"])'
    expect 'not checked: some rules, because .*Ringside can no longer read'
    expect 'stopped fitting'

    # After the calibration, First no longer is the first index.
    variant 's/rf.First, rf.snapshot = index,/rf.Low, rf.High, rf.snapshot = index%64, index\/64,/
s/rf\.First/(rf.Low + 64*rf.High)/g; s/First int/Low, High int/'
    passes plan
    "$bin/ringside" sim --course lab --seeds 1..3 >table
    expect 'stopped fitting'
}

# Ringside does not look into arrays.
hidden() {
    hide='s/^\tpersistent$/\tbox [1]persistent/; s/rf\.persistent/rf.box[0]/g; s/rf\.\(Term\|VotedFor\|First\|Log\)\b/rf.box[0].\1/g'
    variant "$hide"
    passes "$plans/a2-new-election.plan" "$plans/c1-restart.plan"
    holds 'any(gap["rule"] == "log-matching" for gap in lines[1]["unchecked"])'
    expect 'not checked: some rules'
    [ "$(grep -c RingsideState table)" = 1 ]
    expect '^the score is provisional'

    # A line of the teacher's own plan must be checked.
    grade "$plans/d4-short-logs.plan"
    expect 'not checked: line .*expect length < 100'
    verdict_is 'not checked'

    # Part A needs no log.
    grade --part A "$plans/a1-first-election.plan"
    holds 'not last["provisional"]'
    grade "$plans/b1-agreement.plan"
    holds 'last["provisional"]'
    grade lab "$plans/b1-agreement.plan"
    expect '^     the score is provisional'

    variant -e 's/for rf.lastApplied == rf.commitIndex/& || rf.role != leader/' -e "$hide"
    grade "$plans/b1-agreement.plan"
    expect 'have not applied entry .*expect caught up'
    verdict_is failed

    # No client notices this, because the leader answers.
    variant -e 's/^\t\t\tcommand := .*/&; if rf.role != leader \&\& rf.lastApplied == 2 { command = nil }/' -e "$hide"
    grade "$plans/b1-agreement.plan"
    expect 'have applied different commands'

    variant -e 's/^func (rf \*Raft) Snapshot(.*/& return/' -e "$hide"
    grade "$plans/d4-short-logs.plan"
    expect 'Snapshot does not discard the log'
}

submissions() {
    variant ''
    ln -s lab link
    ln -s nowhere dangling
    forged=$(printf 'broken\npassed')
    cp -r lab "$forged"
    echo 'var _ = misspelled' >>"$forged/raft/raft.go"

    grade --part A "$forged" dangling --course link "$plans/a1-first-election.plan"
    expect "^passed +A 1/1 +total 1/1 +link -> $work/lab$"
    expect '^not built +A 0/1 .* dangling$'
    expect '^     compiler error: raft/raft.go.*misspelled'
    [ "$(grep -c '^passed' table)" = 2 ]

    grade --part A "$forged" link "$plans/a1-first-election.plan"
    holds '[line["verdict"] for line in lines] == ["passed", "not built", "passed"]'
    holds "(last['submission'], last['folder']) == ('link', '$work/lab') and last['tests'][0]['plan']"
    holds 'lines[1]["failure"].startswith("compiler error")'

    # The assembler would read any file.
    [ -z "$sandbox" ] || return 0
    : >secret.h
    echo "#include \"$work/secret.h\"" >lab/raft/peek.s
    grade plan
    expect 'raft/peek.s is assembly'

    # An installed library may have assembly, but a submission cannot bring that library along.
    variant 's|"sort"|&; _ "example.org/fast"|'
    mkdir -p gopath/src/example.org/fast
    printf 'package fast\nfunc nothing()\nfunc init() { nothing() }\n' >gopath/src/example.org/fast/fast.go
    printf 'TEXT ·nothing(SB), 4, $0\nRET\n' >gopath/src/example.org/fast/fast.s
    (export GOPATH="$work/gopath"; passes --part A "$plans/a1-first-election.plan")
    mv gopath/src lab/vendor
    grade plan
    expect 'fast/fast.s is assembly'

    # The node's command ends with the part of the lab, which is no path.
    mkdir A
    : >A/secret
    variant -e ''
    cat >lab/raft/peek.go <<END
package raft
import "os"
func init() { if _, err := os.Stat("$work/A/secret"); err == nil { panic("has read the secret") } }
END
    passes --part A "$plans/a1-first-election.plan"
}

[ $# -gt 0 ] || set -- correct extra_seeds crash_in_extra_seeds extra_seeds_are_those_of_sim incomplete size applies state hidden submissions
run_tests needs_go "$@"
