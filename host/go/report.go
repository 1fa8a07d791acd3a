package ringside

// This file writes state reports (docs/node-protocol.md, level 2).

import (
	"fmt"
	"reflect"
	"strings"
	"unsafe"

	"ringside/sched"
)

// An Entry is an entry of the log. Its text must be the same on all nodes; see Command.String.
type Entry struct {
	Index, Term uint64
	Text        string
}

// Report writes a state report with new entries, in as many lines as the limit on their length requires.
func (c *Conn) Report(state Body, entries []Entry) {
	const bytesMax, overhead = 256 << 10, 32
	var rows [][]any
	for size := 0; len(entries) > 0 && size < bytesMax; entries = entries[1:] {
		e := entries[0]
		rows, size = append(rows, []any{e.Index, e.Term, e.Text}), size+len(e.Text)+overhead
	}

	c.rememberRole(state)
	report := state.with(Body{"type": "state"})
	if rows != nil {
		report["entries"] = rows
	}
	c.Write("ringside", report)

	if len(entries) > 0 {
		rest := Body{"last": state["last"]}
		if durable, found := state["durable"]; found {
			rest["durable"] = durable
		}
		c.Report(rest, entries)
	}
}

// readState calls Adapter.State. If that has to wait, its result may be outdated, and is not used.
func (n *Node) readState() (state Body, isCurrent bool) {
	if n.adapter == nil || n.isReading {
		return nil, false
	}

	n.isReading = true
	n.group.Go(func() {
		sched.Acquire(&n.adapter)
		sched.Atomically(func() { state = n.adapter.State() })
		n.isReading = false
	})
	if run(); n.isReading {
		sched.Warn("the adapter's State waits for a blocked goroutine, which delays all messages and can hide bugs")
	}
	return state, !n.isReading
}

func (n *Node) report(state Body) {
	// State also runs while the library waits for its disk. A leader that is stepping down may then have changed
	// its role, but not yet forgotten that it was the leader.
	if state["role"] == "follower" && state["leader"] == n.Name {
		state = state.with(Body{"leader": ""})
	}

	hash := stateHash.takeChange()
	if state != nil && (hash != nil || n.Log.isChanged || !state.equals(n.reported)) {
		n.reported = state
		members, entries := n.Log.takeChanges()
		if n.Log.checkGap(state) {
			n.conn.Report(hash.with(state).with(members), entries)
		}
	}
}

// equals is faster than reflect.DeepEqual, which is slow for maps.
func (b Body) equals(other Body) bool {
	for name, value := range b {
		if old, found := other[name]; !found || !reflect.DeepEqual(value, old) {
			return false
		}
	}
	return len(b) == len(other)
}

// index returns a member of any integer type, or 0 if it is missing or negative.
func (b Body) index(name string) uint64 {
	switch value := reflect.ValueOf(b[name]); {
	case value.CanUint():
		return value.Uint()
	case value.CanInt() && value.Int() > 0:
		return uint64(value.Int())
	}
	return 0
}

// A Log mirrors the library's log for the reports. Update it after the library has loaded or stored something.
// If it is never updated, the log counts as unknown.
type Log struct {
	entries  map[uint64]Entry
	deleted  map[uint64]Entry // recent commands, which may be applied late, and entries that need not be applied
	snapshot Entry
	tail     Entry  // the entry after the snapshot, if the log had another term at the snapshot's index
	reported uint64 // Ringside knows the entries up to this index
	highest  uint64 // the index of the last entry, which is above `reported` if there is a gap

	isChanged, hasNewSnapshot, hasNamedGap bool
}

// Store adds or replaces entries. Those after a gap are not reported until the gap is filled.
func (l *Log) Store(entries ...Entry) {
	if l.isChanged = true; l.entries == nil {
		l.entries, l.deleted = map[uint64]Entry{}, map[uint64]Entry{}
	}
	for _, e := range entries {
		l.entries[e.Index] = e
		l.touch(e.Index)
		if e.Index > l.highest {
			l.highest = e.Index
		}
	}
}

// Delete removes the entries from first to last, inclusive.
func (l *Log) Delete(first, last uint64) {
	l.highest = 0
	for index, e := range l.entries {
		if index >= first && index <= last {
			l.deleted[index] = e
			delete(l.entries, index)
			l.touch(index)
		} else if index > l.highest {
			l.highest = index
		}
	}
}

