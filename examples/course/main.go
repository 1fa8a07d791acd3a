// A key-value store on top of the course's Raft, as a node for Ringside (docs/node-protocol.md).
package main

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"6.5840/labrpc"
	"6.5840/raft"
	api "6.5840/raft"    // contains ApplyMsg
	tester "6.5840/raft" // contains Persister
)

// The number of commands between two snapshots, as in the course's tester.
const snapshotInterval = 10

func main() {
	log.SetFlags(log.Lmicroseconds)
	input := json.NewDecoder(os.Stdin)
	input.UseNumber() // integers must not lose digits
	var init labrpc.Message
	if err := input.Decode(&init); err != nil {
		log.Fatal(err)
	}
	name, me := init.Dest, 0
	ends := []*labrpc.ClientEnd{}
	for i, node := range init.Body["node_ids"].([]interface{}) {
		ends = append(ends, labrpc.MakeEnd(node.(string)))
		if node == name {
			me = i
		}
	}
	extra, _ := init.Body["ringside"].(map[string]interface{})
	directory, _ := extra["dir"].(string)
	// Before Go 1.20, all processes draw the same random numbers, so all election timers would expire together.
	rand.Seed(time.Now().UnixNano() + int64(os.Getpid()))
	disk := openDisk(directory)
	labrpc.Open(name, disk.save)
	labrpc.Send(init.Src, labrpc.Body{"type": "init_ok", "in_reply_to": init.Body["msg_id"]})

	applied := make(chan api.ApplyMsg)
	store := &store{contents: contents{Values: map[string]interface{}{}}}
	if snapshot := disk.persister.ReadSnapshot(); len(snapshot) > 0 {
		store.restore(snapshot)
	}
	store.raft = raft.Make(ends, me, disk.persister, applied)
	go store.apply(applied)
	go store.report(name)
	for {
		var message labrpc.Message
		if err := input.Decode(&message); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		if strings.HasPrefix(message.Src, "n") {
			if message.Body["in_reply_to"] == nil && message.Body["type"] != "RequestVote" {
				store.leader.Store(labrpc.Body{"leader": message.Src, "term": message.Body["term"]})
			}
			go labrpc.Receive(store.raft, message)
		} else {
			go store.start(message)
		}
	}
}

// A disk keeps the contents of Raft's persister in a file, which survives if the process is killed.
type disk struct {
	path      string // empty if the node has no directory
	persister *tester.Persister
	saved     [2][]byte // the state of Raft and the snapshot
}

func openDisk(directory string) *disk {
	d := &disk{persister: tester.MakePersister()}
	if directory == "" {
		return d
	}
	d.path = directory + "/state"
	data, err := os.ReadFile(d.path)
	if os.IsNotExist(err) {
		return d
	}
	if err == nil {
		err = gob.NewDecoder(bytes.NewReader(data)).Decode(&d.saved)
	}
	if err != nil {
		log.Fatalf("cannot read %s: %v", d.path, err)
	}
	switch persister := interface{}(d.persister).(type) {
	case interface{ Save(state, snapshot []byte) }:
		persister.Save(d.saved[0], d.saved[1])
	case interface{ SaveStateAndSnapshot(state, snapshot []byte) }: // before 2023
		persister.SaveStateAndSnapshot(d.saved[0], d.saved[1])
	}
	return d
}

func copyOf(persister interface{}) *tester.Persister {
	if old, isOld := persister.(interface{ Copy() *tester.Persister }); isOld { // before 2026
		return old.Copy()
	}
	return persister.(interface{ Checkpoint() *tester.Persister }).Checkpoint()
}

// save writes what Raft has persisted since the last call.
func (d *disk) save() {
	copied := copyOf(d.persister) // copy, so that the state and the snapshot are consistent
	now := [2][]byte{copied.ReadRaftState(), copied.ReadSnapshot()}
	if d.path == "" || bytes.Equal(now[0], d.saved[0]) && bytes.Equal(now[1], d.saved[1]) {
		return
	}
	var data bytes.Buffer
	gob.NewEncoder(&data).Encode(now)
	err := os.WriteFile(d.path+".new", data.Bytes(), 0o600)
	if err == nil {
		err = os.Rename(d.path+".new", d.path)
	}
	if err != nil {
		log.Fatal(err)
	}
	d.saved = now
}

// A store executes the commands that Raft has committed. A command is a client's request, encoded as JSON.
type store struct {
	raft interface {
		Start(command interface{}) (int, int, bool)
		GetState() (int, bool)
		Snapshot(index int, snapshot []byte)
	}
	leader  atomic.Value // the last node that sent a leader's RPC, and its term
	waiting sync.Map     // commands whose clients wait for an answer from this node
	contents
}

