package course

// This file follows the Rafts that the course's tester starts (--tests). It reports their state as a node would, but
// drives nothing, and never fails a test. ctl/modes/course_feed.h describes the lines that it writes.

import (
	"bytes"
	"fmt"
	"os"
	"reflect"
	"time"

	"ringside"
	"ringside/labrpc"
	"ringside/sched"
)

// An Observer gets the calls that the builder adds to the tester and to Raft (build/hooks.go). It ignores them
// unless Calibrate was called.
type Observer struct {
	IsRecording  bool // it also writes the messages, and the time of the test's prints
	HasWitnesses bool // the peers' changes get notes
	Notes        []string

	lab             Lab
	guesses         guesses
	warnings        []string                  // for a test that starts a cluster
	calibrationEnds map[any]*labrpc.ClientEnd // by the tester's ends; nil except during the calibration
	isActive        bool

	network
	peers     []*incarnation // the latest incarnation of each peer, or nil
	snapshots []takenSnapshot
	pending   []func() // each writes what has happened since the last look
	now       time.Duration
	unwritten []byte
}

// An incarnation is a followed peer from its start to its crash. Its outbox only tells what it has sent since its last report.
type incarnation struct {
	node
	applyCh         uintptr
	server          string // its name in the network
	isAlive, isBusy bool   // it is busy if it has done something since its last report
	heldVote        bool   // its vote was in the field when it was killed
}

type takenSnapshot struct {
	position
	data []byte
}

// TesterLab takes the function Make, in a program that has the course's own labrpc and Persister.
func TesterLab[E, P, M any, R raft](o *Observer, makeRaft func([]*E, int, *P, chan M) R) Lab {
	return NewLab(func(own []*labrpc.ClientEnd, me int, saved persister, applied chan M) R {
		ends := make([]*E, len(own))
		for i := range ends {
			ends[i] = new(E)
			o.calibrationEnds[ends[i]] = own[i]
		}
		return makeRaft(ends, me, any(saved).(*P), applied)
	}, func() persister { return any(new(P)).(persister) })
}

// Calibrate learns where Raft keeps its state, with the lab up to a part. Call sched.Reset afterwards.
func (o *Observer) Calibrate(lab Lab, last string) {
	o.beginLook()
	lab.part, o.calibrationEnds = part(last), map[any]*labrpc.ClientEnd{}
	o.lab, o.network = lab, newNetwork()
	f := calibrateQuietly(lab)
	o.guesses, o.warnings = f.guesses, f.describeUnknowns(lab.part)
	o.Notes = append(o.Notes, f.describeFailure()...) // only the tester decides
	o.guesses.showsCommands, readCommand = false, describeCommand
	o.calibrationEnds, o.isActive = nil, true
}

// IsCalibrating returns true while Raft runs without the tester.
func (o *Observer) IsCalibrating() bool { return o.calibrationEnds != nil }

// CalibrationEnd returns the end that takes the calls of another one, or nil.
func (o *Observer) CalibrationEnd(end any) *labrpc.ClientEnd { return o.calibrationEnds[end] }

// giveUp ends the reports for this run.
func (o *Observer) giveUp(reason string) {
	o.StopWatching("the safety rules and the recording do not cover the whole test, because " + reason)
}

// StopWatching tells Ringside that no more reports follow, so that it neither vouches for the rest of the test nor
// takes Raft's state for unreadable. The note gives the user the reason.
func (o *Observer) StopWatching(note string) {
	o.isActive = false
	o.Notes = append(o.Notes, note)
	o.pending = append(o.pending, func() { o.write("unwatched") })
}

// contain keeps a panic of Ringside, or of RingsideState, from failing the test.
func (o *Observer) contain() {
	if value := recover(); value != nil {
		o.giveUp(fmt.Sprint("reading Raft's state has failed: ", value))
	}
}

// judge turns what would end a node into a broken rule.
func (o *Observer) judge(m *incarnation, check func()) {
	if sched.Failure != nil {
		return
	}
	if sched.Atomically(check); sched.Failure != nil {
		idle := ringside.FailedIdle(sched.Failure)
		o.pending, sched.Failure = append(o.pending, func() { m.Write("ringside", idle) }), nil
	}
}

// ---- Hooks in Raft ----

// Make is called at the start of Make. The result takes a pointer to Make's result.
func (o *Observer) Make(ends any, me int, saved any, applyCh any) func(result any) {
	m := o.join(reflect.ValueOf(ends), me)
	if m == nil {
		return func(any) {}
	}
	m.peer.persister, m.applyCh = saved.(persister), reflect.ValueOf(applyCh).Pointer()
	m.peer.part = "B" // until it has saved something
	sched.Atomically(func() {
		if len(m.peer.persister.ReadRaftState()) > 0 {
			m.peer.part = "C"
		}
	})

	return func(result any) {
		defer o.contain()
		if made := reflect.ValueOf(result).Elem(); !made.IsZero() {
			m.peer.raft = made.Interface().(raft)
			sched.Release(&m.peer.raft)
			sched.Atomically(func() { o.welcome(m) })
		}
	}
}

