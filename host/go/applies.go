package ringside

// This file checks that the library applies each entry once. A Store cannot tell by itself: a repeated entry looks like
// a client's retry, and many libraries keep their own entries from the state machine.

import (
	"fmt"
	"strings"

	"ringside/sched"
)

// A step leads from one applied entry to the next.
type step struct {
	previous, index uint64
	command         Command // at index
	followsSnapshot bool    // the store was saved or loaded between the two entries
	isUnchecked     bool    // it was loaded from data that checkSnapshot has never seen
}

type applyChecker struct {
	steps     []step // not checked yet
	violation error  // the first one. Unlike a panic, it is not tolerated after a disk has failed

	last         uint64 // the index of the last applied entry
	isInSnapshot bool   // the store was saved or loaded since then
	isUnchecked  bool   // it was loaded since then, from data that Store.Snapshot has not made

	snapshot  uint64 // the index of the last snapshot that was checked
	saved     uint64 // the highest index of a store that was saved or loaded
	isPending bool   // the result of Store.Snapshot has not become the log's snapshot yet
	isRecent  bool   // Store.Snapshot was called since the last check
}

const uncheckedSnapshot = "state-machine-safety (each entry once) is not checked: a snapshot may have skipped a command, because "

var applies applyChecker

func (a *applyChecker) fail(format string, arguments ...any) {
	if a.violation == nil {
		a.violation = fmt.Errorf("state-machine-safety: "+format, arguments...)
	}
}

func (a *applyChecker) add(previous, index uint64, c Command) {
	// An adapter may also load the store's fields without Store.Restore.
	hasLoadedFields := previous != a.last
	s := step{previous, index, c, a.isInSnapshot || hasLoadedFields, a.isUnchecked || hasLoadedFields && !a.isInSnapshot}
	a.last, a.isInSnapshot, a.isUnchecked = index, false, false

	if index <= previous {
		a.fail("the library applies entry %d, but the store has already applied entry %d", index, previous)
	} else {
		a.steps = append(a.steps, s)
	}
}

// save notes that Store.Snapshot has saved a store that has applied the entries up to this index.
func (a *applyChecker) save(index uint64) {
	a.isInSnapshot = a.isInSnapshot || index > 0 // an empty store may have missed an earlier snapshot
	a.saved, a.isPending, a.isRecent = index, true, true
}

// load notes that Store.Restore has loaded such a store.
func (a *applyChecker) load(index uint64, isChecked bool) {
	a.isInSnapshot, a.isUnchecked = true, !isChecked
	if index > a.saved {
		a.saved = index
	}
}

// checkSnapshot looks for commands that the library's new snapshot claims, but that the saved store lacks. This must
// happen now, because after a restart, the log no longer has these entries. `commit` is from the previous report.
func (a *applyChecker) checkSnapshot(log *Log, commit uint64) {
	previous, last, isRecent := a.snapshot, log.snapshot, a.isRecent
	a.snapshot, a.isRecent = last.Index, false
	if last.Index == previous || last.Index < a.saved {
		return
	}

	// The leader's snapshot is ahead of the commit index, and the store may load it much later.
	isOwn := a.isPending && (isRecent || last.Index <= commit)
	a.isPending = a.isPending && !isOwn
	if !isOwn {
		return
	}

	hasSameLog := log.recall(last.Index).Term == last.Term
	for index := last.Index; index > a.saved && index > previous; index-- {
		switch e := log.recall(index); {
		case e.Index == 0:
			sched.Warn(uncheckedSnapshot + "Node.Log lacks its last entries")
			return
		case e.isCommand() && hasSameLog:
			a.fail("the library takes a snapshot at %d, but Store.Snapshot was called before entry %d (%s) was applied",
				last.Index, index, e.Text)
		}
	}
}

// check compares the steps with the log. Call it after Adapter.State, which may update the log.
func (a *applyChecker) check(log *Log) {
	for ; len(a.steps) > 0 && !log.lags(a.steps[0].index); a.steps = a.steps[1:] {
		s := a.steps[0]
		isLogNeeded := log.entries != nil || s.index > s.previous+1
		if isLogNeeded && s.isIn(log) {
			a.checkGap(s, log)
		} else if isLogNeeded {
			sched.Warn("wrong or skipped entries are not checked, because Node.Log lacks an applied entry, " +
				"or has another text for it")
		}
	}
}

func (s step) isIn(log *Log) bool {
	e := log.recall(s.index)
	return e.Text == s.command.String() || s.command == "" && !e.isCommand()
}

// checkGap looks for commands between the two entries. Only a snapshot can supply the entries that the log has never
// had. Its last ones may be the library's own, so a store that has loaded it can still have a lower index.
func (a *applyChecker) checkGap(s step, log *Log) {
	snapshot := log.snapshot.Index
	lacksSnapshot := s.index > snapshot && !s.followsSnapshot

	for index := s.previous + 1; index < s.index; index++ {
		switch e := log.recall(index); {
		case e.isCommand() && log.isCurrent(e):
			a.fail("the library applies entry %d, but has skipped entry %d (%s)", s.index, index, e.Text)
		case e.Index == 0 && index <= snapshot && lacksSnapshot:
			a.fail("the library applies entry %d after its snapshot at %d, but Store.Restore has not loaded that snapshot",
				s.index, snapshot)
			return
		case e.Index == 0 && index <= snapshot && s.isUnchecked:
			sched.Warn(uncheckedSnapshot + "Store.Snapshot has not made it")
			return
		}
	}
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

// lags returns true if the library has applied an entry that it has yet to store.
func (l *Log) lags(index uint64) bool {
	return l.entries != nil && index > l.snapshot.Index && index > l.reported && l.recall(index).Index == 0
}

// recall also finds an entry that was compacted before it was applied. It returns zero if it finds none.
func (l *Log) recall(index uint64) Entry {
	if e, found := l.entries[index]; found || index > l.snapshot.Index {
		return e
	}
	return l.deleted[index]
}

// isCurrent returns false for an entry that may be left over from a log that the snapshot has replaced.
func (l *Log) isCurrent(e Entry) bool { return e.Index > l.snapshot.Index || e.Term == l.snapshot.Term }