type contents struct { // this is also the format of snapshots
	Index  int64 // index of the last executed command
	Values map[string]interface{}
}

// start passes a client's request to Raft.
func (s *store) start(request labrpc.Message) {
	command, _ := json.Marshal(request)
	s.waiting.Store(string(command), true)
	if _, _, isLeader := s.raft.Start(string(command)); !isLeader {
		s.waiting.Delete(string(command))
		answer(request, labrpc.Body{"type": "error", "code": 11, "text": "not the leader"})
	}
}

// refuseReads fails all pending reads after a term change, so that clients retry. Otherwise, their reads could wait forever: without
// new commands, a new leader does not commit entries from earlier terms [R §5.4.2].
func (s *store) refuseReads() {
	s.waiting.Range(func(command, _ interface{}) bool {
		var request labrpc.Message
		decode(command.(string), &request)
		if request.Body["type"] == "read" {
			if _, isWaiting := s.waiting.LoadAndDelete(command); isWaiting {
				answer(request, labrpc.Body{"type": "error", "code": 11, "text": "the term has changed"})
			}
		}
		return true
	})
}

func answer(request labrpc.Message, result labrpc.Body) {
	result["in_reply_to"] = request.Body["msg_id"]
	labrpc.Send(request.Src, result)
}

// apply takes commands and snapshots from Raft.
func (s *store) apply(applied chan api.ApplyMsg) {
	for message := range applied {
		if message.CommandValid {
			if int64(message.CommandIndex) != s.Index+1 {
				log.Fatalf("raft.go applied index %d after index %d", message.CommandIndex, s.Index)
			}
			s.execute(message.Command)
			if atomic.AddInt64(&s.Index, 1)%snapshotInterval == 0 {
				snapshot, _ := json.Marshal(s.contents)
				s.raft.Snapshot(message.CommandIndex, snapshot)
			}
		} else if message.SnapshotValid && s.isWanted(message) {
			s.restore(message.Snapshot)
		}
	}
}

// isWanted lets Raft decide whether to install a snapshot. Since 2023, Raft sends only snapshots that it wants to
// install.
func (s *store) isWanted(message api.ApplyMsg) bool {
	raft, isOld := s.raft.(interface {
		CondInstallSnapshot(term, index int, snapshot []byte) bool
	})
	return !isOld || raft.CondInstallSnapshot(message.SnapshotTerm, message.SnapshotIndex, message.Snapshot)
}

func (s *store) restore(snapshot []byte) {
	var restored contents
	if err := decode(string(snapshot), &restored); err != nil {
		log.Fatalf("raft.go returned an invalid snapshot: %v", err)
	}
	s.Values = restored.Values
	atomic.StoreInt64(&s.Index, restored.Index)
}

func (s *store) execute(command interface{}) {
	var request labrpc.Message
	text, _ := command.(string)
	if err := decode(text, &request); err != nil {
		log.Fatalf("raft.go applied %v, which is not a command: %v", command, err)
	}
	body, result := request.Body, labrpc.Body{"type": fmt.Sprint(request.Body["type"], "_ok")}
	key := fmt.Sprint(body["key"])
	value, found := s.Values[key]
	switch {
	case body["type"] == "write":
		s.Values[key] = body["value"]
	case !found:
		result = labrpc.Body{"type": "error", "code": 20, "text": "no such key"}
	case body["type"] == "read":
		result["value"] = value
	case value == body["from"]:
		s.Values[key] = body["to"]
	default:
		result = labrpc.Body{"type": "error", "code": 22, "text": "the value is different"}
	}
	if _, isWaiting := s.waiting.LoadAndDelete(text); isWaiting {
		answer(request, result)
	}
}

func decode(text string, value interface{}) error {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber() // integers must not lose digits
	return decoder.Decode(value)
}

// report tells Ringside about each new term and leader, and about commands that were executed.
func (s *store) report(name string) {
	for last := (labrpc.Body{}); ; time.Sleep(10 * time.Millisecond) {
		index := atomic.LoadInt64(&s.Index)
		term, isLeader := s.raft.GetState()
		state := labrpc.Body{"type": "state", "term": term, "role": "follower", "leader": nil, "commit": index,
			"applied": index}
		if isLeader {
			state["role"], state["leader"] = "leader", name
		} else if seen, _ := s.leader.Load().(labrpc.Body); fmt.Sprint(seen["term"]) == fmt.Sprint(term) {
			state["leader"] = seen["leader"]
		}
		if !reflect.DeepEqual(state, last) {
			labrpc.Send("ringside", state)
			if state["term"] != last["term"] {
				s.refuseReads()
			}
			last = state
		}
	}
}
