package ringside

import (
	"encoding/json"
	"strings"
	"testing"

	"ringside/sched"
)

func TestAppliedCommandsAreComparedWithTheLog(t *testing.T) {
	put := NewCommand("c1", 1, "write", json.RawMessage(`"a"`), json.RawMessage("1"))
	first, third := Entry{1, 1, "put a 1"}, Entry{3, 1, "put a 1"}

	for _, row := range []struct {
		name     string
		entries  []Entry
		snapshot uint64 // it replaces the entries up to this index
		previous uint64 // the entry that was applied before entry 3
		outcome  string
	}{
		{"the log has the command", []Entry{third}, 2, 2, ""},
		{"the log has another command", []Entry{{3, 1, "put a 2"}}, 2, 2, "has another text"},
		{"the log has yet to store it", []Entry{first}, 0, 2, ""},
		{"the log is not reported", nil, 0, 2, ""},
		{"a snapshot was not loaded", []Entry{third}, 2, 1, "has not loaded that snapshot"},
		{"a snapshot was not loaded at the start", []Entry{third}, 2, 0, "has not loaded that snapshot"},
		{"a compacted gap had a command", []Entry{{2, 1, "put b 2"}, third}, 3, 1, "has skipped entry 2"},
		{"a compacted gap had none", []Entry{{2, 1, "no-op"}, third}, 3, 1, ""},
	} {
		var log Log
		if row.entries != nil {
			log.Store(row.entries...)
		}
		log.Delete(1, row.snapshot)
		log.SetSnapshot(row.snapshot, 1)

		checker := applyChecker{last: row.previous}
		outcome := ""
		sched.Warn = func(text string) { outcome = text }
		checker.add(row.previous, 3, put)
		if checker.check(&log); checker.violation != nil {
			outcome = checker.violation.Error()
		}

		if !strings.Contains(outcome, row.outcome) || (outcome == "") != (row.outcome == "") {
			t.Errorf("%s: got %q (expected %q)", row.name, outcome, row.outcome)
		}
	}
}

// In each row, the snapshot ends with entries that the store has never seen, because they have no command.
func TestStoreMayTrailItsSnapshot(t *testing.T) {
	put := NewCommand("c1", 1, "write", json.RawMessage(`"a"`), json.RawMessage("1"))

	for name, prepare := range map[string]func(*Store, *Log){
		"it was restored": func(s *Store, _ *Log) { s.Restore(s.Snapshot()) },
		"it was compacted twice": func(_ *Store, log *Log) {
			log.Store(Entry{1, 1, "no-op"}, Entry{2, 1, "no-op"})
			log.Delete(1, 2)
			log.SetSnapshot(1, 1)
		},
	} {
		var store Store
		var log Log
		applies = applyChecker{}
		sched.Warn = func(text string) { t.Errorf("%s: %s", name, text) }

		prepare(&store, &log)
		log.SetSnapshot(2, 1)
		log.Store(Entry{3, 1, "put a 1"})
		store.Apply(3, put)
		if applies.check(&log); applies.violation != nil {
			t.Errorf("%s: %v", name, applies.violation)
		}
	}
}

func TestSnapshotOfUnknownOriginIsNotChecked(t *testing.T) {
	put := NewCommand("c1", 1, "write", json.RawMessage(`"a"`), json.RawMessage("1"))

	for name, load := range map[string]func(*Store){
		"the adapter has saved fields":  func(s *Store) { s.Restore([]byte(`{"Index":1}`)) },
		"the adapter has loaded fields": func(s *Store) { s.Index = 1 },
	} {
		var store Store
		var log Log
		applies = applyChecker{}
		warning := ""
		sched.Warn = func(text string) { warning = text }

		load(&store)
		log.SetSnapshot(2, 1)
		log.Store(Entry{3, 1, "put a 1"})
		store.Apply(3, put)
		if applies.check(&log); applies.violation != nil || !strings.Contains(warning, "not checked") {
			t.Errorf("%s: got %v and %q", name, applies.violation, warning)
		}
	}
}

// In each row, a store is saved after entry 1, and the log then gets a snapshot at 2.
func TestSnapshotIsComparedWithTheLog(t *testing.T) {
	command, noOp := []Entry{{2, 1, "put b 2"}}, []Entry{{2, 1, "no-op"}}

	for _, row := range []struct {
		name    string
		entries []Entry
		isLate  bool   // the snapshot comes in a later turn
		commit  uint64 // before that turn
		outcome string
	}{
		{"it lacks a command", command, false, 1, "before entry 2 (put b 2) was applied"},
		{"it was written in the background", command, true, 2, "before entry 2 (put b 2) was applied"},
		{"it lacks only a no-op", noOp, false, 1, ""},
		{"it is the leader's", command, true, 1, ""},
		{"it replaces another log", []Entry{{2, 7, "put b 2"}}, false, 1, ""},
		{"the log is unknown", nil, false, 1, "not checked"},
	} {
		var log Log
		var checker applyChecker
		outcome := ""
		sched.Warn = func(text string) { outcome = text }
		log.Store(row.entries...)

		if checker.save(1); row.isLate {
			checker.checkSnapshot(&log, row.commit)
		}
		log.SetSnapshot(2, 1)
		log.Delete(1, 2)
		if checker.checkSnapshot(&log, row.commit); checker.violation != nil {
			outcome = checker.violation.Error()
		}

		if !strings.Contains(outcome, row.outcome) || (outcome == "") != (row.outcome == "") {
			t.Errorf("%s: got %q (expected %q)", row.name, outcome, row.outcome)
		}
	}
}
