// Package labrpc is the network of a small tester for --tests. Like the course's network, it has no delay. It has the
// names to which Ringside adds its hooks.
package labrpc

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"strings"
	"sync"
	"time"
)

type Network struct {
	mu        sync.Mutex
	servers   map[int]*Server
	targets   map[int]int // by the name of an end
	isEnabled map[int]bool
}

type ClientEnd struct {
	network *Network
	endname int
}

type Server struct{ receiver reflect.Value }

type reqMsg struct {
	endname int
	svcMeth string
	args    []byte
}

type replyMsg struct {
	ok    bool
	reply []byte
}

func MakeNetwork() *Network {
	return &Network{servers: map[int]*Server{}, targets: map[int]int{}, isEnabled: map[int]bool{}}
}

func (n *Network) locked(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

func (n *Network) Connect(end, server int)            { n.locked(func() { n.targets[end] = server }) }
func (n *Network) Enable(end int, yes bool)           { n.locked(func() { n.isEnabled[end] = yes }) }
func (n *Network) AddServer(name int, server *Server) { n.locked(func() { n.servers[name] = server }) }
func (n *Network) DeleteServer(name int)              { n.locked(func() { delete(n.servers, name) }) }

func (n *Network) Plug(name int, receiver any) { n.AddServer(name, &Server{reflect.ValueOf(receiver)}) }

// Ends returns new ends to the first servers.
func (n *Network) Ends(count int) (ends []*ClientEnd) {
	for to := 0; to < count; to++ {
		end := &ClientEnd{n, len(n.targets)}
		n.Connect(end.endname, to)
		end.Enable(true)
		ends = append(ends, end)
	}
	return ends
}

func (e *ClientEnd) Enable(yes bool) { e.network.Enable(e.endname, yes) }

func (e *ClientEnd) server() (server *Server) {
	n := e.network
	n.locked(func() {
		if n.isEnabled[e.endname] {
			server = n.servers[n.targets[e.endname]]
		}
	})
	return server
}

func (e *ClientEnd) Call(name string, args, reply any) bool {
	if server := e.server(); server != nil {
		result := server.dispatch(reqMsg{e.endname, name, encode(args)})
		if e.server() == server {
			decode(result.reply, reply)
			return true
		}
	}
	time.Sleep(50 * time.Millisecond)
	return false
}

func (s *Server) dispatch(request reqMsg) replyMsg {
	_, name, _ := strings.Cut(request.svcMeth, ".")
	method := s.receiver.MethodByName(name)
	args, reply := reflect.New(method.Type().In(0).Elem()), reflect.New(method.Type().In(1).Elem())

	decode(request.args, args.Interface())
	method.Call([]reflect.Value{args, reply})
	return replyMsg{true, encode(reply.Interface())}
}

func encode(value any) []byte {
	var wire bytes.Buffer
	gob.NewEncoder(&wire).Encode(value)
	return wire.Bytes()
}

func decode(wire []byte, value any) { gob.NewDecoder(bytes.NewReader(wire)).Decode(value) }
