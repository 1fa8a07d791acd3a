package course

// A node cannot take back a state report. So before it reports anything, it runs a private cluster through
// elections, snapshots, a conflict and restarts. The first run shows what the RPCs mean (dialect.go). The second
// ranks the guesses by how they agree with GetState, Start, ApplyMsg and the RPCs (evidence.go). A short third one
// tells the commit index from its lookalikes. A bug may end each run at any point, and the names of Figure 2 then
// decide what is still open. The seed is fixed, so all nodes reach the same result.

import (
	"bytes"
	"encoding/json"
	"time"

	"ringside"
	"ringside/sched"
)

const nobody = -1

type calibration struct {
	lab     Lab
	peers   [3]*peer
	guesses guesses
	logs    readers[raftLog] // the guesses for the next run, or nil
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
	isComplete   bool // Raft has done all that the calibration asked for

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
	isComplete  bool  // see calibration
	needsMethod bool  // RingsideState would show more
}

// calibrate also sets the dialect.
func calibrate(lab Lab) (f findings) {
	sched.HasLittleData = true
	defer func() { sched.HasLittleData = false }()

	c := newCalibration(lab)
	c.isComplete = c.play() && c.reelect()
	f.noteFailure()
	c.learnDialect()
	c.stop()
	numberTypes(c.peers[0].raft)

	logs := c.logs
	if c = newCalibration(lab); c.peers[0].raft != nil {
		c.guesses, c.logs = allGuesses(c.peers[0].raft, logs), logs
	}
	if c.isComplete = c.play(); c.isComplete {
		c.findFollowerIndexes()
	}
	if f.noteFailure(); c.isComplete && lab.part.persists() {
		c.confirmSavedIndexes()
	}
	c.stop()
	c.conclude()

	if f.guesses = c.guesses; len(f.commit) > 0 {
		f.narrowCommits(lab)
	}
	_, isDescribed := c.peers[0].raft.(describer)
	f.isComplete, f.needsMethod = c.isComplete, !isDescribed && c.lastStarted > 0 && len(f.commit) == 0
	return f
}

func (f *findings) noteFailure() {
	if f.failure == nil {
		f.failure = sched.Failure
	}
}

func (f *findings) narrowCommits(lab Lab) {
	c := newCalibration(lab)
	c.guesses, c.hasSuspects = guesses{commit: f.commit, log: f.log}, true
	defer c.stop()

	if c.agree(1) {
		c.exposeLateCommits()
		f.noteFailure()
		c.exposeCopiedCommits()
	}
	f.commit = c.guesses.commit.winners(c.running(), isSameNumber)
}

// conclude takes the winners. The names decide what the run has not tested.
func (c *calibration) conclude() {
	g := &c.guesses
	g.onlyElects = len(c.started) > 0 && filter(c.exchanges, c.containsCommand) == nil
	if len(c.reigns) == 0 {
		g.term, g.vote, g.roles = g.term.named(), g.vote.named(), nil
	}
	g.term, g.vote = g.term.winners(c.running(), isSameNumber), g.vote.winners(c.running(), isSameNumber)

	// If the RPCs show some votes but too few, Raft has miscounted them.
	if g.showsVotes = g.showsVotes && hasResults(voteRPC) && (c.hasGrants || !c.lacksVotes); !g.showsVotes {
		g.vote = nil
	}

	if !g.isLogTested {
		g.log, g.commit, g.onlyLeadersAppend = g.log.named(), g.commit.named(), false
	}
	for _, p := range c.running() {
		g.log.expect(p.raft, differs, func(guess raftLog) bool { return c.lastStarted != 0 || guess.last() == 0 })
	}
	if g.log = g.log.winners(c.running(), isSameLog); len(g.log) == 0 || !c.lab.part.hasLog() { // Raft may count its entries differently
		g.log, g.commit = nil, nil
	}
}

