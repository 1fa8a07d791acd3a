package course

// A guess that has survived the calibration can still be wrong. This file drops a guess for the log when it shows
// what a misreading explains better than a bug. Entries that are overwritten or deleted remain failures.

import (
	"os"
	"path/filepath"

	"ringside/sched"
)

// All causes share this text, so that it is printed once.
const methodAdvice = "Ringside cannot read Raft's log or its commit index. To have all rules checked, add this method " +
	"(docs/course-reference.md): RingsideState() (votedFor, commitIndex, firstIndex int, terms []int, commands []interface{})"

// checkGuesses withdraws the log if no guess fits any longer.
func (n *node) checkGuesses() {
	p := n.peer
	if _, isDescribed := p.raft.(describer); isDescribed || p.raft == nil {
		return
	}

	for log, isKnown := p.readLog(); isKnown && n.reporter.misreads(p, log); log, isKnown = p.readLog() {
		if p.guesses.log = p.guesses.log[1:]; len(p.guesses.log) == 0 {
			n.withdrawLog()
		}
	}
}

// withdrawalPath names the file that tells later incarnations not to guess again.
func (n *node) withdrawalPath() string { return filepath.Join(n.Dir, "log-is-unknown") }

func (n *node) recallWithdrawal() {
	if _, err := os.Stat(n.withdrawalPath()); err == nil {
		n.withdrawLog()
	}
}

func (n *node) withdrawLog() {
	if n.disk != nil {
		os.WriteFile(n.withdrawalPath(), nil, 0o600)
	}
	n.peer.guesses.log, n.peer.guesses.commit = nil, nil
	n.Write("ringside", body{"type": "withdraw_log"})
	sched.Warn("the log is not checked, because the field that seemed to hold it has stopped fitting")
	if _, isDescribed := n.peer.raft.(describer); !isDescribed && n.peer.guesses.isLogTested {
		sched.Warn(methodAdvice)
	}
}

func (r *reporter) misreads(p *peer, log raftLog) bool {
	mayBeTrimmed := p.base.index > 0 || p.part.hasSnapshots() && p.applied+1 >= snapshotInterval && log.last() < p.applied
	if mayBeTrimmed && !p.guesses.isLogTested { // no name tells how Raft counts after a snapshot
		return true
	}

	index := log.disorder()
	hasEmptySlot := index != 0 && log.at(index) == entry{}
	return log.isUnreadable && len(r.log.entries) > 0 || hasEmptySlot || r.hasMoved(p, log) || r.lacksApplied(p, log) ||
		len(log.entries) == 0 && r.growsInsideSnapshot(p)
}

// growsInsideSnapshot returns true if the guess ends before the snapshot does, and with a new entry. If its first index
// is much too low, all entries seem to vanish in this way. An old entry only means that Raft trims its log later.
func (r *reporter) growsInsideSnapshot(p *peer) bool {
	whole, _ := p.guesses.log.read(p.raft)
	end := whole.at(whole.last())
	if end == r.log.at(whole.last()) || whole.last() >= p.base.index || r.role == "" {
		r.coveredEnd = end
	}
	return end.command != "" && end != r.coveredEnd
}

// hasMoved returns true if an entry has left the index at which it was reported, and appears at another one.
func (r *reporter) hasMoved(p *peer, log raftLog) bool {
	hasLeft := map[entry]bool{}
	for index := larger(r.log.first, p.firstKept(log)); index <= r.log.last(); index++ {
		if e := r.log.at(index); e.command != "" && e != log.at(index) {
			hasLeft[e] = true
		}
	}

	for index := log.first; index <= log.last() && len(hasLeft) > 0; index++ {
		if e := log.at(index); hasLeft[e] && e != r.log.at(index) {
			return true
		}
	}
	return false
}

// lacksApplied returns true if Raft has just applied a command that is not at its index, and was not before.
func (r *reporter) lacksApplied(p *peer, log raftLog) bool {
	for index := larger(r.applied+1, log.first); index <= p.applied; index++ {
		if c := p.commands[index]; c != "" && c != log.at(index).command && c != r.log.at(index).command {
			return true
		}
	}
	return false
}