// join returns nil for a Raft that is not followed.
func (o *Observer) join(ends reflect.Value, me int) *incarnation {
	if !o.isActive || !o.adopt(ends, me) {
		return nil
	}

	p := &peer{me: me, peers: len(o.peers), guesses: o.guesses, service: newService(), isObserved: true}
	m := &incarnation{node: node{peer: p}, isAlive: true, isBusy: true}
	m.Conn = ringside.NewReporter(nodeName(me), lineWriter{o, me + 1}, o.HasWitnesses)
	p.witness = witness{Conn: m.Conn, peer: p}
	if old := o.peers[me]; old != nil {
		o.kill(old)
		p.guesses, p.vote, p.campaign, m.heldVote = old.peer.guesses, old.peer.vote, old.peer.campaign, old.heldVote
	}

	o.noteLinks() // the tester connects the new peer later
	o.peers[me] = m
	o.attach(m, ends)
	o.pending = append(o.pending, func() { o.write("start %d %d", me+1, len(o.peers)) })
	return m
}

// welcome runs when Make returns, before the peer gets an RPC.
func (o *Observer) welcome(m *incarnation) {
	if m.heldVote && !m.isVoteInField() {
		m.peer.vote = fact{}
	}
	m.peer.learnOwnVote(m.peer.earlyCampaign)
	if m.IsTrial() {
		m.peer.witness.watch()
		sched.Watch.Write = o.onWrite
	}
	sched.Watch.Send, sched.Watch.Pause = o.onSend, o.onPause
}

func (o *Observer) kill(m *incarnation) {
	if !m.isAlive {
		return
	}
	defer o.contain()
	m.isAlive = false
	sched.Atomically(func() { m.heldVote = m.peer.raft != nil && m.isVoteInField() })
	o.add(func() {
		m.flushNotes()
		o.write("kill %d %d", m.peer.me+1, map[bool]int{true: 1}[m.isBusy])
	})
}

// living returns the peers whose Make has returned.
func (o *Observer) living() []*incarnation {
	return filter(o.peers, func(m *incarnation) bool { return o.isActive && m != nil && m.isAlive && m.peer.raft != nil })
}

func (o *Observer) onWrite() {
	for _, m := range o.living() {
		if m.IsTrial() && m.mayBeRunning() && sched.IsInUserCode() {
			m.peer.witness.lookAtLine()
		}
	}
}

func (o *Observer) onPause() {
	for _, m := range o.peers {
		if !o.isActive || m == nil || !m.isAlive || m.peer.raft == nil || !m.mayBeRunning() {
			continue
		}
		if h := m.peer.currentHandler(); h != nil && h.isAppend && m.history.isNeeded() {
			m.keepLog()
		}
		m.peer.witness.lookAtPause()
	}
}

// mayBeRunning returns false if the current goroutine works for another peer.
func (m *incarnation) mayBeRunning() bool {
	return sched.Task() == nil || m.peer.currentHandler() != nil
}

func (m *incarnation) hasNotes() bool { return m.peer.witness.hasNotes() }

// flushNotes is for notes that no report follows.
func (m *incarnation) flushNotes() {
	if m.hasNotes() {
		m.peer.witness.flush()
	}
}

// onSend sees an ApplyMsg before it is delivered. So it cannot judge their order, which the tester does.
func (o *Observer) onSend(channel uintptr, value any) {
	for _, m := range o.peers {
		if m == nil || m.applyCh != channel {
			continue
		}
		o.judge(m, func() {
			if message, p := convertApplyMsg(value), m.peer; message.CommandValid {
				p.commands[message.CommandIndex] = describeCommand(indirect(reflect.ValueOf(message.Command)))
				p.applied, m.isBusy = larger(p.applied, message.CommandIndex), true
			}
		})
	}
}

// Saved is called after each method that changes a Persister.
func (o *Observer) Saved(saved any) {
	defer o.contain()
	for _, m := range o.peers {
		if o.isActive && m != nil && any(m.peer.persister) == saved {
			m.savedTerm, _ = m.peer.guesses.term.read(m.peer.raft)
			m.peer.part, m.reporter.hasNewSave, m.isBusy = "C", true, true
			m.peer.witness.noteSave()
		}
	}
}

