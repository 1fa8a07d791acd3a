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
	state    hardState
	taken    raftSnapshot // replaces the start of the log
	received raftSnapshot // replaces the whole log
	entries  []logEntry
}

func toText(data []byte) string   { return base64.StdEncoding.EncodeToString(data) }
func fromText(text string) []byte { return must(base64.StdEncoding.DecodeString(text)) }
func checksum(text string) string { return number(uint64(crc32.ChecksumIEEE([]byte(text)))) }

func (r *record) encode() string {
	parts := []string{toText(marshal(r.state)), toText(marshal(r.taken)), toText(marshal(r.received))}
	for _, entry := range r.entries {
		parts = append(parts, toText(marshal(entry)))
	}
	return strings.Join(parts, " ")
}

func decodeRecord(text string) (r record) {
	parts := mapped(strings.Split(text, " "), fromText)
	r.state = unmarshal[pb.HardState](parts[0])
	r.taken, r.received = unmarshal[pb.Snapshot](parts[1]), unmarshal[pb.Snapshot](parts[2])

	for _, part := range parts[3:] {
		r.entries = append(r.entries, unmarshal[pb.Entry](part))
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
		members := val(taken.Metadata.ConfState)
		must(d.CreateSnapshot(val(taken.Metadata.Index), &members, taken.Data))
		check(d.Compact(val(taken.Metadata.Index)))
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

func (d *disk) state() hardState {
	state, _, err := d.InitialState()
	check(err)
	return state
}

// entriesAfter omits the entries that a snapshot has replaced.
func (d *disk) entriesAfter(index uint64) []logEntry {
	first, last := must(d.FirstIndex()), must(d.LastIndex())
	if first <= index {
		first = index + 1
	}
	if first > last {
		return nil
	}
	return must(d.Entries(first, last+1, math.MaxUint64))
}
