package course

// A node cannot take back a state report. So before it reports anything, it runs a private cluster through
// elections, snapshots, a conflict and restarts. The first run shows what the RPCs mean (dialect.go). The second
// keeps only the guesses that always agree with GetState, Start, ApplyMsg and the RPCs. The seed is fixed, so all
// nodes reach the same result.

import (
	"bytes"
	"encoding/json"
	"strings"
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

	isolated    int
	leader      int                  // nobody, or a connected peer
	started     map[command]position // the results of Start
	lastStarted int                  // the latest of these indexes
	votes       map[fact]int         // by term and voter
	isActive    bool                 // something has happened since the last check
	isComplete  bool                 // Raft has done all that the rehearsal asked for

	exchanges    []*exchange
	unlabeled    []*exchange    // GetState has not told their terms yet
	reigns       map[int]*reign // by term
	term, winner int            // of the latest reign

	hasSuspects bool                // guesses.replyIndexes gets no more fields
	tamper      func(reply rpc) rpc // changes successful append replies, or is nil
}

// rehearse sets the dialect, and returns the guesses that remain.
func rehearse(lab Lab) guesses {
	r := newRehearsal(lab)
	r.isComplete = r.play() && r.reelect()
	r.learnDialect()
	r.stop()

	r = newRehearsal(lab)
	defer r.stop()
	if r.peers[0].raft != nil {
		r.guesses = allGuesses(r.peers[0].raft)
		r.guesses.onlyLeadersAppend = true
	}
	if r.play() {
		r.dropCopiedCommits()
		r.keepFirstCommits()
		r.findFollowerIndexes()
	}
	return r.guesses
}

