package raft

import (
	"testing"
	"time"

	"6.824/tester1"
)

// commit returns all commands that the leader has applied.
func commit(t *testing.T, g *tester.ServerGrp, command int) (applied []int) {
	for try := 0; try < 100; try++ {
		end, isLeader := g.End(try%tester.Servers), false
		end.Call("rfsrv.Start", command, &isLeader)
		time.Sleep(100 * time.Millisecond)

		end.Call("rfsrv.Applied", 0, &applied)
		if isLeader && len(applied) > 0 && applied[len(applied)-1] == command {
			return applied
		}
	}
	t.Fatalf("command %d is not applied", command)
	return nil
}

func TestPersist(t *testing.T) {
	g := tester.MakeGroup(t, "raft1d")
	commit(t, g, 1)
	g.KillAll()
	g.StartAll()
	if applied := commit(t, g, 2); applied[0] != 1 {
		t.Fatalf("the restart has lost a command: %v", applied)
	}
}
