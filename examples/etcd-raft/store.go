package main

import (
	"bytes"
	"encoding/json"
	"fmt"

	pb "go.etcd.io/etcd/raft/raftpb"
)

// store is the state machine. Keys and values stay in JSON, so "4" is not 4.
type store map[string]json.RawMessage

// request is a client's operation. It is the data of a log entry, or the context of a ReadIndex.
type request struct {
	Type, Client         string
	MsgID                uint64          `json:"msg_id"`
	Key, Value, From, To json.RawMessage `json:",omitempty"`
	Serial               uint64          `json:",omitempty"` // each ReadIndex must be unique
}

func decodeRequest(data []byte) (r request) {
	check(json.Unmarshal(data, &r))
	return r
}

// execute returns the body of the reply.
func (s store) execute(r request) object {
	value, exists := s[string(r.Key)]
	switch {
	case r.Type == "write":
		s[string(r.Key)] = r.Value
	case !exists:
		return object{"type": "error", "code": 20, "text": "no such key"}
	case r.Type == "read":
		return object{"type": "read_ok", "value": value}
	case !bytes.Equal(value, r.From):
		return object{"type": "error", "code": 22, "text": "the value differs"}
	default:
		s[string(r.Key)] = r.To
	}
	return object{"type": r.Type + "_ok"}
}

// describe returns an entry's command in Ringside's words, such as "put x 1".
func describe(entry pb.Entry) string {
	if entry.Type != pb.EntryNormal {
		return fmt.Sprintf("configuration %x", entry.Data)
	}
	if len(entry.Data) == 0 {
		return ""
	}

	r := decodeRequest(entry.Data)
	word := func(value []byte) []byte { return bytes.Trim(value, `"`) }
	if r.Type == "write" {
		return fmt.Sprintf("put %s %s", word(r.Key), word(r.Value))
	}
	return fmt.Sprintf("cas %s %s %s", word(r.Key), word(r.From), word(r.To))
}
