package raft

import (
	"encoding/gob"
	"fmt"
	"testing"
)

func TestCommit(t *testing.T) {
	newCluster(t).commit(1)
}

// Gob changes all fields of an op except its number.
type op struct {
	Number, local int
	Empty         []int
	Zero          *int
}

func (o op) String() string { return fmt.Sprint(o.Number) }

func TestCommitAfterCuts(t *testing.T) {
	gob.Register(op{})
	c := newCluster(t)
	for round := 1; round <= 5; round++ {
		leader := c.commit(op{round, 7, []int{}, new(int)})
		c.cut(leader, true)
		for i := 0; i < round; i++ {
			c.commit(-round)
		}
		c.cut(leader, false)
		c.restart(round % len(c.peers))
	}
}
