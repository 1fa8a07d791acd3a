package course

// A node cannot take back a state report. So before it reports anything, it runs a private cluster through
// elections, snapshots, a conflict and restarts. The first run shows what the RPCs mean (dialect.go). The second
// keeps the guesses that agree with GetState, Start, ApplyMsg and the RPCs (evidence.go). A short third one tells
// the commit index from its lookalikes. A bug may end each run at any point, and the names of Figure 2 then decide
// what is still open. The seed is fixed, so all nodes reach the same result.

import (
	"encoding/json"
	"time"

	"ringside"
	"ringside/sched"
)

const nobody = -1

type rehearsal struct {
	lab     Lab
	peers   [3]*peer
	guesses guesses
	now     time.Duration

	isolated     int
	leader       int                  // nobody, or a connected peer
	started      map[command]position // the results of Start
	lastStarted  int                  // the latest of these indexes
	votes        map[fact]int         // by term and voter
	lacksVotes   bool                 // a peer has led without the votes of a majority
	hasGrants    bool                 // a peer has voted for another one
	checked      map[*peer]int        // the applied index at the last check
	answered     map[*peer]bool       // GetState has returned since the last check
	hasRestarted bool
	isActive     bool // something has happened since the last check
	isComplete   bool // Raft has done all that the rehearsal asked for

	exchanges    []*exchange
	unlabeled    []*exchange    // GetState has not told their terms yet
	reigns       map[int]*reign // by term
	term, winner int            // of the latest reign

	hasSuspects bool                // guesses.replyIndexes gets no more fields
	tamper      func(reply rpc) rpc // changes successful append replies, or is nil
}

// findings are the result of all runs.
type findings struct {
	guesses
	failure     error // the first one, unless a forged message has preceded it
	isComplete  bool  // see rehearsal
	needsMethod bool  // RingsideState would show more
}

// rehearse also sets the dialect.
func rehearse(lab Lab) (f findings) {
	r := newRehearsal(lab)
	r.isComplete = r.play() && r.reelect()
	f.noteFailure()
	r.learnDialect()
	r.stop()
	numberTypes(r.peers[0].raft)

	if r = newRehearsal(lab); r.peers[0].raft != nil {
		r.guesses = allGuesses(r.peers[0].raft)
	}
	all := r.guesses
	r.isComplete = r.play()
	if r.isComplete {
		r.findFollowerIndexes()
	}
	if f.noteFailure(); r.isComplete && lab.part.persists() {
		r.confirmSavedIndexes()
	}
	r.stop()
	r.conclude()

	if f.guesses = r.guesses; len(f.commit) > 0 {
		f.narrowCommits(lab)
	}
	f.isComplete, f.needsMethod = r.isComplete, r.wouldMethodHelp(all, f.guesses)
	return f
}

func (f *findings) noteFailure() {
	if f.failure == nil {
		f.failure = sched.Failure
	}
}

func (f *findings) narrowCommits(lab Lab) {
	r := newRehearsal(lab)
	r.guesses, r.hasSuspects = guesses{commit: f.commit, log: f.log}, true
	defer r.stop()

	if r.agree(1) {
		r.doubtLateCommits()
		f.noteFailure()
		r.doubtCopiedCommits()
	}
	f.commit = r.guesses.commit
}

// conclude lets the names decide what the run has not tested.
func (r *rehearsal) conclude() {
	g := &r.guesses
	if len(r.reigns) == 0 {
		g.term, g.vote, g.roles = g.term.named(), g.vote.named(), nil
	}

	// If the RPCs show some votes but too few, Raft has miscounted them.
	if g.showsVotes = g.showsVotes && hasResults(voteRPC) && (r.hasGrants || !r.lacksVotes); !g.showsVotes {
		g.vote = nil
	}

	if !g.isLogTested {
		g.log, g.commit, g.onlyLeadersAppend = g.log.named(), g.commit.named(), false
	}
	if r.lastStarted == 0 {
		g.log.keep(r.peers[0].raft, func(guess raftLog) bool { return guess.last() == 0 })
	}
	if len(g.log) == 0 || !r.lab.part.hasLog() { // Raft may count its entries differently
		g.log, g.commit = nil, nil
	}
}

