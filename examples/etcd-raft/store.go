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
	hash     uint64 // the sum over both maps, so their order does not matter. Snapshots omit it
}

// session is a client's last write, which the client may repeat.
type session struct {
	MsgID  uint64
	Answer string
}

func newStore() store { return store{Values: map[string]string{}, Sessions: map[string]session{}} }

// hashOf is FNV-1a. The shift lets the low bits also depend on the high ones.
func hashOf(parts ...string) uint64 {
	const prime = 0x100000001b3
	hash := uint64(1)
	for _, part := range parts {
		for i := 0; i < len(part); i++ {
			hash = (hash ^ uint64(part[i])) * prime
		}
		hash = (hash ^ hash>>32) * prime
	}
	return hash
}

func (s session) hash(name string) uint64 { return hashOf(name, number(s.MsgID), s.Answer) }

// rehash reads the whole store. Afterwards, each write only corrects the sum.
func (s *store) rehash() {
	s.hash = 0
	for key, value := range s.Values {
		s.hash += hashOf(key, value)
	}
	for name, last := range s.Sessions {
		s.hash += last.hash(name)
	}
}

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
func (s *store) execute(r request) string {
	value, exists := s.Values[r.key]
	switch {
	case r.kind != "write" && !exists:
		return `"type":"error","code":20,"text":"no such key"`
	case r.kind == "read":
		return `"type":"read_ok","value":` + value
	case r.kind == "cas" && value != r.expected:
		return `"type":"error","code":22,"text":"the value differs"`
	}

	if exists {
		s.hash -= hashOf(r.key, value)
	}
	s.Values[r.key] = r.value
	s.hash += hashOf(r.key, r.value)
	return `"type":"` + r.kind + `_ok"`
}

// executeOnce is like execute, but returns "" if the client has already sent a later request.
func (s *store) executeOnce(r request) string {
	id := must(strconv.ParseUint(r.msgID, 10, 64))
	name := r.client + "/" + number(id>>20)
	last, exists := s.Sessions[name]
	if id < last.MsgID {
		return ""
	}

	if id > last.MsgID {
		if exists {
			s.hash -= last.hash(name)
		}
		last = session{id, s.execute(r)}
		s.Sessions[name] = last
		s.hash += last.hash(name)
	}
	return last.Answer
}

// describe returns an entry's command in Ringside's words, such as "put x 1", as a JSON string.
func describe(entry logEntry) string {
	if val(entry.Type) != pb.EntryNormal {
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
