package course

// A rehearsal shows which fields agree with a value, but some do so by chance. The experiments in this file
// provoke the cases in which they differ.

import (
	"sort"
	"time"

	"ringside/sched"
)

const farAhead = 1000 // entries; no log of a rehearsal is that long

// probe hands a request to a peer. It returns false if there is no reply.
func (r *rehearsal) probe(from int, to *peer, request rpc) (reply rpc, isAnswered bool) {
	if sched.Failure != nil || to.raft == nil || from == to.me {
		return reply, false
	}
	to.Go(func() { reply, r.isActive = to.handle(from, request.method, request.data), true })
	isAnswered = r.runUntil(func() bool { return reply.data != nil })
	return reply, isAnswered
}

// bystander returns a connected peer other than the given one, a follower if possible.
func (r *rehearsal) bystander(other int) *peer {
	for _, p := range r.peers {
		if p.me != other && p.me != r.isolated && p.me != r.winner {
			return p
		}
	}
	return r.peers[r.winner]
}

// provokeRefusals sends requests that each have one flaw. It expects that a leader has just been elected.
func (l *lesson) provokeRefusals() (refusals []rpc) {
	genuine := l.orders
	if l.kind == voteRPC {
		genuine = l.campaigns
	}
	if len(genuine) == 0 {
		return nil
	}

	try := func(from int, to *peer, request rpc, termChange int) {
		term, _, isKnown := to.getState()
		if !isKnown || term+termChange < 1 {
			return
		}
		reply, isAnswered := l.probe(from, to, request.with(l.locations[requestTerm], term+termChange))
		if isAnswered {
			refusals = append(refusals, reply)
		}
		if isAnswered && termChange < 0 {
			l.expect(replyTerm, reply, term)
		}
	}

	oldest, latest := genuine[0], genuine[len(genuine)-1]
	try(latest.from, l.bystander(latest.from), latest.request, -1) // a stale term

	if at, hasIndex := l.locations[prevLogIndex]; hasIndex && l.describesLog { // a gap
		try(latest.from, l.bystander(latest.from), latest.request.with(at, farAhead), 0)
	}
	if rivals := filter(l.campaigns, func(e *exchange) bool { return e.from != l.winner }); l.kind == voteRPC && rivals != nil {
		rival := rivals[len(rivals)-1]
		try(rival.from, l.peers[l.winner], rival.request, 0) // a second vote
	}
	if l.kind == voteRPC && l.describesLog { // an empty log
		try(oldest.from, l.bystander(oldest.from), oldest.request, +1)
	}
	return refusals
}

// doubtLateCommits slows the leader's service down, as runs do, and doubts the guesses that are not the first to reach
// a new entry. The applied index would make a new leader seem to commit old entries.
func (r *rehearsal) doubtLateCommits() {
	const steps = 4 // the service holds one entry, and Raft offers it the next

	leader, follower := r.peers[r.leader], r.bystander(r.leader)
	leader.choosePause = func() time.Duration { return servicePauseMax }

	for step := 0; step < steps && r.leader == leader.me; step++ {
		c := r.propose(1)
		hasReached := func(index int) bool { return r.started[c].index > 0 && index >= r.started[c].index }
		isCommitted := func() bool {
			return hasReached(follower.applied) || r.guesses.commit.undoubted().fitting(leader.raft, hasReached) != nil
		}

		if r.runFor(time.Second, isCommitted) && r.leader == leader.me {
			r.guesses.commit.doubt(leader.raft, hasReached)
		}
	}
}

// doubtCopiedCommits sends an append that a follower must refuse. Its commit index then reaches only those fields
// that copy the leader's.
func (r *rehearsal) doubtCopiedCommits() {
	appends := filter(r.exchanges, func(e *exchange) bool { return e.request.kind == appendRPC && e.from == r.leader })
	if len(appends) == 0 {
		return
	}

	request := appends[len(appends)-1].request
	locations := dialect.methods[request.method].locations
	prev, hasPrev := locations[prevLogIndex]
	commit, hasCommit := locations[leaderCommit]
	if hasPrev && hasCommit {
		r.probe(r.leader, r.bystander(r.leader), request.with(prev, farAhead).with(commit, farAhead))
	}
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
func (r *rehearsal) confirmSavedIndexes() {
	const patience = 600 * time.Millisecond // several heartbeats

	suspects := r.guesses.replyIndexes
	r.hasSuspects = true

	var names []string
	for name := range suspects {
		names = append(names, name)
	}
	sort.Strings(names)

	for _, name := range names {
		if r.tamper = nil; !r.reconnect() {
			return
		}

		at, leader, last := location{name, suspects[name]}, r.peers[r.leader], r.lastStarted
		r.tamper = func(reply rpc) rpc { return reply.with(at, smaller(reply.read(at), last)) }
		r.propose(1)
		if r.runFor(patience, func() bool { return leader.applied > last }) {
			delete(suspects, name)
		}
	}
}
