package main

import (
	"bytes"
	"encoding/json"
	"math"
	"os"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// disk keeps the library's MemoryStorage in a journal, which survives a power failure at any time.
type disk struct {
	*raft.MemoryStorage
	dir  string
	file *os.File
}

// record is one atomic change, and one line of the journal.
type record struct {
	State    pb.HardState
	Snapshot pb.Snapshot
	Entries  []pb.Entry
}

func openDisk(dir string) *disk {
	d := &disk{MemoryStorage: raft.NewMemoryStorage(), dir: dir}
	journal, err := os.ReadFile(dir + "/journal")
	if !os.IsNotExist(err) {
		check(err)
	}

	for _, line := range bytes.Split(journal, []byte("\n")) {
		var change record
		if json.Unmarshal(line, &change) != nil {
			break
		}
		d.remember(change)
	}

	d.rewrite() // the last record may be incomplete, or not synced
	return d
}

func (d *disk) remember(change record) {
	if !raft.IsEmptySnap(change.Snapshot) {
		check(d.ApplySnapshot(change.Snapshot))
	}
	check(d.Append(change.Entries))
	check(d.SetHardState(change.State))
}

// save stores a change. If only the commit index has changed, it is written with the next record.
func (d *disk) save(change record, mustSync bool) {
	d.remember(change)
	if !raft.IsEmptySnap(change.Snapshot) {
		d.rewrite()
	} else if mustSync {
		d.write(change)
	}
}

func (d *disk) write(change record) {
	check(json.NewEncoder(d.file).Encode(change))
	check(d.file.Sync())
}

func (d *disk) contents() record {
	state, _, err := d.InitialState()
	check(err)

	all := record{State: state, Snapshot: must(d.Snapshot())}
	if first, last := must(d.FirstIndex()), must(d.LastIndex()); first <= last {
		all.Entries = must(d.Entries(first, last+1, math.MaxUint64))
	}
	return all
}

// rewrite replaces the journal with a single record.
func (d *disk) rewrite() {
	d.file.Close()
	d.file = must(os.Create(d.dir + "/journal.new"))
	d.write(d.contents())
	check(os.Rename(d.dir+"/journal.new", d.dir+"/journal"))

	dir := must(os.Open(d.dir))
	defer dir.Close()
	check(dir.Sync())
}