// SetSnapshot names the last entry that the snapshot replaces. Later entries remain. An older snapshot is
// ignored, because storing it deletes nothing. If the library has lost the newer one, the next restart shows that.
func (l *Log) SetSnapshot(index, term uint64) {
	if last := (Entry{Index: index, Term: term}); last != l.snapshot && index >= l.snapshot.Index {
		for old, e := range l.deleted {
			if old <= l.snapshot.Index && e.isCommand() {
				delete(l.deleted, old)
			}
		}

		l.tail = Entry{}
		if replaced, found := l.entries[index]; found && replaced.Term != term {
			l.tail = l.entries[index+1]
		}

		l.snapshot, l.reported = last, index
		l.isChanged, l.hasNewSnapshot = true, true
	}
}

// keepsConflictingTail returns true if a new snapshot still has entries after it that must be discarded [R §7].
func (l *Log) keepsConflictingTail() bool {
	return l.hasNewSnapshot && l.tail.Index != 0 && l.entries[l.tail.Index] == l.tail
}

// Position returns [index, term] of an entry, or of the snapshot that has replaced it.
func (l *Log) Position(index uint64) []uint64 {
	if index <= l.snapshot.Index {
		return []uint64{l.snapshot.Index, l.snapshot.Term}
	}
	return []uint64{index, l.entries[index].Term}
}

func (l *Log) touch(index uint64) {
	if index > l.snapshot.Index && index <= l.reported {
		l.reported, l.isChanged = index-1, true
	}
}

func (l *Log) takeChanges() (members Body, entries []Entry) {
	if !l.isChanged {
		return nil, nil
	}
	for ; l.entries[l.reported+1].Index != 0; l.reported++ {
		entries = append(entries, l.entries[l.reported+1])
	}

	members = Body{"last": l.reported}
	if l.hasNewSnapshot {
		members["snapshot"] = l.Position(l.snapshot.Index)
		members["entries"] = []any{} // otherwise, a log that ends with its snapshot is unknown after a restart
	}
	l.isChanged, l.hasNewSnapshot = false, false
	return members, entries
}

// checkGap names the missing entries of a log that continues after them. A report cannot express that, so Ringside
// would say that the log ends there. It returns false if the state relies on them. Call it after takeChanges.
func (l *Log) checkGap(state Body) bool {
	if l.highest <= l.reported {
		return true
	}

	next := l.highest
	for index := range l.entries {
		if index > l.reported && index < next {
			next = index
		}
	}
	gap := fmt.Sprintf("it lacks the entries %d to %d, and continues up to %d", l.reported+1, next-1, l.highest)

	for _, name := range []string{"commit", "applied", "durable"} {
		if state.index(name) > l.reported {
			applies.fail("`%s` is %v, but the log has a gap: %s", name, state[name], gap)
			return false
		}
	}

	if !l.hasNamedGap {
		l.hasNamedGap = true
		sched.Hint("a log has a gap, and only the part before it counts: " + gap)
	}
	return true
}

// Peek reads a field, even an unexported one: Peek[uint64](raft, "log.committed"). It returns zero if a pointer
// on the way is nil. Adapter.State needs no lock for this, because no other goroutine runs meanwhile.
func Peek[T any](pointer any, path string) (result T) {
	address := Field(pointer, path)
	if exact, isExact := address.(*T); isExact {
		return *exact
	}
	if address == nil {
		return result
	}

	value, wanted := reflect.ValueOf(address).Elem(), reflect.TypeOf((*T)(nil)).Elem()
	if !value.CanConvert(wanted) {
		ExitOn(fmt.Errorf("the adapter reads the field %s as %v, but this version of the library has %v", path, wanted, value.Type()))
	}
	result, _ = value.Convert(wanted).Interface().(T)
	return result
}

// Field returns a pointer to the field that Peek would read, or nil. If the library has renamed a field, give both
// names: "leaderAddr|leader". If there is no such field, the node ends with a line that says so.
func Field(pointer any, path string) any {
	value := reflect.ValueOf(pointer)
	for name := ""; path != ""; {
		name, path, _ = strings.Cut(path, ".")
		for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
			value = value.Elem()
		}
		if !value.IsValid() {
			return nil
		}
		value = value.FieldByIndex(field{value.Type(), name}.indexes())
	}
	return reflect.NewAt(value.Type(), unsafe.Pointer(value.UnsafeAddr())).Interface()
}

type field struct {
	owner reflect.Type
	names string
}

var fieldIndexes = map[field][]int{} // the search is slow

func (f field) indexes() []int {
	if known := fieldIndexes[f]; known != nil {
		return known
	}

	for _, name := range strings.Split(f.names, "|") {
		if f.owner.Kind() != reflect.Struct {
			break
		}
		if found, exists := f.owner.FieldByName(name); exists {
			fieldIndexes[f] = found.Index
			return found.Index
		}
	}
	ExitOn(fmt.Errorf("the adapter needs the field %s of %v, which this version of the library lacks", f.names, f.owner))
	return nil
}