// Snapshot is called before Raft gets a snapshot, whose format is unknown. So it notes the last entry now.
func (o *Observer) Snapshot(index int, data []byte) {
	defer o.contain()
	for _, m := range o.living() {
		c, isApplied := m.peer.commands[index]
		last := m.reporter.log.at(index)
		if m.reporter.commit < index && isApplied {
			sched.Atomically(func() { log, _ := m.peer.guesses.log.read(m.peer.raft); last = log.at(index) })
		}

		if isApplied && last.term > 0 && last.command == c {
			o.snapshots = append(o.snapshots, takenSnapshot{position{index, last.term}, append([]byte{}, data...)})
			return
		}
	}
}

// ---- Looks ----

// Begin is called before the goroutines run at a new time.
func (o *Observer) Begin(now time.Duration) {
	if o.now = now; o.IsRecording {
		o.write("time %d", now)
		o.Flush()
	}
}

// Look is called when all goroutines are blocked. It waits for the end of a holdup, which may interrupt a change.
func (o *Observer) Look() {
	defer o.contain()
	if !o.isActive || sched.IsHeldUp() {
		return
	}

	o.noteLinks()
	isDue := func(m *incarnation) bool { return m.isBusy || o.now >= m.nextLook }
	if len(o.pending) == 0 && filter(o.living(), isDue) == nil && filter(o.living(), (*incarnation).hasNotes) == nil {
		return
	}

	o.beginLook()
	o.writePending()
	for _, m := range filter(o.living(), isDue) {
		o.report(m)
	}
	for _, m := range o.living() {
		m.flushNotes()
	}
	o.writePending()
	o.write("time %d", o.now)
}

// End writes what is left. After a panic in the code under test, no state is read.
func (o *Observer) End(hasCleanedUp bool) {
	if failure := sched.Failure; o.isActive && !hasCleanedUp && (failure == nil || sched.HasHarnessPanicked) {
		sched.Failure = nil
		new(sched.Group).Go(sched.Settle)
		sched.Run()
		o.Look()
		sched.Failure = failure
	}

	living := o.living()
	o.isActive = false
	o.beginLook()
	o.writePending()
	for _, m := range living {
		m.flushNotes()
	}
	o.Begin(o.now)
	o.Flush()
}

func (o *Observer) beginLook() {
	if o.write("look %d", o.now); o.IsRecording {
		o.Flush()
	}
}

func (o *Observer) writePending() {
	for ; len(o.pending) > 0; o.pending = o.pending[1:] {
		o.pending[0]()
	}
}

func (o *Observer) report(m *incarnation) {
	if !o.isActive || !m.isAlive || m.peer.raft == nil || sched.Failure != nil {
		return
	}

	next := m.reporter.status
	isKnown := next.readRole(m.peer)
	if m.peer.witness.flush(); isKnown {
		o.judge(m, func() {
			o.findBase(m)
			m.publish(next)
		})
	}
	m.outbox, m.isBusy, m.nextLook = nil, false, o.now+quietTime
}

// findBase recognizes the persisted snapshot. Of several equal ones, it takes the one at which the log begins.
func (o *Observer) findBase(m *incarnation) {
	p := m.peer
	if !m.reporter.hasNewSave && m.reporter.role != "" || len(p.guesses.log) == 0 {
		return
	}
	saved := p.persister.ReadSnapshot()
	if len(saved) == 0 {
		return
	}

	log, _ := p.guesses.log.read(p.raft)
	wanted := log.first - 1
	if log.has(log.first) && log.entries[0].command == "" {
		wanted++ // a placeholder
	}
	distance := func(at position) int { return larger(2*(at.index-wanted), 3*(wanted-at.index)) }

	var best position
	for i := len(o.snapshots) - 1; i >= 0; i-- {
		s := o.snapshots[i]
		if (best.index == 0 || distance(s.position) < distance(best)) && bytes.Contains(saved, s.data) {
			best = s.position
		}
	}

	if best.index > p.base.index {
		p.base, p.applied = best, larger(p.applied, best.index)
	} else if best.index == 0 && log.first > 1 {
		m.withdrawLog()
	}
}

// ---- Output ----

// The lines share standard error with the test's prints, which keeps both in order.
var stderr = os.Stderr

func (o *Observer) write(format string, values ...any) {
	const bytesMax = 32 << 10
	if o.unwritten = fmt.Appendf(o.unwritten, "\x00ringside "+format+"\n", values...); len(o.unwritten) > bytesMax {
		o.Flush()
	}
}

// Flush passes the lines to Ringside.
func (o *Observer) Flush() {
	stderr.Write(o.unwritten)
	o.unwritten = o.unwritten[:0]
}

// AwaitDebugger returns when Ringside has attached one.
func (o *Observer) AwaitDebugger() {
	o.write("stop")
	o.Flush()
	os.Stdin.Read(make([]byte, 1))
}

// A lineWriter takes whole lines of the node protocol.
type lineWriter struct {
	observer *Observer
	peer     int
}

func (w lineWriter) Write(line []byte) (int, error) {
	w.observer.write("node %d %s", w.peer, bytes.TrimSpace(line))
	return len(line), nil
}
