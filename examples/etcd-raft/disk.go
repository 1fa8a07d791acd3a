package main

import (
	"encoding/base64"
	"hash/crc32"
	"io"
	"log"
	"math"
	"os"
	"strings"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// disk keeps the library's MemoryStorage in a journal, which survives a power failure at any time.
// Each change takes one file operation. The journal never shrinks, because runs are short.
type disk struct {
	*raft.MemoryStorage
	file *os.File
}

// record is one atomic change. Its line in the journal has a checksum, and each part in base64.
type record struct {
	state    pb.HardState
	taken    pb.Snapshot // replaces the start of the log
	received pb.Snapshot // replaces the whole log
	entries  []pb.Entry
}

func toText(data []byte, err error) string { return base64.StdEncoding.EncodeToString(must(data, err)) }
func fromText(text string) []byte          { return must(base64.StdEncoding.DecodeString(text)) }
func checksum(text string) string          { return number(uint64(crc32.ChecksumIEEE([]byte(text)))) }

func (r *record) encode() string {
	parts := []string{toText(r.state.Marshal()), toText(r.taken.Marshal()), toText(r.received.Marshal())}
	for _, entry := range r.entries {
		parts = append(parts, toText(entry.Marshal()))
	}
	return strings.Join(parts, " ")
}

func decodeRecord(text string) (r record) {
	parts := mapped(strings.Split(text, " "), fromText)
	check(r.state.Unmarshal(parts[0]))
	check(r.taken.Unmarshal(parts[1]))
	check(r.received.Unmarshal(parts[2]))

	r.entries = make([]pb.Entry, len(parts[3:]))
	for i, part := range parts[3:] {
		check(r.entries[i].Unmarshal(part))
	}
	return r
}

func openDisk(path string) *disk {
	file := must(os.OpenFile(path+"/journal", os.O_RDWR|os.O_CREATE|os.O_APPEND|os.O_SYNC, 0o600))
	d := &disk{raft.NewMemoryStorage(), file}

	journal := must(io.ReadAll(file))
	lines := strings.Split(string(journal), "\n")
	for i, line := range lines[:len(lines)-1] {
		sum, text, _ := strings.Cut(line, " ")
		if sum != checksum(text) {
			log.Fatalf("line %d of the journal is damaged", i+1)
		}
		d.remember(decodeRecord(text))
	}

	if unfinished := len(lines[len(lines)-1]); unfinished > 0 {
		check(file.Truncate(int64(len(journal) - unfinished)))
	}

	dir := must(os.Open(path)) // the file's name must also be on disk
	defer dir.Close()
	check(dir.Sync())
	return d
}

func (d *disk) remember(change record) {
	if taken := change.taken; !raft.IsEmptySnap(taken) {
		must(d.CreateSnapshot(taken.Metadata.Index, &taken.Metadata.ConfState, taken.Data))
		check(d.Compact(taken.Metadata.Index))
	}
	if !raft.IsEmptySnap(change.received) {
		check(d.ApplySnapshot(change.received))
	}
	check(d.Append(change.entries))
	check(d.SetHardState(change.state))
}

// save stores a change. If only the commit index has changed, it is written with the next record.
func (d *disk) save(change record, mustSync bool) {
	d.remember(change)
	if mustSync {
		text := change.encode()
		must(directFile(d.file.Fd()).Write([]byte(checksum(text) + " " + text + "\n")))
	}
}

func (d *disk) state() pb.HardState {
	state, _, err := d.InitialState()
	check(err)
	return state
}

// entriesAfter omits the entries that a snapshot has replaced.
func (d *disk) entriesAfter(index uint64) []pb.Entry {
	first, last := must(d.FirstIndex()), must(d.LastIndex())
	if first <= index {
		first = index + 1
	}
	if first > last {
		return nil
	}
	return must(d.Entries(first, last+1, math.MaxUint64))
}
