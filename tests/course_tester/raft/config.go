package raft

import (
	"fmt"
	"log"
	"sync"
	"testing"
	"time"

	"6.824/labrpc"
)

type cluster struct {
	t       *testing.T
	network *labrpc.Network
	peers   [3]*Raft
	ends    [3][]*labrpc.ClientEnd
	isCut   [3]bool

	mu      sync.Mutex
	applied map[int]string
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, network: labrpc.MakeNetwork(), applied: map[int]string{}}
	for i := range c.peers {
		c.start(i, MakePersister())
	}
	return c
}

func (c *cluster) start(i int, persister *Persister) {
	messages := make(chan ApplyMsg)
	c.ends[i] = c.network.Ends(len(c.peers))
	c.peers[i] = Make(c.ends[i], i, persister, messages)
	go c.compare(c.peers[i], messages)
	c.network.Plug(i, c.peers[i])
}

// restart leaves the old Raft running without a network, as the course's tester did until 2025.
func (c *cluster) restart(i int) {
	c.cut(i, true)
	c.network.DeleteServer(i)
	c.start(i, c.peers[i].persister.Copy())
	c.cut(i, false)
}

func (c *cluster) cut(i int, isCut bool) {
	c.isCut[i] = isCut
	for from, ends := range c.ends {
		for to, end := range ends {
			end.Enable(!c.isCut[from] && !c.isCut[to])
		}
	}
}

func (c *cluster) compare(rf *Raft, messages chan ApplyMsg) {
	for message := range messages {
		if !message.CommandValid {
			continue
		}

		c.mu.Lock()
		if other, found := c.applied[message.CommandIndex]; found && other != fmt.Sprint(message.Command) {
			log.Fatalf("peers disagree at index %d", message.CommandIndex)
		}
		c.applied[message.CommandIndex] = fmt.Sprint(message.Command)
		c.mu.Unlock()

		if message.CommandIndex%4 == 0 {
			rf.Snapshot(message.CommandIndex, []byte("the same in each snapshot"))
		}
	}
}

func (c *cluster) isApplied(index int, command any) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.applied[index] == fmt.Sprint(command)
}

// commit returns the leader.
func (c *cluster) commit(command any) int {
	for try := 0; try < 100; try++ {
		peer := try % len(c.peers)
		index, _, _ := c.peers[peer].Start(command)
		if time.Sleep(100 * time.Millisecond); c.isApplied(index, command) {
			return peer
		}
	}
	c.t.Fatalf("command %v is not applied", command)
	return -1
}
