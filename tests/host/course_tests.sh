#!/bin/sh
# tests/host/course_tests.sh - test sim --tests with tests/course and the small tester in tests/course_tester.
# Needs Go. Run by `make test-long`. Arguments select tests.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
GOCACHE=$(go env GOCACHE) || true # without Go, the tests skip themselves
export GOCACHE XDG_CACHE_HOME="$work/cache"
PATH=$bin:$PATH
cd "$work"

exits() {
    expected=$1 code=0
    shift
    "$@" >out 2>&1 || code=$?
    [ $code = "$expected" ] || fail "$* exits with $code"
}
tests() { ringside sim --course lab --json result.json --tests "$@"; }
refuses() {
    text=$1
    shift
    exits 1 "$@"
    says "$text"
    [ "$(wc -l <out)" = 1 ] || fail 'expected one line'
}

new_lab() {
    needs_go
    rm -rf lab
    cp -r "$root/tests/course" lab
    cp -r "$root"/tests/course_tester/* lab
}

correct() {
    exits 0 tests 'Commit|Good' --seeds 1..3 --twice
    says '^ok   7 tests, seeds 1..3: 21 runs, 3 skipped'
    holds '.tests == 7 and .runs == 21 and .skipped == 3'
    exits 0 tests raft/ --seeds 1
    says '^ok   2 tests'
    exits 0 tests raft/TestCommit --seeds 1
    says '^ok   raft/TestCommit,'
    exits 0 ringside sim --course lab/kvraft --tests 'Commit|Speed' --seeds 1..1000000 --for 1s
    says '^ok   kvraft/TestGoodSpeed, [0-9]* of the seeds'
}

failures() {
    exits 2 tests Bad --seeds 1..3 --all --no-blame
    says '^8 distinct failures'
    [ "$(grep -c '^FAIL ' out)" = 8 ] || fail 'expected a verdict for each failure'
    says 'Race: test_test.go:47: [0-9]* additions are lost'
    says 'Lock: the test did not finish.*locked at server.go:26'
    says 'Fatal: panic at test_test.go:.*gives up'
    says 'Goroutine: .*from [[:print:]]*afar'
    says 'Exit: the process ended early: last words'
    says 'Skip: .*wrong value'
    says 'TestBadGoexit has called panic.nil. or runtime.Goexit'
    says 'Cleanup: the test failed without a message'
    exits 2 tests BadRace --seeds 1..3
    says 'needs a preemption to fail: a goroutine was preempted at server.go:'
    exits 2 tests BadRace --seeds 1..1000000 --all --for 1s
    says 'search for a preemption stopped at its time limit'
    exits 3 tests Unrepeatable --seeds 1..3 --twice
    has_failure not-deterministic
}

stall() {
    sed -i -f "$root/tests/course/bugs/no-backup.sed" lab/raft/raft.go
    cat >lab/raft/behind_test.go <<'END'
package raft

import "testing"

// A new leader needs the follower that has missed an entry.
func TestBehind(t *testing.T) {
	c := newCluster(t)
	first := c.commit(1)
	behind := (first + 1) % 3
	c.cut(behind, true)
	c.commit(2)
	c.cut(first, true)
	c.cut(behind, false)
	c.commit(3)
}
END
    cause='eer [1-3] has not gone back to an entry'
    exits 2 tests Behind --seeds 1 --no-blame --record stall.rec
    says "^FAIL seed 1: .*TestBehind: p$cause"
    says '^     [^ ].*_test.go:'
    ! grep -q 'nothing from leader' out || fail 'a run without messages was diagnosed'

    ! grep -q 'to debug: ' out || fail 'a stall has no step at which the debugger could stop'
    grep -q -e "-- FAIL: .*$cause" "$(sed -n 's/^ *output: //p' out)" || fail 'the timeline lacks the cause'

    exits 0 ringside play stall.rec --dump --size 200x40 --keys v
    [ "$(grep -c "P$cause" out)" = 2 ] || fail 'expected the cause in the headline and in the explanation'
}

# A terminal gets the tester's unfinished calls and stuck senders. The saved output also has idle goroutines.
hang() {
    cat >lab/kvraft/queue.go <<'END'
package kvraft
import "6.824/labrpc"
type Queue struct{ requests, replies chan int }

func NewQueue() *Queue {
	q := &Queue{make(chan int), make(chan int)}
	go q.idle()
	go q.answer()
	return q
}

func (q *Queue) idle()            { <-make(chan int) }
func (q *Queue) answer()          { q.replies <- 1 }
func (q *Queue) await()           { <-q.requests }
func (q *Queue) Submit(_, _ *int) { q.await() }
func (q *Queue) Refuse(_, _ *int) {}
func Retry(end *labrpc.ClientEnd) { for { end.Call("Queue.Refuse", new(int), new(int)) } }
END
    cat >lab/kvraft/queue_test.go <<'END'
package kvraft

import ("testing"; "time"; "6.824/labrpc")

func TestHang(t *testing.T) {
	q := NewQueue()
	for i := 0; i < 99; i++ {
		go func() { q.Submit(nil, nil) }()
	}
	q.Submit(nil, nil)
}

func TestImpatient(t *testing.T) {
	network := labrpc.MakeNetwork()
	network.Plug(0, NewQueue())
	go func() { Retry(network.Ends(1)[0]) }()
	time.Sleep(time.Second)
	t.Fatal("too slow")
}
END
    exits 2 tests Hang --seeds 1 --no-blame
    says '^     100 calls wait in await (queue.go:14), called by Submit (queue.go:15), for a channel (up to 180 s so far)$'
    says '^     1 goroutine waits in answer (queue.go:13), to send on a channel'
    never_says idle
    cp "$(sed -n 's/^ *output: //p' out)" out
    says 'at the end, 1 goroutine waits in idle (queue.go:12)'

    exits 2 tests Impatient --seeds 1 --no-blame
    says '^     1 call waits in Retry (queue.go:17), for the reply to an RPC$'
    never_says answer
}

# A killed server has more and older waiters than the living one, and a forgotten Unlock.
killed_server() {
    cat >lab/kvraft/pump.go <<'END'
package kvraft

import "sync"

type Pump struct{ mu sync.Mutex }

func (p *Pump) Kill()   {}
func (p *Pump) Forget() { p.mu.Lock() }
func (p *Pump) Send()   { p.mu.Lock(); make(chan int) <- 1 }
func (p *Pump) Get()    { p.mu.Lock() }
END
    cat >lab/kvraft/pump_test.go <<'END'
package kvraft

import ("testing"; "time")

func block(p *Pump, holder func(), calls int) {
	go holder()
	time.Sleep(time.Second)
	for ; calls > 0; calls-- {
		go func() { p.Get() }()
	}
}

func TestRestart(t *testing.T) {
	old, living := new(Pump), new(Pump)
	defer living.Kill()
	block(old, old.Forget, 3)
	old.Kill()
	block(living, living.Send, 2)
	time.Sleep(10 * time.Second)
	t.Fatal("no progress")
}

func TestShutdown(t *testing.T) {
	p := new(Pump)
	block(p, p.Forget, 3)
	p.Kill()
	select {}
}
END
    exits 2 tests '^TestRestart' --seeds 1 --no-blame
    says 'deadlock: the goroutine that locked at pump.go:9 waits for a channel'
    says '^     2 calls wait in Get (pump.go:10), for a lock'
    never_says 'killed server'

    exits 2 tests Shutdown --seeds 1 --no-blame
    says 'deadlock in a killed server: the goroutine that locked at pump.go:8 has returned'
    says '^     3 calls in a killed server wait in Get'
}

# The call must be late for a server that stops after 20 ms, as it can be on a busy machine.
late_call() {
    cat >lab/kvraft/door.go <<'END'
package kvraft

import "sync/atomic"

type Door struct {
	isClosed int32
	guests   chan int
}

func (d *Door) Close() { atomic.StoreInt32(&d.isClosed, 1); close(d.guests) }

func (d *Door) Enter() {
	if atomic.LoadInt32(&d.isClosed) == 0 {
		d.guests <- 1
	}
}
END
    cat >lab/kvraft/door_test.go <<'END'
package kvraft

import ("testing"; "time")

func TestLate(t *testing.T) {
	for i := 0; i < 100; i++ {
		d := &Door{guests: make(chan int, 1)}
		go d.Enter()
		time.Sleep(20 * time.Millisecond)
		d.Close()
	}
}
END
    exits 2 tests Late --seeds 1..40 --no-blame
    says 'send on closed channel'
}

long_message() {
    fail_late 't.Fatalf("wanted\\n%0900d middle %0900d\\nbut got the end", 1, 2)'
    exits 2 tests AfterCuts --seeds 2 --no-blame
    says '^FAIL seed 2: .*: wanted 00* \[... the saved output has all of it ...\] 00*2 but got the end$'
    cp "$(sed -n 's/^ *output: //p' out)" out
    says ' 0\{899\}1 middle 0\{899\}2$'
}

replay() {
    exits 2 tests 'Commit$|Flaky' --seeds 1..12 --all
    [ "$(ls picture-* | wc -l)" = 1 ] || fail 'expected the files of one run'
    grep -q 'a debug line' "$(sed -n 's/^ *output: //p' out)" || fail 'the output is lost'
    mv out whole
    mv result.json whole.json
    is_as_in_whole() { holds "$1 == $(jq -c "$1" whole.json)"; }

    # shellcheck disable=SC2046 # a whole command
    exits 2 $(sed -n 's/^ *to run it again: //p' whole) --json result.json
    is_as_in_whole '.failures[0]'
    grep -qxF "$(grep '^FAIL ' whole)" out || fail 'the verdict differs'

    for shard in 1 2; do
        tests 'Commit$|Flaky' --seeds 1..12 --all --shard $shard/2 >out || true
        mv result.json $shard.json
    done
    exits 2 ringside sim --merge 1.json 2.json --json result.json
    is_as_in_whole '[.hash, .runs, (.failures | length), .distinct_failures[].command]'
    never_says 'has changed'
    echo '// an edit' >>lab/raft/raft.go
    exits 2 ringside sim --merge 1.json 2.json
    says 'lab has changed since the shards ran'
    sed -i '$d' lab/raft/raft.go
    exits 0 tests Speed --seeds 1..12 --shard 2/2
    mv result.json 2.json
    exits 1 ringside sim --merge 1.json 2.json
    says 'other tests'
    exits 0 tests Flaky --seeds 1..12 --ignore "$(jq -r '.failures[0].id' whole.json)"
}

# Since 2025, the tester has its own package, whose Fatalf only prints the message.
layout() {
    mkdir lab/tester1
    mv lab/raft lab/raft1
    cat >lab/tester1/config.go <<END
package tester
import "testing"
type Config struct{ T *testing.T }
func (c *Config) Fatalf(text string, values ...any) { c.T.FailNow() }
END
    sed -i 's|"6.824/labrpc"|&; "6.824/tester1"|; s/c.t.Fatalf/(\&tester.Config{T: c.t}).Fatalf/' lab/raft1/config.go
    sed -i '/go rf.apply(/d' lab/raft1/raft.go
    echo 'an unfinished lab' >>lab/kvraft/server.go
    exits 2 tests Commit --seeds 1
    says '^FAIL .*raft1/TestCommit: '
    says 'config.go:91 (from test_test.go:10): command 1 is not applied'
    refuses 'compiler error: kvraft/server.go' tests Good --seeds 1
}

selection() {
    for folder in kvsrv1 kvraft1/rsm; do
        mkdir -p lab/$folder
        echo 'package lab; import "testing"; func TestOne(*testing.T) {}; func TestOneMore(*testing.T) {}' >lab/$folder/a_test.go
    done
    exits 0 tests kvsrv1/ --seeds 1
    says '^ok   2 tests'
    exits 0 tests kvsrv/TestOne --seeds 1
    says '^ok   kvsrv1/TestOne,'
    exits 0 tests rsm/TestOne --seeds 1
    says '^ok   kvraft1/rsm/TestOne,'
    refuses 'no test matches' tests sm/ --seeds 1
}

# lab_of_2026 SED-ARGUMENT...: each server is a process.
lab_of_2026() {
    rm -rf lab
    mkdir lab
    cp -r "$root/tests/course_tester_2026" lab/src
    cp -r "$root/tests/course/go.mod" "$root/tests/course/labgob" lab/src
    sed -e 's|"6.824/labrpc"|&; "6.824/tester1"|; s/\*Persister/*tester.Persister/' "$@" \
        "$root/tests/course/raft/raft.go" >lab/src/raft1/raft.go
}

processes() {
    lab_of_2026
    exits 0 ringside sim --course lab --seeds 1

    # Each server has its own global variables, which are initialized in Go's order.
    lab_of_2026 -e 's/^func Make(.*/&starts.Do(func() { owners[me]++; self = me })/; s/^func.* persist() {/&check(rf.me)/' \
        -e '$a var ( sum = first + 1; first = len(owners) + 1; owners = map[int]int{}; self int; starts sync.Once )' \
        -e '$a var _ error = nil' -e '$a func init() { sum *= 10 }' \
        -e '$a func check(me int) { if self != me || len(owners) != 1 || owners[me] != 1 || sum != 20 { panic("shared") } }'
    echo 'package main; func main() { InitDaemon(unfinished) }' >lab/src/main/kvraft1d.go
    exits 0 tests Persist -v --seeds 1..4 --twice
    never_says warning
    says 'note: .* was not found in its usual form, so the safety rules are not checked'
    says 'unchecked: "all rules, once Ringside has stopped watching'

    # A kill loses them.
    lab_of_2026 -e 's/rf.persister.Save(state.Bytes(), rf.snapshot)/disks[rf.me] = state.Bytes()/' \
        -e 's/persister.ReadRaftState()/disks[me]/' -e '$a var disks = map[int][]byte{}'
    sed -i 's/StartServer(i/Launch(i/' lab/src/tester1/group.go
    exits 2 tests Persist --seeds 1 --no-blame
    says 'the restart has lost a command'
    says "warning: the tester's method ServerGrp.StartServer was not found"
    never_says 'Temp\|ClientEnd'

    rm lab/src/main/raft1d.go
    exits 2 tests Persist --seeds 1 --no-blame
    says 'expected main/raft1d.go'
}

# A folder in which a student has worked, and has run the course's Makefile.
used_folder() {
    lab_of_2026
    rm -rf 'my labs'
    mv lab 'my labs'
    (
        cd 'my labs/src'
        mkdir ../.git raft1/logs old
        for file in main/raft1d raft1/raft1.test raft1/logs/1.log ../.git/HEAD; do cp /bin/true $file; done
        for suffix in '~' .bak .orig; do
            cp raft1/raft.go raft1/raft.go$suffix
            cp main/raft1d.go main/raft1d.go$suffix
        done
        cp raft1/raft.go 'raft1/#raft.go#'
        ln -s nowhere 'raft1/.#raft.go'
        ln -s /nowhere raft1/latest.log
        ln -s .. raft1/parent
        for file in raft1/raft.go raft1/raft_test.go main/raft1d.go; do
            mv $file old
            ln -s "../old/${file#*/}" $file
        done
    )
    exits 0 ringside sim --course 'my labs' --tests Persist --seeds 1
    never_says warning
    exits 0 ringside sim --course 'my labs' --part A --seeds 1
}

plant() { sed -i -f "$root/tests/course/$1.sed" lab/raft/raft.go; }

# fail_late STATEMENT: TestCommitAfterCuts ends with it.
fail_late() { sed -i "\$s/}/$1 }/" lab/raft/test_test.go; }

# The leader polls, and waits for a helper in each round.
busy_loop() {
    sed -i 's/^func (rf \*Raft) lead() {/& go rf.poll();/' lab/raft/raft.go
    cat >>lab/raft/raft.go <<END
func (rf *Raft) poll() {
    for isLeader := true; isLeader; _, isLeader = rf.GetState() {
        done := make(chan int)
        go close(done)
        <-done
    }
}
END
    exits 0 tests 'raft/TestCommit$' --seeds 1
    says 'warning: .*spins at raft.go'
}

hints() {
    plant flaws/lock-during-call
    sed -i 's/^\tSuccess  *bool/&; why string/' lab/raft/raft.go
    exits 0 tests 'raft/TestCommit$' --seeds 1 --strict

    fail_late 't.Fatal("on purpose")'
    exits 2 tests AfterCuts --seeds 1 --no-blame
    says 'holds the lock from raft.go:242 during the Call at raft.go:243'
    says 'the field AppendEntriesReply.why is'
}

part_a() {
    echo 'func TestElection3A(t *testing.T) { newCluster(t); time.Sleep(2 * time.Second) }' >>lab/raft/test_test.go
    sed -i 's/"testing"/&; "time"/' lab/raft/test_test.go
    exits 0 tests 3A -v --seeds 1
    says 'part A has neither'
    never_says 'has not found\|no longer read'
}

two_groups() {
    echo 'func TestAtOnce(t *testing.T) { a, b := newCluster(t), newCluster(t); a.commit(1); b.commit(2) }
func TestInTurn(t *testing.T) { newCluster(t).commit(1); newCluster(t).commit(2) }' >>lab/raft/test_test.go
    for name in AtOnce InTurn; do
        exits 0 tests $name -v --seeds 1
        says 'unchecked: "all rules, once Ringside has stopped watching'
        says 'note: .* it starts a second cluster'
        never_says 'has not found\|no longer read'
    done
}

rules() {
    exits 0 tests AfterCuts --seeds 1..8 --strict
    knows_state
    never_says 'note:'
    holds 'all(.notes[]; .id | startswith("program-note") | not)'
    holds '.not_applicable | contains(["disk-error", "paused-leader"])' # a tester has neither disks nor pauses

    # The tester does not notice a lost vote.
    plant bugs/forget-vote
    exits 0 tests AfterCuts --seeds 1 --strict --ignore one-vote --ignore store-first
    exits 3 tests AfterCuts --seeds 1
    says 'the tester is satisfied, but a safety rule is broken'
    says 'first broken rule: at [0-9.]* s, one-vote'
    says 'peer . restarts'
    says 'has lost its vote for peer'

    new_lab
    sed -i 's/^\tvotes := 1$/&; rf.lead()/' lab/raft/raft.go
    fail_late 't.Fatal("on purpose")'
    exits 3 tests AfterCuts --seeds 1
    says 'first broken rule: .* election-safety: peer .* became leader'
    says 'becomes leader' # two lines have changed the role, so neither gets this change
    says 'sends peers . .: RequestVote'
    says "changes its role in lead (raft.go:$(grep -n 'rf.role = leader' lab/raft/raft.go | cut -d: -f1)), from raft.go"
}

recording() {
    sed -i 's|^\t"bytes"|&; "log"|; s|^\trf.role = leader|&; log.Printf("me %d leads", rf.me); print("\\x00ringside unfinished")|' lab/raft/raft.go
    fail_late 't.Fatal("on purpose")'
    exits 2 tests AfterCuts --seeds 2 --no-blame --record a.rec --html a.html --lanes lanes
    says 'its peer 1, or n1, is `me` 0'
    never_says 'broken rule'
    for text in 'peer 1 has me = 0' 'Test failed' 'on purpose'; do grep -q "$text" a.html || fail "the page lacks '$text'"; done

    cp "$(sed -n 's/^ *output: //p' out)" out
    says '^ *0\.[0-9]*  2020/09/1. ..:..:40 me . leads'
    for text in 'tester: isolate [123]$' 'tester: heal cuts' 'tester: kill 2 (me 1)' 'peer 2 (me 1) starts in term' \
        'FAIL: .*on purpose'; do says "^ *[0-9.]*  -- $text"; done
    awk 'NR > 1 { print $1 }' out | sort -c -n || fail 'the time goes back'
    [ "$(grep -c 'leads$' out)" = "$(grep -c 'becomes leader' out)" ] || fail 'the calibration has printed'

    exits 0 ringside play a.rec --dump events
    for text in 'TEST FAILED' 'peer 1 has me = 0'; do says "$text"; done
    for text in 'vote? term 1' 'append 1, term 1' 'the link is cut' 'takes a snapshot' 'action: restart 2'; do
        grep -q "$text" lanes || fail "the lanes lack '$text'"
    done
}

# Each link is cut when a call begins, but is back before labrpc looks at it.
late_links() {
    sed -i 's|^func (e \*ClientEnd) Call(.*|&\n\te.Enable(true); defer e.Enable(false)|' lab/labrpc/labrpc.go
    sed -i 's|^\tnewCluster(t).commit(1)|&; t.Fatal("on purpose")|' lab/raft/test_test.go
    exits 2 tests raft/TestCommit --seeds 2 --no-blame --lanes lanes
    says 'on purpose'
    cp lanes out
    says 'append 1, term 1'
    never_says 'the link is cut'
}

numbers() {
    sed -i 's|^\trf.Term++|&; if len(rf.peers) == 4 { panic("four") }|' lab/raft/raft.go
    printf 'cluster 4\nwait 2s\n' >four.plan
    exits 3 ringside sim --course lab --no-shrink --no-blame four.plan
    for text in 'its peer 1, or n1, is `me` 0' 'never use four'; do says "$text"; done
    for command in run 'grade --no-sandbox'; do
        ! ringside $command --course lab four.plan >out 2>&1 || fail "$command passes"
        says 'its peer 1, or n1, is `me` 0'
    done
}

errors() {
    refuses 'no test matches "9Z" .*raft/TestCommit' tests 9Z --seeds 1
    refuses 'invalid --tests' tests '(' --seeds 1
    refuses 'requires --course and --seeds' tests Commit
    refuses 'requires --course and --seeds' ringside sim --tests Commit --seeds 1
    for argument in a.plan --show --part=A --log=- --history=a --node=true; do
        refuses 'combined' tests Commit --seeds 1 $argument
    done
    rm lab/*/*_test.go
    refuses 'there are no tests' tests . --seeds 1
}

[ $# -gt 0 ] || set -- correct failures stall hang killed_server late_call long_message replay layout selection processes used_folder busy_loop hints part_a two_groups rules recording late_links numbers errors
run_tests new_lab "$@"