func (c *calibration) containsCommand(e *exchange) bool {
	for proposal := range c.started {
		if bytes.Contains(e.request.data, []byte(proposal)) {
			return true
		}
	}
	return c.peers[e.to].applied > 0 // Raft may compress its entries
}

// running returns the peers whose Make has returned.
func (c *calibration) running() []*peer {
	return filter(c.peers[:], func(p *peer) bool { return p.raft != nil })
}

// newCalibration starts a cluster.
func newCalibration(lab Lab) *calibration {
	r := &calibration{lab: lab, isolated: nobody, leader: nobody, started: map[command]position{}, votes: map[fact]int{},
		reigns: map[int]*reign{}, checked: map[*peer]int{}, answered: map[*peer]bool{}}
	sched.Reset(0, 1)
	sched.KeepOrder() // so that a concurrency bug does not end the calibration
	for i := range r.peers {
		r.start(i, nil, nil)
	}
	r.runUntil(func() bool { return r.peers[0].raft != nil })
	return r
}

func (c *calibration) stop() {
	for _, p := range c.peers {
		p.Kill()
	}
}

// play returns false if it ends early, because Raft has bugs.
func (c *calibration) play() bool {
	if c.peers[0].raft == nil || !c.runUntil(c.hasLeader) {
		return false
	}
	if !c.lab.part.hasLog() {
		return c.reelect() && c.keepsLeader()
	}

	c.guesses.isLogTested = c.agree(1) && c.passSnapshot()
	if !c.guesses.isLogTested || !c.loseEntries() || !c.reconnect() {
		return false
	}

	c.isolated = (c.leader + 1) % len(c.peers) // it will need a snapshot
	if !c.agree(2*snapshotInterval) || !c.reconnect() {
		return false
	}
	hasSaved := len(c.peers[0].persister.ReadRaftState()) > 0 // otherwise, the terms would repeat
	return !c.lab.part.persists() || !hasSaved || c.restart()
}

// passSnapshot lets no entry closely follow the one that causes the snapshot, because many Rafts would deadlock.
func (c *calibration) passSnapshot() bool {
	return c.agree(larger(1, snapshotInterval-1-c.lastStarted)) && c.agree(3)
}

// loseEntries gives commands to an isolated leader, and fewer to its successor.
func (c *calibration) loseEntries() bool {
	const count = 6
	old, shared := c.peers[c.leader], c.lastStarted
	c.isolated = old.me
	lost := c.propose(count)
	if c.leader = nobody; !c.agree(2) {
		return false
	}

	// a queue of messages for applyCh also has terms and commands, but never these entries
	for index := shared + 1; index <= shared+count && c.started[lost].index != 0; index++ {
		c.guesses.log.expect(old.raft, lacksProposal, func(guess raftLog) bool { return guess.last() >= index })
	}
	c.guesses.commit.expect(old.raft, movesAlone, func(guess int) bool { return guess >= old.applied && guess <= larger(shared, old.applied) })
	return true
}

func (c *calibration) restart() bool {
	leader, applied := c.leader, c.peers[c.leader].applied
	for i, p := range c.peers {
		p.Kill()
		c.start(i, p.persister.ReadRaftState(), p.persister.ReadSnapshot())
	}
	c.leader, c.unlabeled, c.hasRestarted = nobody, nil, true

	// a copy of the log, such as what Raft has last saved, is usually not restored
	if p := c.peers[leader]; c.runUntil(func() bool { return p.raft != nil }) {
		c.guesses.log.expect(p.raft, isNotRestored, func(guess raftLog) bool { return guess.after(p.base.index).last() >= applied })
	}
	return c.agree(1)
}

// reelect isolates the leader, and returns true as soon as there is another one.
func (c *calibration) reelect() bool {
	old := c.term
	c.isolated, c.leader = c.winner, nobody
	return c.runUntil(func() bool { return c.term > old })
}

func (c *calibration) keepsLeader() bool {
	old := c.term
	return !c.runFor(2*time.Second, func() bool { return c.term > old }) && sched.Failure == nil
}

