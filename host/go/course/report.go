package course

// This file writes state reports (docs/node-protocol.md, level 2).

import (
	"ringside"
	"ringside/sched"
)

// A status is what was last reported, apart from the entries.
type status struct {
	term, vote, leader                    int
	role                                  string
	commit, applied, first, last, durable int
}

type reporter struct {
	status
	log        raftLog
	whole      raftLog // the same, with the entries that the snapshot covers
	hasNewSave bool    // Raft has persisted something since the last report
}

// readRole updates the term, role, vote and leader. It returns false if the term is unknown.
func (s *status) readRole(p *peer) bool {
	term, isLeader, isKnown := p.getState()
	if isKnown {
		p.guesses.term.expect(p.raft, differs, func(guess int) bool { return guess == term })
	} else {
		shown := term
		term, isKnown = p.guesses.term.read(p.raft)
		isKnown = isKnown && term >= p.answer.term // the guess may be a copy that lags behind
		hasLed := isLeader && shown == term || s.role == "leader" && s.term == term
		isLeader = hasLed && p.resigned != term
	}
	if term = larger(term, 0); !isKnown {
		return false
	}

	campaignsAtOnce := s.role == "" && p.hasVotedForItself // as opposed to a vote that it has restored
	isNewVote := term != s.term && s.role != "" || s.vote == nobody || campaignsAtOnce
	if term != s.term || s.role == "" {
		s.term, s.role, s.vote, s.leader = term, "follower", nobody, nobody
	}
	if isLeader && p.hidesOwnVote() && p.vote.Term < term {
		p.vote = fact{term, p.me}
	}
	if p.vote.Term == term && term > 0 {
		s.vote = p.vote.Peer
	}

	switch {
	case isLeader:
		s.role, s.leader = "leader", p.me
	case s.vote != nobody && s.vote != p.me && p.campaignsIn(term):
		s.role = "candidate" // this is a second vote, which Ringside's rule then reports
	case p.leader.Term == term && term > 0 && p.leader.Peer != p.me:
		s.role, s.leader = "follower", p.leader.Peer
	case s.role == "leader":
		s.role, s.leader = "follower", nobody
	case s.vote == p.me && isNewVote:
		s.role = "candidate"
	case p.hidesOwnVote() && s.vote != nobody:
		s.role = "follower"
	case p.hidesOwnVote() && p.campaign == term && term > 0:
		s.role = "candidate"
	}
	return true
}

// readProgress updates the applied and the commit index. In many solutions, a follower's commit index goes
// back or passes the end of its log, which does no harm.
func (s *status) readProgress(p *peer) {
	commit, _ := p.guesses.commit.read(p.raft)
	if len(p.guesses.log) > 0 {
		commit = smaller(commit, s.last)
	}
	s.applied, s.commit = p.applied, larger(s.commit, larger(commit, p.applied))
}

// report writes the reports that lead to the state next.
func (r *reporter) report(conn *ringside.Conn, p *peer, next status) {
	log, hasLog := p.readLog()
	if index := log.disorder(); index != 0 && log.at(index).term < 1 {
		aboutLog.FailUnsafe("entry %d of Raft's log has term %d, but no leader has a term below 1", index, log.at(index).term)
		return
	} else if index != 0 {
		aboutLog.FailUnsafe("the terms in Raft's log decrease: entry %d has term %d, and entry %d has term %d",
			index-1, log.at(index-1).term, index, log.at(index).term)
		return
	}
	if following := p.base.index + 1; log.has(following) && log.at(following).term < p.base.term {
		// It may have discarded its log, and then appended in its old term. A later RPC may have raised the term since.
		isOwnNewEntry := r.role == "leader" && log.at(following) != r.log.at(following)
		if isOwnNewEntry || next.term < p.base.term {
			aboutLog.FailUnsafe("Raft has entry %d of its old term %d after a snapshot that ends in term %d",
				following, log.at(following).term, p.base.term)
			return
		}
		aboutLog.FailUnsafe("Raft keeps entry %d of term %d after a snapshot that ends in term %d; InstallSnapshot must "+
			"discard a log that conflicts with the snapshot (Figure 13)", following, log.at(following).term, p.base.term)
		return
	}
	next.first, next.last = log.first, log.last()
	next.readProgress(p)
	for index := larger(r.applied+1, log.first); hasLog && index <= p.applied; index++ {
		if c, isKnown := p.commands[index]; isKnown && c != log.at(index).command {
			sched.Warn("Raft applies a command that is not at this index of its log")
		}
	}

	base, changed := p.baseOf(log), log.first
	isReplaced := log.first > r.log.first && log.first == base.index+1 && r.log.at(base.index).term != base.term
	for !isReplaced && changed <= log.last() && log.at(changed) == r.log.at(changed) {
		changed++
	}

	next.durable = larger(log.first, smaller(r.durable+1, changed)) - 1
	if !p.part.persists() || r.role == "" {
		next.durable = next.last
	} else if r.hasNewSave {
		next.durable = p.savedUpTo(p.persister.ReadRaftState(), log, next.durable)
	}
	r.hasNewSave = false

	if hasLog && next.role == "leader" { // it may count itself early, if it saves before it applies
		next.commit = smaller(next.commit, larger(r.commit, larger(next.durable, next.applied)))
	}
	if next == r.status && changed > log.last() {
		return
	}

	b := next.body(p)
	isCompacted := next.first != r.first
	r.status, r.log = next, log
	if !hasLog {
		conn.Report(b, nil)
		return
	}

	b["first"], b["last"], b["durable"] = next.first, next.last, next.durable
	if isCompacted && log.first == base.index+1 && base.term > 0 {
		b["snapshot"] = []int{base.index, base.term}
	}
	b["entries"] = []any{} // so that an empty log also counts as reported
	conn.Report(b, log.since(changed))
}

func (s status) body(p *peer) body {
	b := body{"term": s.term, "role": s.role, "applied": s.applied}
	if !dialect.hidesLeader {
		b["leader"] = nodeName(s.leader)
	}
	if p.guesses.showsVotes {
		b["voted_for"] = nodeName(s.vote)
	}
	if len(p.guesses.commit) > 0 {
		b["commit"] = s.commit
	}
	return b
}

func (log raftLog) since(first int) (entries []ringside.Entry) {
	for index := first; index <= log.last(); index++ {
		e := log.at(index)
		entries = append(entries, ringside.Entry{Index: uint64(index), Term: uint64(e.term), Text: textOf(e.command)})
	}
	return entries
}