func newRehearsal(lab Lab) *rehearsal {
	r := &rehearsal{lab: lab, isolated: nobody, leader: nobody, started: map[command]position{}, votes: map[fact]int{},
		reigns: map[int]*reign{}}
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

// play returns false if it ends early, because Raft has bugs. Guesses that it could not test at all are dropped.
func (r *rehearsal) play() bool {
	if r.peers[0].raft == nil || !r.runUntil(r.hasLeader) {
		r.guesses = guesses{}
		return false
	}
	if !r.lab.part.hasLog() || !r.agree(1) || !r.passSnapshot() {
		r.guesses.log, r.guesses.commit, r.guesses.onlyLeadersAppend = nil, nil, false
		return !r.lab.part.hasLog() && r.reelect() && r.keepsLeader()
	}

	r.isolated = r.leader
	lost := r.propose(6) // fewer entries will replace these
	r.leader = nobody
	if !r.agree(2) {
		return false
	}

	// a queue of messages for applyCh also has terms and commands, but never these entries
	r.guesses.log.keep(r.peers[r.isolated].raft, func(guess raftLog) bool { return guess.last() >= r.started[lost].index })
	if !r.reconnect() {
		return false
	}

	r.isolated = (r.leader + 1) % len(r.peers) // it will need a snapshot
	if !r.agree(2*snapshotInterval) || !r.reconnect() {
		return false
	}
	return !r.lab.part.persists() || r.confirmSavedIndexes() && r.restart()
}

func (r *rehearsal) passSnapshot() bool {
	r.dropLateCommits()
	return r.agree(larger(1, snapshotInterval+2-r.lastStarted))
}

func (r *rehearsal) restart() bool {
	for i, p := range r.peers {
		p.Kill()
		r.start(i, p.persister.ReadRaftState(), p.persister.ReadSnapshot())
	}
	r.leader, r.unlabeled = nobody, nil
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
		e := &exchange{from: me, request: request, applied: r.peers[me].applied, term: nobody}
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
	r.isActive = true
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

// ---- Checks ----

func (r *rehearsal) check() {
	leader := fact{Peer: nobody}
	for _, p := range r.peers {
		term, isLeader, isKnown := p.getState()
		r.label(p, term, isLeader, isKnown)
		if isKnown {
			r.guesses.term.keep(p.raft, func(guess int) bool { return guess == term })
			r.guesses.roles = filter(r.guesses.roles, func(guess roleGuess) bool { return guess.fits(p.raft, isLeader) })
		}
		if isLeader && p.me != r.isolated && term > leader.Term {
			leader = fact{term, p.me}
		}
		if p.hasUsurped {
			r.guesses.onlyLeadersAppend = false
		}
		if p.raft != nil {
			r.checkVote(p)
			r.checkLog(p)
			r.guesses.showsCommands = r.guesses.showsCommands || r.showsCommands(p.persister.ReadRaftState())
		}
	}

	if r.leader = leader.Peer; r.hasLeader() {
		votes := 0
		for voter := range r.peers {
			if vote, found := r.votes[fact{leader.Term, voter}]; found && vote == leader.Peer {
				votes++
			}
		}
		if votes <= len(r.peers)/2 { // the RPCs do not show each vote
			r.guesses.vote = nil
		}
	}
}

// label adds the result of GetState to the requests that a peer has sent, and to its reign.
func (r *rehearsal) label(p *peer, term int, isLeader, isKnown bool) {
	mayWin := r.reigns[term] == nil
	for _, e := range r.unlabeled {
		if e.from == p.me && isKnown {
			e.term, e.mayWin, e.isLeader = term, mayWin, isLeader && !(e.isLate && mayWin)
		}
		e.isLate = e.isLate || e.from == p.me
	}
	r.unlabeled = filter(r.unlabeled, func(e *exchange) bool { return e.term == nobody })

	if !isKnown || !isLeader {
		return
	}
	if mayWin {
		r.reigns[term] = &reign{leader: p.me}
	}
	if r.reigns[term].applied = p.applied; term > r.term {
		r.term, r.winner = term, p.me
	}
}

// showsCommands recognizes plain gob. Other formats may escape some commands, and compression spares the first.
func (r *rehearsal) showsCommands(state []byte) bool {
	const gobString, enough = "\x06string", 4
	count := 0
	for c := range r.started {
		if bytes.Contains(state, []byte(c)) {
			count++
		}
	}
	return count >= enough && bytes.Count(state, []byte(gobString)) >= enough
}

// checkVote looks at each vote once, because some solutions overwrite it when they hear from the leader.
func (r *rehearsal) checkVote(p *peer) {
	voter := fact{p.vote.Term, p.me}
	if _, isChecked := r.votes[voter]; isChecked || p.vote.Term == 0 {
		return
	}
	r.votes[voter] = p.vote.Peer
	r.guesses.vote.keep(p.raft, func(guess int) bool { return guess == p.vote.Peer })

	if term, _, isKnown := p.getState(); isKnown && term < p.vote.Term { // a pre-vote that looks like a vote
		r.guesses.vote = nil
	}
}

func (r *rehearsal) checkLog(p *peer) {
	base := p.snapshotIndex()
	r.guesses.log.keep(p.raft, func(guess raftLog) bool { return r.fits(guess.after(base), p) })

	if len(r.guesses.log) == 0 { // Raft may count its entries differently
		r.guesses.commit = nil
	}

	// the isolated leader's entries show whether the field counts entries that are not committed
	committed := 0
	for _, other := range r.peers {
		if log, _ := r.guesses.log.read(other.raft); other != p {
			committed = larger(committed, larger(log.last(), other.snapshotIndex()))
		}
	}
	r.guesses.commit.keep(p.raft, func(guess int) bool {
		return (guess >= p.applied || p.applied <= base) && guess <= committed
	})
}

func (r *rehearsal) fits(log raftLog, p *peer) bool {
	if log.first > larger(p.base.index, p.applied)+1 || log.last() < p.applied {
		return false
	}
	for i, e := range log.entries {
		index := log.first + i
		if started := r.started[e.command]; started.index != 0 && started != (position{index, e.term}) {
			return false
		}
		if applied, isApplied := p.commands[index]; isApplied && applied != e.command {
			return false
		}
	}
	return log.disorder() == 0
}

// disorder returns the first index whose term is impossible, or 0.
func (log raftLog) disorder() int {
	for index := log.first; index <= log.last(); index++ {
		if log.at(index).term < larger(1, log.at(index-1).term) {
			return index
		}
	}
	return 0
}

// advice says what is unknown, or returns "".
func (g guesses) advice(p part) string {
	var unknown []string
	if len(g.vote) == 0 {
		unknown = append(unknown, "vote")
	}
	if len(g.commit) == 0 && p.hasLog() {
		unknown = append(unknown, "commit index")
	}
	if len(g.log) == 0 && p.hasLog() {
		unknown = append(unknown, "log")
	}
	if unknown == nil {
		return ""
	}
	return "a rehearsal could not confirm where Raft keeps its " + strings.Join(unknown, ", ") +
		". If Raft works, add this method (docs/course-reference.md): " +
		"RingsideState() (votedFor, commitIndex, firstIndex int, terms []int, commands []interface{})"
}
