package main

import (
	"fmt"
	"strings"
)

// exposes tells which bugs of version 3.4.23 the adapter does not avoid. The findings in
// docs/testing-a-library.md explain them.
var exposes struct{ autoLeave, jointSnapshot, unappliedChange, repeatedRead, pendingSnapshot bool }

const bugNames = "auto-leave, joint-snapshot, unapplied-change, repeated-read, pending-snapshot or all"

// expose handles the option -expose.
func expose(names string) error {
	bugs := map[string]*bool{
		"auto-leave":       &exposes.autoLeave,
		"joint-snapshot":   &exposes.jointSnapshot,
		"unapplied-change": &exposes.unappliedChange,
		"repeated-read":    &exposes.repeatedRead,
		"pending-snapshot": &exposes.pendingSnapshot,
	}

	for _, name := range strings.Split(names, ",") {
		if name != "all" && bugs[name] == nil {
			return fmt.Errorf("unknown bug %q (expected %s)", name, bugNames)
		}
		for bug, isExposed := range bugs {
			*isExposed = *isExposed || name == bug || name == "all"
		}
	}
	return nil
}

// mayCampaign makes the checks that the library omits before an election.
func (n *node) mayCampaign() bool {
	switch commit := n.BasicStatus().Commit; {
	case n.applied.index == commit:
		return true
	case n.applied.index < n.receivedSnapshot:
		return exposes.pendingSnapshot
	default:
		return exposes.unappliedChange
	}
}
