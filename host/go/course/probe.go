package course

// A calibration shows which fields agree with a value, but some do so by chance. The experiments in this file
// provoke the cases in which they differ.

import (
	"sort"
	"time"

	"ringside/sched"
)

const farAhead = 1000 // entries; no log of a calibration is that long

// probe hands a request to a peer. It returns false if there is no reply.
func (c *calibration) probe(from int, to *peer, request rpc) (reply rpc, isAnswered bool) {
	if sched.Failure != nil || to.raft == nil || from == to.me {
		return reply, false
	}
	to.Go(func() { reply, c.isActive = to.handle(from, request.method, request.data), true })
	isAnswered = c.runUntil(func() bool { return reply.data != nil })
	return reply, isAnswered
}

// bystander returns a connected peer other than the given one, a follower if possible.
func (c *calibration) bystander(other int) *peer {
	for _, p := range c.peers {
		if p.me != other && p.me != c.isolated && p.me != c.winner {
			return p
		}
	}
	return c.peers[c.winner]
}

// provokeRefusals sends requests that each have one flaw. It expects that a leader has just been elected.
func (ms *methodSamples) provokeRefusals() (refusals []rpc) {
	genuine := ms.fromLeaders
	if ms.kind == voteRPC {
		genuine = ms.campaigns
	}
	if len(genuine) == 0 {
		return nil
	}

	try := func(from int, to *peer, request rpc, termChange int) {
		term, _, isKnown := to.getState()
		if !isKnown || term+termChange < 1 {
			return
		}
		reply, isAnswered := ms.probe(from, to, request.with(ms.locations[requestTerm], term+termChange))
		if isAnswered {
			refusals = append(refusals, reply)
		}
		if isAnswered && termChange < 0 {
			ms.expect(replyTerm, reply, term)
		}
	}

	oldest, latest := genuine[0], genuine[len(genuine)-1]
	try(latest.from, ms.bystander(latest.from), latest.request, -1) // a stale term

	if at, hasIndex := ms.locations[prevLogIndex]; hasIndex && ms.describesLog { // a gap
		try(latest.from, ms.bystander(latest.from), latest.request.with(at, farAhead), 0)
	}
	if rivals := filter(ms.campaigns, func(e *exchange) bool { return e.from != ms.winner }); ms.kind == voteRPC && rivals != nil {
		rival := rivals[len(rivals)-1]
		try(rival.from, ms.peers[ms.winner], rival.request, 0) // a second vote
	}
	// an empty log, which only a peer that has entries must refuse
	if voter := ms.bystander(oldest.from); ms.kind == voteRPC && ms.describesLog && voter.applied > 0 {
		try(oldest.from, voter, oldest.request, +1)
	}
	return refusals
}

// exposeLateCommits slows the leader's service down, as runs do, and penalizes the guesses that are not the first to reach
// a new entry. The applied index would make a new leader seem to commit old entries.
func (c *calibration) exposeLateCommits() {
	const steps = 4 // the service holds one entry, and Raft offers it the next

	leader, follower := c.peers[c.leader], c.bystander(c.leader)
	leader.choosePause = func() time.Duration { return servicePauseMax }

	for step := 0; step < steps && c.leader == leader.me; step++ {
		proposal := c.propose(1)
		hasReached := func(index int) bool { return c.started[proposal].index > 0 && index >= c.started[proposal].index }
		isCommitted := func() bool {
			flawless := readers[int](filter(c.guesses.commit, func(g reader[int]) bool { return g.misfits == 0 }))
			return hasReached(follower.applied) || flawless.fitting(leader.raft, hasReached) != nil
		}

		if c.runFor(time.Second, isCommitted) && c.leader == leader.me {
			c.guesses.commit.expect(leader.raft, isUnlikely, hasReached)
		}
	}
}

// exposeCopiedCommits sends an append that a follower must refuse. Its commit index then reaches only those fields
// that copy the leader's.
func (c *calibration) exposeCopiedCommits() {
	appends := filter(c.exchanges, func(e *exchange) bool { return e.request.kind == appendRPC && e.from == c.leader })
	if len(appends) == 0 {
		return
	}

	request := appends[len(appends)-1].request
	locations := dialect.methods[request.method].locations
	prev, hasPrev := locations[prevLogIndex]
	commit, hasCommit := locations[leaderCommit]
	if hasPrev && hasCommit {
		c.probe(c.leader, c.bystander(c.leader), request.with(prev, farAhead).with(commit, farAhead))
		c.preferLimitedCommits(request.with(commit, farAhead))
	}
}

// preferLimitedCommits sends an append that a follower accepts, with a commit index beyond its log. This only breaks a
// tie, because some correct Rafts rely on the leader to limit that index.
func (c *calibration) preferLimitedCommits(request rpc) {
	all := c.guesses.commit
	if len(all) < 2 || all[0].beats(all[1]) || !c.hasLeader() {
		return
	}

	follower := c.bystander(c.leader)
	c.probe(c.leader, follower, request)
	c.guesses.commit = all // the usual checks do not apply after this request
	c.guesses.commit.expect(follower.raft, isUnlimited, func(guess int) bool { return guess < farAhead })
}

// indexFields has the fields of a successful append reply that say how much the follower has saved, by name. The
// number is 0 for a last index, and 1 for a next index.
type indexFields map[string]int

// suspect adds the fields that follow the last index of the leader's log.
func (known indexFields) suspect(reply rpc, last int) {
	if last <= snapshotInterval { // a term or a peer's number could be equal by chance
		return
	}
	for _, f := range reply.allFields() {
		if offset := integer(reply.field(f.name), 0) - last; offset == 0 || offset == 1 {
			known[f.name] = larger(known[f.name], offset)
		}
	}
}

// confirmSavedIndexes holds back each suspected field. If the leader commits anyway, the field promises nothing.
func (c *calibration) confirmSavedIndexes() {
	const patience = 600 * time.Millisecond // several heartbeats

	suspects := c.guesses.replyIndexes
	c.hasSuspects = true

	var names []string
	for name := range suspects {
		names = append(names, name)
	}
	sort.Strings(names)

	for _, name := range names {
		if c.tamper = nil; !c.reconnect() {
			return
		}

		at, leader, last := location{name, suspects[name]}, c.peers[c.leader], c.lastStarted
		c.tamper = func(reply rpc) rpc { return reply.with(at, smaller(reply.read(at), last)) }
		c.propose(1)
		if c.runFor(patience, func() bool { return leader.applied > last }) {
			delete(suspects, name)
		}
	}
}
