package course

// This file encodes RPCs, and recognizes those of Figure 2 under their usual names.

import (
	"bytes"
	"encoding/gob"
	"math"
	"reflect"
	"regexp"
	"strings"

	"ringside/sched"
)

type rpcKind int

const (
	otherRPC rpcKind = iota
	voteRPC
	appendRPC
)

// An rpc is a request or a reply.
type rpc struct {
	method string
	kind   rpcKind
	fields reflect.Value
	data   []byte
}

// A namePattern matches the lower-case names of fields, and remembers the matches in each struct.
type namePattern struct {
	*regexp.Regexp
	found map[reflect.Type][]reflect.StructField
}

func names(pattern string) namePattern {
	return namePattern{regexp.MustCompile(pattern), map[reflect.Type][]reflect.StructField{}}
}

var (
	termNames      = names(`^(leader|candidate|follower|voter|peer|sender|reply|my)?s?(cur|curr|current)?term(id|num)?$`)
	lastIndexNames = names(`last.*(index|idx)`)
	lastTermNames  = names(`last.*term`)
	prevIndexNames = names(`pre.*(index|idx)`)
	prevTermNames  = names(`pre.*term`)
	commitNames    = names(`commit`)
	entriesNames   = names(`entr|log`)
	grantedNames   = names(`grant|succ|accept|agree|^(is)?(ok|voted?|result)$`)
	matchNames     = names(`^(last)?(match|durable|stable|saved|stored|persist|sync|ack)`)
	anyName        = names(``)
	preVoteNames   = names(`^(is)?pre(vote|election)?$`)
)

func plainName(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }

func isInteger(kind reflect.Kind) bool { return kind >= reflect.Int && kind <= reflect.Uint64 }
func isBool(kind reflect.Kind) bool    { return kind == reflect.Bool }
func isStruct(kind reflect.Kind) bool  { return kind == reflect.Struct }
func isSlice(kind reflect.Kind) bool   { return kind == reflect.Slice }

// field returns the first field with such a name and kind, or the zero Value.
func (r rpc) field(pattern namePattern, isWanted func(reflect.Kind) bool) (value reflect.Value) {
	if r.fields.Kind() != reflect.Struct {
		return value
	}
	matches, isKnown := pattern.found[r.fields.Type()]
	if !isKnown {
		for _, field := range reflect.VisibleFields(r.fields.Type()) {
			if pattern.MatchString(plainName(field.Name)) {
				matches = append(matches, field)
			}
		}
		pattern.found[r.fields.Type()] = matches
	}

	for _, field := range matches {
		if isWanted(field.Type.Kind()) {
			value, _ = r.fields.FieldByIndexErr(field.Index)
			break
		}
	}
	return value
}

// number returns 0 if the field is negative, or missing as in part A.
func (r rpc) number(pattern namePattern) int {
	return larger(0, integer(r.field(pattern, isInteger), 0))
}

func (r rpc) flag(pattern namePattern) bool {
	field := r.field(pattern, isBool)
	return field.IsValid() && field.Bool()
}

func (r rpc) isGranted() bool { return r.flag(grantedNames) }

// entries returns the slice of entries in an append request, or the zero Value.
func (r rpc) entries() reflect.Value {
	if entries := r.field(entriesNames, isSlice); entries.IsValid() {
		return entries
	}
	return rpc{fields: r.field(entriesNames, isStruct)}.field(anyName, isSlice)
}

// indexFields has the fields of a successful append reply that follow the log, by name. The number is 0 for a last
// index, and 1 for a next index.
type indexFields map[string]int

func (known indexFields) learn(request, reply rpc) {
	last := request.number(prevIndexNames) + length(request.entries())
	if last <= snapshotInterval { // a term or a peer's number could be equal by chance
		return
	}
	for _, f := range fieldsOf(reply.fields, isInteger) {
		offset := integer(f.sample, 0) - last
		if (offset == 0 || offset == 1) && !commitNames.MatchString(f.name) {
			known[f.name] = larger(known[f.name], offset)
		}
	}
}

// lastPromised limits what a successful append acknowledges. A follower may reply before it saves, if it says so.
func (r rpc) lastPromised(known indexFields) int {
	last := integer(r.field(matchNames, isInteger), math.MaxInt)
	for _, f := range fieldsOf(r.fields, isInteger) {
		if offset, isIndex := known[f.name]; isIndex {
			last = smaller(last, integer(f.sample, 0)-offset)
		}
	}
	return last
}

func describeRPC(method string, value any) rpc {
	r, name := rpc{method: method, fields: indirect(reflect.ValueOf(value))}, plainName(method)
	switch {
	case strings.Contains(name, "prevote") || strings.Contains(name, "snapshot") || r.flag(preVoteNames):
	case strings.Contains(name, "vote"):
		r.kind = voteRPC
	case strings.Contains(name, "append") || strings.Contains(name, "heartbeat") || r.field(prevIndexNames, isInteger).IsValid():
		r.kind = appendRPC
	}
	return r
}

// newRPC uses gob, as the course does. Gob ignores fields whose names start with a lower-case letter.
func newRPC(method string, value any) rpc {
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(value); err != nil {
		sched.Fatalf("cannot encode the RPC %s: %v", method, err)
	}
	r := describeRPC(method, value)
	r.data = data.Bytes()
	return r
}

func decode(data []byte, value any) {
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(value); err != nil {
		sched.Fatalf("cannot decode an RPC: %v", err)
	}
}

// requestBody adds the members by which Ringside recognizes the RPC. The receiver reads only the data.
func (r rpc) requestBody(id int64) body {
	b := body{"type": r.method, "msg_id": id, "term": r.number(termNames), "data": r.data}
	switch r.kind {
	case voteRPC:
		b["lastLogIndex"], b["lastLogTerm"] = r.number(lastIndexNames), r.number(lastTermNames)
	case appendRPC:
		b["prevLogIndex"], b["prevLogTerm"] = r.number(prevIndexNames), r.number(prevTermNames)
		b["leaderCommit"], b["entries"] = r.number(commitNames), nil
		if entries := r.entries(); entries.IsValid() {
			b["entries"] = make([]int, entries.Len())
		}
	}
	return b
}

func (r rpc) replyBody(id int64, requestTerm int) body {
	b := body{"type": r.method + "Reply", "in_reply_to": id, "term": r.number(termNames), "data": r.data}
	if b["term"] == 0 { // many solutions set the term only if it is higher
		b["term"] = requestTerm
	}

	hasResult := r.field(grantedNames, isBool).IsValid()
	if r.kind == voteRPC && hasResult {
		b["voteGranted"] = r.isGranted()
	} else if r.kind == appendRPC && hasResult {
		b["type"], b["success"] = "AppendEntriesReply", r.isGranted()
	}
	return b
}
