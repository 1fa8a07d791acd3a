package raft

import (
	"sync"

	"6.824/labrpc"
	"6.824/tester1"
)

// An rfsrv lets the test reach the Raft in another process.
type rfsrv struct {
	raft    *Raft
	mu      sync.Mutex
	applied []int
}

func NewRfsrv(ends []*labrpc.ClientEnd, me int, persister *tester.Persister) map[string]any {
	messages := make(chan ApplyMsg)
	s := &rfsrv{raft: Make(ends, me, persister, messages)}
	go func() {
		for message := range messages {
			s.mu.Lock()
			s.applied = append(s.applied, message.Command.(int))
			s.mu.Unlock()
		}
	}()
	return map[string]any{"Raft": s.raft, "rfsrv": s}
}

func (s *rfsrv) Start(command *int, isLeader *bool) { _, _, *isLeader = s.raft.Start(*command) }

func (s *rfsrv) Applied(_ *int, commands *[]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	*commands = s.applied
}
