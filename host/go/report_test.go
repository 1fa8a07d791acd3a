package ringside

import (
	"fmt"
	"strings"
	"testing"

	"ringside/sched"
)

// A node's own snapshot can be finished after it has installed a newer one from the leader.
func TestLateSnapshotDeletesNoEntry(t *testing.T) {
	var log Log
	log.SetSnapshot(59, 7)
	log.Store(Entry{60, 7, "noop"})
	log.SetSnapshot(47, 7)

	if members, _ := log.takeChanges(); members["last"] != uint64(60) {
		t.Errorf("the log ends at %v (expected 60)", members["last"])
	}
}

func TestLeaderThatStepsDownNamesNoLeader(t *testing.T) {
	for _, row := range []struct{ role, leader, reported string }{
		{"follower", "n1", ""}, {"follower", "n2", "n2"}, {"leader", "n1", "n1"},
	} {
		var output strings.Builder
		n := Node{Config: Config{Name: "n1"}, conn: &Conn{output: &output}}
		n.report(Body{"role": row.role, "leader": row.leader})

		if !strings.Contains(output.String(), fmt.Sprintf(`"leader":%q`, row.reported)) {
			t.Errorf("%v: the report is %s", row, output.String())
		}
	}
}

func TestGapIsNotCalledTheEnd(t *testing.T) {
	for _, row := range []struct {
		name    string
		deleted [2]uint64
		commit  any
		outcome string
	}{
		{"a commit after the gap", [2]uint64{2, 3}, uint64(4), "`commit` is 4, but the log has a gap: it lacks the entries 2 to 3,"},
		{"a commit in the gap", [2]uint64{2, 3}, 2, "`commit` is 2, but the log has a gap"},
		{"a commit before the gap", [2]uint64{2, 3}, 1, "only the part before it counts: it lacks the entries 2 to 3,"},
		{"a log that really ends", [2]uint64{2, 5}, 4, ""},
	} {
		outcome := ""
		applies, sched.Hint = applyChecker{}, func(text string) { outcome = text }

		var log Log
		for index := uint64(1); index <= 5; index++ {
			log.Store(Entry{index, 1, "noop"})
		}
		log.Delete(row.deleted[0], row.deleted[1])
		log.takeChanges()

		if !log.checkGap(Body{"commit": row.commit}) {
			outcome = fmt.Sprint(applies.violation)
		}
		if !strings.Contains(outcome, row.outcome) || row.outcome == "" && outcome != "" {
			t.Errorf("%s: %q (expected %q)", row.name, outcome, row.outcome)
		}
	}
	applies = applyChecker{}
}

func TestLogWithOnlyASnapshotIsKnown(t *testing.T) {
	var log Log
	log.SetSnapshot(4, 2)
	if members, _ := log.takeChanges(); members["entries"] == nil {
		t.Errorf("the report lacks `entries`: %v", members)
	}
}
