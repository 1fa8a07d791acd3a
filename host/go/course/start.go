package course

// This file checks the results of Start. A leader never overwrites its entries [R §5.3], so as long as a peer stays in
// one term, it can apply only the accepted command at the index that Start has returned.

// A promise is a call of Start that has accepted a command.
type promise struct {
	command  command
	returned position
	term     int // the peer had reached it before the call
}

// checkPromises takes the current result of GetState. It forgets the promises that are kept or void.
func (n *node) checkPromises(term int) {
	n.promises = filter(n.promises, func(made promise) bool {
		if made.term != term {
			return false
		}

		at := made.returned
		if applied, isKnown := n.peer.commands[at.index]; at.term != term {
			aboutVote.Fail("Start has returned term %d, but GetState returns term %d", at.term, term)
		} else if isKnown && applied != made.command || at.index < 1 {
			aboutEntry(at.index).FailUnsafe("Start has returned index %d and true, but Raft does not apply that command there, "+
				"although its term is still %d", at.index, term)
		}
		return at.index > n.peer.applied
	})
}