func (c *calibration) start(me int, state, snapshot []byte) {
	c.peers[me] = c.lab.start(me, len(c.peers), state, snapshot, func(to int, request rpc) []byte {
		e := &exchange{from: me, to: to, request: request, applied: c.peers[me].applied, term: nobody}
		if dialect.methods == nil { // it is studied later
			e.request = request.clone()
		}
		c.exchanges, c.unlabeled, c.isActive = append(c.exchanges, e), append(c.unlabeled, e), true
		sched.Sleep(time.Millisecond)
		receiver, reply := c.peers[to], make(chan []byte, 1)
		if me == c.isolated || to == c.isolated || receiver.raft == nil {
			sched.Sleep(lossTimeout)
			return nil
		}

		receiver.Go(func() {
			e.reply, c.isActive = c.inspect(receiver.handle(me, request.method, request.data)), true
			sched.Sleep(time.Millisecond)
			c.isActive = true
			sched.Offer(reply, e.reply.data)
		})
		return <-sched.Receive(reply)
	})
	c.peers[me].onLateAnswer, c.isActive = c.checkLateAnswer, true
}

// inspect returns the reply that the sender gets.
func (c *calibration) inspect(reply rpc) rpc {
	switch isAck := reply.kind == appendRPC && reply.isGranted(); {
	case isAck && c.tamper != nil:
		return c.tamper(reply)
	case isAck && !c.hasSuspects:
		c.guesses.replyIndexes.suspect(reply, c.lastStarted)
	}
	return reply
}

func (c *calibration) runUntil(isDone func() bool) bool { return c.runFor(5*time.Second, isDone) }

func (c *calibration) runFor(limit time.Duration, isDone func() bool) bool {
	for end := c.now + limit; c.now < end; sched.Advance(c.now) {
		if sched.Run(); sched.Failure != nil {
			break
		}
		if c.isActive {
			c.isActive = false
			c.check()
		}
		if isDone() {
			return true
		}
		c.now = sched.NextTimer(end)
	}
	sched.Run()
	sched.CheckDeadlock()
	return false
}

func (c *calibration) hasLeader() bool { return c.leader != nobody }

// propose gives commands to the leader, and returns the last one.
func (c *calibration) propose(count int) (last command) {
	leader := c.peers[c.leader]
	for ; count > 0; count-- {
		proposal := ringside.NewCommand("c0", int64(len(c.started)), "read", json.RawMessage("0"))
		c.started[proposal], last = position{}, proposal
		leader.Go(func() {
			if at, isLeader := leader.propose(proposal); isLeader {
				c.started[proposal], c.lastStarted, c.isActive = at, at.index, true
				if won := c.reigns[at.term]; won != nil && won.first == 0 {
					won.first = at.index
				}
			}
		})
	}
	return last
}

// agree waits until all connected peers apply new commands. It returns true if at least the leader has done so.
func (c *calibration) agree(count int) bool {
	leader, last := nobody, command("")
	for attempt := 0; attempt < 3 && c.runUntil(c.hasLeader); attempt++ {
		// Some bugs hold a command back until the next one. Plans can only find them if the log is known.
		if next := c.propose(count); c.leader != leader || c.started[last].index == 0 {
			leader, last = c.leader, next
		}

		isApplied := func() bool {
			for _, p := range c.peers {
				if index := c.started[last].index; p.me != c.isolated && (index == 0 || p.applied < index) {
					return false
				}
			}
			return true
		}

		if c.runUntil(func() bool { return c.leader != leader || isApplied() }) && c.leader == leader {
			c.check()
			return c.hasLeader()
		}
	}

	// The same goes for followers that never apply.
	index := c.started[last].index
	return sched.Failure == nil && c.hasLeader() && index != 0 && c.peers[c.leader].commands[index] == last
}

func (c *calibration) reconnect() bool {
	c.isolated = nobody
	return c.agree(1)
}