// wouldMethodHelp returns false if RingsideState could only return a field that was found, and has not fitted. The
// first index of a working log is an exception, because Raft may compute it in any way.
func (r *rehearsal) wouldMethodHelp(all, left guesses) bool {
	if _, isDescribed := r.peers[0].raft.(describer); isDescribed || r.lastStarted == 0 {
		return false
	}
	if len(left.log) == 0 {
		return r.isComplete || len(all.log.named()) == 0
	}
	return len(left.commit) == 0 && len(all.commit.named()) == 0
}

// newRehearsal starts a cluster.
func newRehearsal(lab Lab) *rehearsal {
	r := &rehearsal{lab: lab, isolated: nobody, leader: nobody, started: map[command]position{}, votes: map[fact]int{},
		reigns: map[int]*reign{}, checked: map[*peer]int{}, answered: map[*peer]bool{}}
	sched.Reset(0, 1)
	sched.KeepOrder() // so that a concurrency bug does not end the rehearsal
	for i := range r.peers {
		r.start(i, nil, nil)
	}
	r.runUntil(func() bool { return r.peers[0].raft != nil })
	return r
}

func (r *rehearsal) stop() {
	for _, p := range r.peers {
		p.Kill()
	}
}

// play returns false if it ends early, because Raft has bugs.
func (r *rehearsal) play() bool {
	if r.peers[0].raft == nil || !r.runUntil(r.hasLeader) {
		return false
	}
	if !r.lab.part.hasLog() {
		return r.reelect() && r.keepsLeader()
	}

	r.guesses.isLogTested = r.agree(1) && r.passSnapshot()
	if !r.guesses.isLogTested || !r.loseEntries() || !r.reconnect() {
		return false
	}

	r.isolated = (r.leader + 1) % len(r.peers) // it will need a snapshot
	if !r.agree(2*snapshotInterval) || !r.reconnect() {
		return false
	}
	hasSaved := len(r.peers[0].persister.ReadRaftState()) > 0 // otherwise, the terms would repeat
	return !r.lab.part.persists() || !hasSaved || r.restart()
}

// passSnapshot lets no entry closely follow the one that causes the snapshot, because many Rafts would deadlock.
func (r *rehearsal) passSnapshot() bool {
	return r.agree(larger(1, snapshotInterval-1-r.lastStarted)) && r.agree(3)
}

// loseEntries gives commands to an isolated leader, and fewer to its successor.
func (r *rehearsal) loseEntries() bool {
	old, shared := r.peers[r.leader], r.lastStarted
	r.isolated = old.me
	lost := r.propose(6)
	if r.leader = nobody; !r.agree(2) {
		return false
	}

	// a queue of messages for applyCh also has terms and commands, but never these entries
	r.guesses.log.keep(old.raft, func(guess raftLog) bool { return guess.last() > shared || r.started[lost].index == 0 })
	r.guesses.commit.keep(old.raft, func(guess int) bool { return guess >= old.applied && guess <= larger(shared, old.applied) })
	return true
}

func (r *rehearsal) restart() bool {
	for i, p := range r.peers {
		p.Kill()
		r.start(i, p.persister.ReadRaftState(), p.persister.ReadSnapshot())
	}
	r.leader, r.unlabeled, r.hasRestarted = nobody, nil, true
	return r.agree(1)
}

// reelect isolates the leader, and returns true as soon as there is another one.
func (r *rehearsal) reelect() bool {
	old := r.term
	r.isolated, r.leader = r.winner, nobody
	return r.runUntil(func() bool { return r.term > old })
}

func (r *rehearsal) keepsLeader() bool {
	old := r.term
	return !r.runFor(2*time.Second, func() bool { return r.term > old }) && sched.Failure == nil
}

