package main

import (
	"fmt"
	"strconv"
	"strings"

	pb "go.etcd.io/etcd/raft/raftpb"
)

// store is the state machine. Keys and values stay in JSON, so "4" is not 4.
type store struct {
	Values   map[string]string
	Sessions map[string]session
}

// session is a client's last write, which the client may repeat.
type session struct {
	MsgID  uint64
	Answer string
}

func newStore() store { return store{map[string]string{}, map[string]session{}} }

// request is a client's operation. It is the data of a log entry, or the context of a ReadIndex.
type request struct {
	client, msgID              string
	kind, key, expected, value string
	serial                     string // makes a ReadIndex unique
}

func (r request) encode() []byte {
	return []byte(strings.Join([]string{r.client, r.msgID, r.kind, r.key, r.expected, r.value, r.serial}, "\n"))
}

func decodeRequest(data []byte) request {
	f := strings.Split(string(data), "\n")
	return request{f[0], f[1], f[2], f[3], f[4], f[5], f[6]}
}

// execute returns the members of the reply.
func (s store) execute(r request) string {
	value, exists := s.Values[r.key]
	switch {
	case r.kind != "write" && !exists:
		return `"type":"error","code":20,"text":"no such key"`
	case r.kind == "read":
		return `"type":"read_ok","value":` + value
	case r.kind == "cas" && value != r.expected:
		return `"type":"error","code":22,"text":"the value differs"`
	}

	s.Values[r.key] = r.value
	return `"type":"` + r.kind + `_ok"`
}

// executeOnce is like execute, but returns "" if the client has already sent a later request.
func (s store) executeOnce(r request) string {
	id := must(strconv.ParseUint(r.msgID, 10, 64))
	name := r.client + "/" + number(id>>20)
	last := s.Sessions[name]
	if id < last.MsgID {
		return ""
	}

	if id > last.MsgID {
		last = session{id, s.execute(r)}
		s.Sessions[name] = last
	}
	return last.Answer
}

// describe returns an entry's command in Ringside's words, such as "put x 1", as a JSON string.
func describe(entry pb.Entry) string {
	if entry.Type != pb.EntryNormal {
		return fmt.Sprintf(`"configuration %x"`, entry.Data)
	}
	if len(entry.Data) == 0 {
		return `""`
	}

	r := decodeRequest(entry.Data)
	word := func(value string) string { return strings.TrimSuffix(strings.TrimPrefix(value, `"`), `"`) }
	if r.kind == "write" {
		return `"put ` + word(r.key) + " " + word(r.value) + `"`
	}
	return `"cas ` + word(r.key) + " " + word(r.expected) + " " + word(r.value) + `"`
}
