package main

import (
	"io"
	"time"

	"github.com/hashicorp/raft"
	"ringside"
)

// A machine is the library's state machine. Plans can make it slow.
type machine struct {
	node  *ringside.Node
	store ringside.Store
}

func (m *machine) Apply(entry *raft.Log) any {
	m.node.Await("apply")
	if m.node.Buggify("late-apply") {
		time.Sleep(timeout / 5)
	}
	return m.store.Apply(entry.Index, ringside.Command(entry.Data))
}

func (m *machine) Restore(reader io.ReadCloser) error {
	return m.store.Restore(must(io.ReadAll(reader)))
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	return snapshot{m.node, m.store.Snapshot()}, nil
}

type snapshot struct {
	node     *ringside.Node
	contents []byte
}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	s.node.Await("snapshot")
	if s.node.Buggify("failed-snapshot") {
		return errBuggify // the library cancels the sink
	}
	if _, err := sink.Write(s.contents); err != nil {
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}
