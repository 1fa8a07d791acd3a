package main

import (
	"net"
	"time"

	"github.com/hashicorp/raft"
	"ringside"
)

type id = raft.ServerID

func address(name string) raft.ServerAddress {
	return raft.ServerAddress(must(net.ResolveTCPAddr("tcp", name+":7000")).String())
}

func configurationOf(voters []string) (c raft.Configuration) {
	for _, name := range voters {
		c.Servers = append(c.Servers, raft.Server{ID: id(name), Address: address(name)})
	}
	return c
}

func find(c raft.Configuration, name string) (isVoter, isMember bool) {
	for _, server := range c.Servers {
		if server.ID == id(name) {
			return server.Suffrage == raft.Voter, true
		}
	}
	return false, false
}

func refusal(reason string) ringside.Body { return ringside.Body{"type": "error", "reason": reason} }

// change changes the members or the leader, and returns the reply.
func (a *adapter) change(op, name string) ringside.Body {
	var future raft.Future
	switch op {
	case "add", "promote":
		future = a.raft.AddVoter(id(name), address(name), 0, timeout)
	case "add_learners":
		future = a.raft.AddNonvoter(id(name), address(name), 0, timeout)
	case "demote":
		future = a.raft.DemoteVoter(id(name), 0, timeout)
	case "remove":
		future = a.raft.RemoveServer(id(name), 0, timeout)
	case "transfer":
		future = a.raft.LeadershipTransferToServer(id(name), address(name))
	}

	switch err := future.Error(); {
	case err == raft.ErrNotLeader:
		return refusal("not-leader")
	case err == raft.ErrEnqueueTimeout || err == raft.ErrLeadershipTransferInProgress:
		return refusal("busy")
	case op == "transfer" && !a.awaitLeader(name):
		return refusal("transfer-failed")
	case op == "transfer" || err == nil:
		return ringside.Body{"type": "change_ok"}
	case a.raft.State() == raft.Leader:
		return refusal("invalid")
	}
	return refusal("leadership-lost")
}

// awaitLeader is needed because the library ends a transfer before the election.
func (a *adapter) awaitLeader(name string) bool {
	for began := time.Now(); time.Since(began) < 2*timeout; time.Sleep(timeout / 10) {
		if a.raft.Leader() == address(name) {
			return true
		}
	}
	return false
}