func (r *rehearsal) start(me int, state, snapshot []byte) {
	r.peers[me] = r.lab.start(me, len(r.peers), state, snapshot, func(to int, request rpc) []byte {
		e := &exchange{from: me, to: to, request: request, applied: r.peers[me].applied, term: nobody}
		if dialect.methods == nil { // it is studied later
			e.request = request.clone()
		}
		r.exchanges, r.unlabeled, r.isActive = append(r.exchanges, e), append(r.unlabeled, e), true
		sched.Sleep(time.Millisecond)
		receiver, reply := r.peers[to], make(chan []byte, 1)
		if me == r.isolated || to == r.isolated || receiver.raft == nil {
			sched.Sleep(lossTimeout)
			return nil
		}

		receiver.Go(func() {
			e.reply, r.isActive = r.inspect(receiver.handle(me, request.method, request.data)), true
			sched.Sleep(time.Millisecond)
			r.isActive = true
			sched.Offer(reply, e.reply.data)
		})
		return <-sched.Receive(reply)
	})
	r.peers[me].onLateAnswer, r.isActive = r.checkLateAnswer, true
}

// inspect returns the reply that the sender gets.
func (r *rehearsal) inspect(reply rpc) rpc {
	switch isAck := reply.kind == appendRPC && reply.isGranted(); {
	case isAck && r.tamper != nil:
		return r.tamper(reply)
	case isAck && !r.hasSuspects:
		r.guesses.replyIndexes.suspect(reply, r.lastStarted)
	}
	return reply
}

func (r *rehearsal) runUntil(isDone func() bool) bool { return r.runFor(5*time.Second, isDone) }

func (r *rehearsal) runFor(limit time.Duration, isDone func() bool) bool {
	for end := r.now + limit; r.now < end; sched.Advance(r.now) {
		if sched.Run(); sched.Failure != nil {
			break
		}
		if r.isActive {
			r.isActive = false
			r.check()
		}
		if isDone() {
			return true
		}
		r.now = sched.NextTimer(end)
	}
	sched.Run()
	sched.CheckDeadlock()
	return false
}

func (r *rehearsal) hasLeader() bool { return r.leader != nobody }

// propose gives commands to the leader, and returns the last one.
func (r *rehearsal) propose(count int) (last command) {
	leader := r.peers[r.leader]
	for ; count > 0; count-- {
		c := ringside.NewCommand("c0", int64(len(r.started)), "read", json.RawMessage("0"))
		r.started[c], last = position{}, c
		leader.Go(func() {
			if at, isLeader := leader.propose(c); isLeader {
				r.started[c], r.lastStarted, r.isActive = at, at.index, true
				if won := r.reigns[at.term]; won != nil && won.first == 0 {
					won.first = at.index
				}
			}
		})
	}
	return last
}

// agree waits until all connected peers apply new commands. It returns true if at least the leader has done so.
func (r *rehearsal) agree(count int) bool {
	leader, last := nobody, command("")
	for attempt := 0; attempt < 3 && r.runUntil(r.hasLeader); attempt++ {
		// Some bugs hold a command back until the next one. Plans can only find them if the log is known.
		if next := r.propose(count); r.leader != leader || r.started[last].index == 0 {
			leader, last = r.leader, next
		}

		isApplied := func() bool {
			for _, p := range r.peers {
				if index := r.started[last].index; p.me != r.isolated && (index == 0 || p.applied < index) {
					return false
				}
			}
			return true
		}

		if r.runUntil(func() bool { return r.leader != leader || isApplied() }) && r.leader == leader {
			r.check()
			return r.hasLeader()
		}
	}

	// The same goes for followers that never apply.
	index := r.started[last].index
	return sched.Failure == nil && r.hasLeader() && index != 0 && r.peers[r.leader].commands[index] == last
}

func (r *rehearsal) reconnect() bool {
	r.isolated = nobody
	return r.agree(1)
}
