package ringside

// This file checks that the library applies each entry once. A Store cannot tell by itself: a repeated entry looks like
// a client's retry, and many libraries keep their own entries from the state machine.

import (
	"fmt"
	"strings"

	"ringside/sched"
)

// A gap lies between two entries that were applied one after the other.
type gap struct {
	previous, index uint64
	command         Command // at index
}

type applyChecker struct {
	gaps      []gap // not checked yet
	violation error // the first one. Unlike a panic, it cannot be excused by a failed disk
}

var applies applyChecker

func (a *applyChecker) fail(format string, arguments ...any) {
	if a.violation == nil {
		a.violation = fmt.Errorf("state-machine-safety: "+format, arguments...)
	}
}

func (a *applyChecker) add(previous, index uint64, c Command) {
	if index <= previous {
		a.fail("the library applies entry %d, but the store has already applied entry %d", index, previous)
	} else if index > previous+1 {
		a.gaps = append(a.gaps, gap{previous, index, c})
	}
}

// checkGaps looks for commands in the gaps. Call it after Adapter.State, which may update the log.
func (a *applyChecker) checkGaps(log *Log) {
	for _, g := range a.gaps {
		isKnown := log.entries[g.index].Text == g.command.String()
		if !isKnown && g.index > log.snapshot.Index {
			sched.Warn("skipped entries are not checked, because Node.Log lacks an applied entry, or has another text for it")
		}

		for index := g.previous + 1; isKnown && index < g.index; index++ {
			if e := log.entries[index]; e.isCommand() && log.isCurrent(e) {
				a.fail("the library applies entry %d, but has skipped entry %d (%s)", g.index, index, e.Text)
			}
		}
	}
	a.gaps = nil
}

// isCommand recognizes the texts that docs/node-protocol.md gives to the commands of clients.
func (e Entry) isCommand() bool {
	for _, verb := range verbs {
		if strings.HasPrefix(e.Text, verb+" ") {
			return true
		}
	}
	return false
}

// isCurrent returns false for an entry that may be left over from a log that the snapshot has replaced.
func (l *Log) isCurrent(e Entry) bool { return e.Index > l.snapshot.Index || e.Term == l.snapshot.Term }
