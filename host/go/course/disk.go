package course

// This file keeps the contents of the Persister in a file. Each change appends a complete record.

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"

	"ringside"
)

const (
	recordsPerFile = 32
	// With snapshots, a file is longer only if one record needs it. `grade` measures it (ctl/grade/grade_suite.c).
	fileBytesMax = 11 << 10
)

type record struct {
	state, snapshot []byte
	vote            fact // as the RPCs have shown it
	isVoteInField   bool // the Raft struct contained this vote
}

type recordHeader struct {
	State, Snapshot, Checksum uint32
	VoteTerm, Vote            int64
	IsVoteInField             bool
}

func (r record) header() recordHeader {
	checksum := crc32.Update(crc32.ChecksumIEEE(r.state), crc32.IEEETable, r.snapshot) + 1 // zeros are invalid
	return recordHeader{uint32(len(r.state)), uint32(len(r.snapshot)), checksum, int64(r.vote.Term), int64(r.vote.Peer),
		r.isVoteInField}
}

type disk struct {
	path    string
	file    *os.File // nil until the first write, because the old file may end with half a record
	records int      // in the file
	bytes   int
	last    record
	isDirty bool // it has a record that is not synced
}

func openDisk(directory string) *disk {
	d := &disk{path: filepath.Join(directory, "persister")}
	data, err := os.ReadFile(d.path)
	if os.IsNotExist(err) {
		return d
	}
	ringside.ExitOn(err)

	// the node may have been killed before it synced what it now reads
	syncPath(d.path)
	syncPath(directory)

	var h recordHeader
	for rest := bytes.NewBuffer(data); binary.Read(rest, binary.LittleEndian, &h) == nil; {
		r := record{nextOrNil(rest, h.State), nextOrNil(rest, h.Snapshot), fact{int(h.VoteTerm), int(h.Vote)}, h.IsVoteInField}
		if r.header() != h {
			break
		}
		d.last = r
	}
	return d
}

// nextOrNil returns a copy of the next bytes, or nil if there are none. Until 2020, the course's Persister returns nil
// for what was never saved, and solutions rely on that.
func nextOrNil(data *bytes.Buffer, size uint32) []byte {
	return append([]byte(nil), data.Next(int(size))...)
}

func (r record) hasDataOf(other record) bool {
	return bytes.Equal(r.state, other.state) && bytes.Equal(r.snapshot, other.snapshot)
}

// write does nothing if the record is not new.
func (d *disk) write(r record) {
	if r.hasDataOf(d.last) && r.vote == d.last.vote && r.isVoteInField == d.last.isVoteInField {
		return
	}
	ringside.Flush()

	var data bytes.Buffer
	binary.Write(&data, binary.LittleEndian, r.header())
	data.Write(r.state)
	data.Write(r.snapshot)
	isFull := d.records == recordsPerFile || len(r.snapshot) > 0 && d.bytes+data.Len() > fileBytesMax
	if d.file == nil || isFull {
		d.replace(data.Bytes())
	} else {
		d.append(data.Bytes())
	}
	d.last = r
}

func (d *disk) append(data []byte) {
	d.records, d.bytes = d.records+1, d.bytes+len(data)
	_, err := d.file.Write(data)
	ringside.ExitOn(err)
	d.isDirty = true
}

func (d *disk) sync() {
	if d.isDirty {
		ringside.ExitOn(d.file.Sync())
		d.isDirty = false
	}
}

func (d *disk) replace(data []byte) {
	d.file.Close()
	file, err := os.Create(d.path + ".new")
	ringside.ExitOn(err)
	d.file, d.records, d.bytes = file, 0, 0
	d.append(data)
	d.sync()

	ringside.ExitOn(os.Rename(file.Name(), d.path))
	syncPath(filepath.Dir(d.path))
}

func syncPath(path string) {
	file, err := os.Open(path)
	ringside.ExitOn(err)
	ringside.ExitOn(file.Sync())
	file.Close()
}
