package course

// This file compares the guesses with what a calibration shows, after each of its steps.

import (
	"bytes"
	"reflect"
)

func (c *calibration) check() {
	leader := fact{Peer: nobody}
	for _, p := range c.peers {
		term, isLeader, isKnown := p.getState()
		c.label(p, isKnown)
		if isKnown {
			c.guesses.term.keep(p.raft, func(guess int) bool { return guess == term })
			c.guesses.roles = filter(c.guesses.roles, func(guess roleGuess) bool { return guess.fits(p.raft, isLeader) })
		}
		if isLeader && p.me != c.isolated && term > leader.Term {
			leader = fact{term, p.me}
		}
		if p.hasUsurped {
			c.guesses.onlyLeadersAppend = false
		}
		if p.raft != nil {
			c.checkVote(p)
			c.checkLog(p)
			c.checkCommit(p)
			c.guesses.hasSaved = c.guesses.hasSaved || len(p.persister.ReadRaftState()) > 0
			c.guesses.showsCommands = c.guesses.showsCommands || c.showsCommands(p.persister.ReadRaftState())
		}
	}

	if c.leader = leader.Peer; c.hasLeader() {
		votes := 0
		for voter := range c.peers {
			if vote, found := c.votes[fact{leader.Term, voter}]; found && vote == leader.Peer {
				votes++
			}
		}
		c.lacksVotes = c.lacksVotes || votes <= len(c.peers)/2
	}
}

// checkLateAnswer runs as soon as GetState has got the lock. Some Rafts hold it whenever all goroutines are blocked.
func (c *calibration) checkLateAnswer(p *peer) {
	c.answered[p], c.isActive = true, true
	if fitting := c.guesses.term.fitting(p.raft, func(guess int) bool { return guess == p.answer.term }); fitting != nil {
		c.guesses.term = fitting
	}
}

// label adds the result of GetState to the requests that a peer has sent before, and to its reign.
func (c *calibration) label(p *peer, isCurrent bool) {
	term, isLeader, isKnown := p.answer.term, p.answer.isLeader, isCurrent || c.answered[p]
	delete(c.answered, p)

	mayWin := c.reigns[term] == nil
	for _, e := range c.unlabeled {
		switch {
		case e.from != p.me:
		case isCurrent || isKnown && e.isLate:
			e.isUnsure = e.isLate && isLeader && mayWin
			e.term, e.mayWin, e.isLeader = term, mayWin, isLeader && !e.isUnsure
		default:
			e.isLate = true
		}
	}
	c.unlabeled = filter(c.unlabeled, func(e *exchange) bool { return e.term == nobody })

	if !isKnown || !isLeader {
		return
	}
	if mayWin {
		c.reigns[term] = &reign{leader: p.me}
	}
	if c.reigns[term].applied = p.applied; term > c.term {
		c.term, c.winner = term, p.me
	}
}

// showsCommands recognizes plain gob. Other formats may escape some commands, and compression spares the first.
func (c *calibration) showsCommands(state []byte) bool {
	const gobString, enough = "\x06string", 4
	count := 0
	for proposal := range c.started {
		if bytes.Contains(state, []byte(proposal)) {
			count++
		}
	}
	return count >= enough && bytes.Count(state, []byte(gobString)) >= enough
}

// checkVote looks at each vote once, because some solutions overwrite it when they hear from the leader.
func (c *calibration) checkVote(p *peer) {
	voter := fact{p.vote.Term, p.me}
	if _, isChecked := c.votes[voter]; isChecked || p.vote.Term == 0 {
		return
	}
	c.votes[voter], c.hasGrants = p.vote.Peer, c.hasGrants || p.vote.Peer != p.me

	switch term, _, isKnown := p.getState(); {
	case !isKnown || term == p.vote.Term:
		c.guesses.vote.keep(p.raft, func(guess int) bool { return guess == p.vote.Peer })
	case term < p.vote.Term: // a pre-vote that looks like a vote
		c.guesses.showsVotes = false
	}
}

// checkLog relies on what Raft has just applied. A bug can change these entries later, or make Start miscount.
func (c *calibration) checkLog(p *peer) {
	base := p.snapshotIndex()
	c.guesses.log.keep(p.raft, func(guess raftLog) bool {
		log := guess.after(base)
		hasGap := log.first > larger(base, p.applied)+1 && !c.hasRestarted // Raft may have lost its snapshot
		return !hasGap && (log.disorder() == 0 || p.hasStaleTail(guess, log.disorder())) && p.hasAppliedFrom(log, c.checked[p]+1)
	})
	c.guesses.log.doubt(p.raft, func(guess raftLog) bool {
		log := guess.after(base)
		reachesApplied := log.first <= larger(base, p.applied)+1 && log.last() >= p.applied
		isWellFormed := log.disorder() == 0 && guess.at(0).command == ""
		return reachesApplied && isWellFormed && p.hasAppliedFrom(log, 1) && c.agreesWithStart(log)
	})
	c.checked[p] = p.applied
}

// hasStaleTail returns true if Raft has overwritten entries, and has failed to delete those from this index on. They
// may be mere leftovers if some number says that the log ends there.
func (p *peer) hasStaleTail(log raftLog, index int) bool {
	if index <= p.applied || log.at(index).term < 1 {
		return false
	}

	numbers := filter(guessNumber(reflect.ValueOf(p.raft), commitHint), func(g reader[int]) bool { return !g.isNamed && !g.isOther })
	for _, number := range numbers {
		end := number.read(p.raft)
		mayBeIndex := end >= index-2 && end <= index
		mayBeLength := end == index-log.first || end == index-log.first-1
		if mayBeIndex || mayBeLength {
			return false
		}
	}
	return true
}

// hasAppliedFrom returns true if the log agrees with the applied commands, from an index on.
func (p *peer) hasAppliedFrom(log raftLog, first int) bool {
	for index := larger(first, log.first); index <= p.applied; index++ {
		if c := p.commands[index]; c != "" && c != log.at(index).command {
			return false
		}
	}
	return true
}

func (c *calibration) agreesWithStart(log raftLog) bool {
	for i, e := range log.entries {
		if started := c.started[e.command]; started.index != 0 && started != (position{log.first + i, e.term}) {
			return false
		}
	}
	return true
}

// checkCommit expects that applied entries are committed, and that committed ones are also on another peer.
func (c *calibration) checkCommit(p *peer) {
	copied := 0
	for _, other := range c.peers {
		if log, _ := c.guesses.log.read(other.raft); other != p {
			copied = larger(copied, larger(log.last(), other.snapshotIndex()))
		}
	}
	c.guesses.commit.doubt(p.raft, func(guess int) bool {
		return (guess >= p.applied || p.applied <= p.base.index) && guess <= copied
	})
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
