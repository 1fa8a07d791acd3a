// Package labrpc replaces the course's package of the same name. An RPC is a message of Ringside's
// node protocol (docs/node-protocol.md), so it travels between processes.
package labrpc

import (
	"bytes"
	"encoding/base64"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A call fails after this time. Even the slowest replies in the course's network arrive earlier.
const timeout = 3 * time.Second

// A Message is a line of the protocol.
type Message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

// Body contains the members of a message, which depend on its type.
type Body map[string]interface{}

var (
	self     string
	save     func()
	output   = os.Stdout
	writing  sync.Mutex
	waiting  sync.Map                       // maps a call's number to the channel for its reply
	lastCall = time.Now().UnixNano() / 1000 // a restarted node must not get replies to old calls
)

// Open sets the name of this node, and a function that saves its state before each message. Standard output
// is for messages only, so the text that raft.go prints goes to standard error.
func Open(name string, saveState func()) {
	self, save = name, saveState
	os.Stdout = os.Stderr
}

// Send writes a message to standard output.
func Send(dest string, body Body) {
	writing.Lock()
	defer writing.Unlock()
	save()
	line, err := json.Marshal(Message{self, dest, body})
	if err != nil {
		log.Fatal(err)
	}
	output.Write(append(line, '\n'))
}

// A ClientEnd sends RPCs to one node.
type ClientEnd struct{ name string }

// MakeEnd returns a ClientEnd for the node with this name.
func MakeEnd(name string) *ClientEnd {
	return &ClientEnd{name}
}

// Call executes an RPC and waits for the reply. It returns false if there is none.
func (end *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	number := atomic.AddInt64(&lastCall, 1)
	done := make(chan Body, 1)
	waiting.Store(fmt.Sprint(number), done)
	defer waiting.Delete(fmt.Sprint(number))
	Send(end.name, addFields(args, Body{"type": strings.TrimPrefix(method, "Raft."), "msg_id": number,
		"term": termOf(args), "data": encode(args)}))
	select {
	case body := <-done:
		return decode(body, reply)
	case <-time.After(timeout):
		return false
	}
}

// Receive handles a message from another node: a reply, or an RPC that calls a method of raft.
func Receive(raft interface{}, message Message) {
	body := message.Body
	if number, isReply := body["in_reply_to"]; isReply {
		if done, found := waiting.LoadAndDelete(fmt.Sprint(number)); found {
			done.(chan Body) <- body
		}
		return
	}
	method := reflect.ValueOf(raft).MethodByName(body["type"].(string))
	if !method.IsValid() {
		log.Fatalf("raft.go calls Raft.%s, but does not define it", body["type"])
	}
	args := reflect.New(method.Type().In(0))
	reply := reflect.New(method.Type().In(1).Elem())
	if !decode(body, args.Interface()) {
		return
	}
	method.Call([]reflect.Value{args.Elem(), reply})
	Send(message.Src, addFields(reply.Interface(), Body{"type": fmt.Sprint(body["type"], "Reply"),
		"in_reply_to": body["msg_id"], "term": termOf(reply.Interface()), "data": encode(reply.Interface())}))
}

// addFields copies the numbers and flags of an RPC to the body, so that the dashboard can show them. Of the entries, the
// dashboard needs only the count. The receiver reads nothing but the encoded data.
func addFields(rpc interface{}, body Body) Body {
	value := reflect.Indirect(reflect.ValueOf(rpc))
	for i := 0; value.Kind() == reflect.Struct && i < value.NumField(); i++ {
		name, field := value.Type().Field(i).Name, value.Field(i)
		switch {
		case !field.CanInterface():
		case field.Kind() == reflect.Int, field.Kind() == reflect.Int64, field.Kind() == reflect.Bool:
			body[name] = field.Interface()
		case field.Kind() == reflect.Slice && name == "Entries":
			body[name] = make([]int, field.Len())
		}
	}
	return body
}

// encode uses gob, as the course's package does. Gob ignores fields whose names start with a lower-case letter.
func encode(value interface{}) string {
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(value); err != nil {
		log.Fatalf("cannot encode an RPC: %v", err)
	}
	return base64.StdEncoding.EncodeToString(data.Bytes())
}

func decode(body Body, value interface{}) bool {
	text, _ := body["data"].(string)
	data := base64.NewDecoder(base64.StdEncoding, strings.NewReader(text))
	err := gob.NewDecoder(data).Decode(value)
	if err != nil {
		log.Printf("cannot decode %v: %v", body["type"], err)
	}
	return err == nil
}

// termOf returns the field Term, which Ringside shows next to the message.
func termOf(value interface{}) int64 {
	fields := reflect.Indirect(reflect.ValueOf(value))
	if fields.Kind() == reflect.Struct {
		if term := fields.FieldByName("Term"); term.IsValid() && term.CanInt() {
			return term.Int()
		} else if term.IsValid() && term.CanUint() {
			return int64(term.Uint())
		}
	}
	return 0
}

// The stubs below exist only so that the course's tester, which is part of package raft, compiles.

type (
	Network struct{}
	Server  struct{}
	Service struct{}
)

func MakeNetwork() *Network                                 { panic("the tester needs the course's labrpc") }
func (*Network) MakeEnd(end interface{}) *ClientEnd         { return nil }
func (*Network) DeleteEnd(end interface{})                  {}
func (*Network) Connect(end, server interface{})            {}
func (*Network) Enable(end interface{}, enabled bool)       {}
func (*Network) AddServer(name interface{}, server *Server) {}
func (*Network) DeleteServer(name interface{})              {}
func (*Network) Reliable(yes bool)                          {}
func (*Network) IsReliable() bool                           { return false }
func (*Network) LongDelays(yes bool)                        {}
func (*Network) IsLongDelays() bool                         { return false }
func (*Network) LongReordering(yes bool)                    {}
func (*Network) GetCount(server interface{}) int            { return 0 }
func (*Network) GetTotalCount() int                         { return 0 }
func (*Network) GetTotalBytes() int64                       { return 0 }
func (*Network) Cleanup()                                   {}
func MakeServer() *Server                                   { return nil }
func (*Server) AddService(service *Service)                 {}
func (*Server) GetCount() int                               { return 0 }
func MakeService(receiver interface{}) *Service             { return nil }

// Since 2026, the tester also needs these functions.

func Marshall(value interface{}) []byte                                      { return nil }
func Unmarshall(data []byte, value interface{})                              {}
func (*Network) LookupEnd(end interface{}) *ClientEnd                        { return nil }
func (*ClientEnd) SetCall(call interface{})                                  {}
func (*ClientEnd) Forward(method string, args []byte) ([]byte, bool)         { return nil, false }
func (*Server) SetDispatch(dispatch interface{})                             {}
func (*Server) Dispatch(to, method, from string, args []byte) ([]byte, bool) { return nil, false }
