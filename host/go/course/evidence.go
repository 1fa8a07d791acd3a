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
			c.guesses.term.expect(p.raft, differs, func(guess int) bool { return guess == term })
			c.guesses.roles = filter(c.guesses.roles, func(guess roleGuess) bool { return guess.fits(p.raft, isLeader) })
			for _, guess := range c.guesses.roles {
				guess.learn(p.raft, p.provenRole(term, isLeader))
			}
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

	const distinctIndex = 5 // more than a term or a peer's number
	if c.logs == nil && c.hasLeader() && c.lastStarted >= distinctIndex {
		c.logs = guessLog(reflect.ValueOf(c.peers[c.leader].raft), c.lastStarted)
	}
}

// provenRole returns "" unless GetState or the RPCs of this term show the role.
func (p *peer) provenRole(term int, isLeader bool) string {
	hasLeader := term > 0 && p.leader.Term == term
	switch {
	case isLeader:
		return "leader"
	case hasLeader && p.leader.Peer != p.me && p.campaign <= term:
		return "follower"
	case !hasLeader && p.hasVotedForItself && p.vote == (fact{term, p.me}) && p.campaign == term:
		return "candidate"
	}
	return ""
}

// checkLateAnswer runs as soon as GetState has got the lock. Some Rafts hold it whenever all goroutines are blocked.
func (c *calibration) checkLateAnswer(p *peer) {
	c.answered[p], c.isActive = true, true
	c.guesses.term.expect(p.raft, mayBeNewer, func(guess int) bool { return guess == p.answer.term })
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
		c.guesses.vote.expect(p.raft, differs, func(guess int) bool { return guess == p.vote.Peer })
	case term < p.vote.Term: // a pre-vote that looks like a vote
		c.guesses.showsVotes = false
	}
}

func (c *calibration) checkLog(p *peer) {
	base := p.snapshotIndex()
	c.guesses.log.weigh(p.raft, func(guess raftLog) []*clue {
		log := guess.after(base)
		odd := log.at(log.disorder())

		clues := p.compareApplied(guess, c.checked[p])
		clues = append(clues, hasGap.unless(log.first <= larger(base, p.applied)+1 && log.last() >= p.applied)...)
		clues = append(clues, isDisordered.unless(log.disorder() == 0)...)
		clues = append(clues, isUnlikely.unless(guess.at(0).command == "" && c.agreesWithStart(log))...)
		clues = append(clues, differs.unless(!guess.hidesEntry())...)
		return append(clues, differs.unless(odd.command == "" || odd.term >= 1)...)
	})
	c.checked[p] = p.applied
}

// firstKept returns the first index that no snapshot has removed from the log, whether Raft has saved it or not.
func (p *peer) firstKept(log raftLog) int {
	return larger(p.base.index+1, smaller(log.first, (p.applied+1)/snapshotInterval*snapshotInterval))
}

// compareApplied looks for each applied command in the log. Those up to the index checked are old.
func (p *peer) compareApplied(log raftLog, checked int) (clues []*clue) {
	for index := p.firstKept(log.after(p.base.index)); index <= p.applied; index++ {
		switch applied := p.commands[index]; {
		case applied == "" || applied == log.at(index).command:
		case index <= checked:
			clues = append(clues, hasChanged)
		case filter(log.entries, func(e entry) bool { return e.command == applied }) != nil:
			clues = append(clues, differs)
		default:
			clues = append(clues, lacksCommand)
		}
	}
	return clues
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
	for _, other := range filter(c.running(), func(other *peer) bool { return other != p }) {
		for _, log := range c.guesses.log { // a wrong log that leads for now must not discredit the commit index
			if copied = larger(copied, larger(log.read(other.raft).last(), other.snapshotIndex())); log.isNamed {
				break
			}
		}
	}
	c.guesses.commit.expect(p.raft, isUnlikely, func(guess int) bool {
		return (guess >= p.applied || p.applied <= p.base.index) && guess <= copied
	})
}

// hidesEntry returns true if the next entry would get index 0, like a no-op that Start does not count. Such a guess
// fits only until the next leader adds its no-op, which a calibration may never reach.
func (log raftLog) hidesEntry() bool { return log.has(-1) && !log.has(0) }

// disorder returns the first index whose term is impossible, or 0.
func (log raftLog) disorder() int {
	for index := log.first; index <= log.last(); index++ {
		if log.at(index).term < larger(1, log.at(index-1).term) {
			return index
		}
	}
	return 0
}
