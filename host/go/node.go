// Package ringside connects a Raft library to Ringside (docs/testing-a-library.md). It provides the node protocol, calls
// between peers, state reports and a key-value store.
//
// An adapter is an ordinary Go program with goroutines, timers and files, whose main function calls Main.
// `ringside sim --go DIR` builds it so that only one goroutine runs at a time. No goroutine is preempted inside
// this package, so its types need no locks.
//
// # Limits
//
//   - net/http is not supported. The node ends if it starts a server, or uses a client without your own Transport.
//     Only http.ListenAndServe blocks instead, because it usually serves a profiler.
//   - You get an error and a warning if you connect outside the simulated network, look up anything but a host, or
//     ask for a socket's file descriptor.
//   - UDP and Dialer.DialTCP open real sockets, which no fault reaches. If you call them through an interface, you
//     get no warning.
//   - Writes to a connection never block, even with net.Pipe. A pipe never returns io.ErrClosedPipe, and a UNIX
//     socket is not a *net.UnixConn.
//   - Ringside cannot see the RPCs inside a connection, so diagrams and explanations of stalls have fewer details.
//   - Some file operations take no virtual time, so Ringside misses races that need them to be slow. These are
//     reads, access to mapped memory, and all operations while the node starts. They also include writes by the
//     standard library, except through bufio, fmt, io, encoding/binary and encoding/json.
//   - The node ends if a send or a receive through reflect.Value blocks.
//   - Ringside ignores the seed of a random generator that is created before Main, unless your adapter creates it
//     from a constant.
package ringside

import (
	"encoding/json"
	"errors"
	"time"

	"ringside/sched"
)

// An Adapter is a running instance of the library.
type Adapter interface {
	// Handle takes a message from a peer, a client or Ringside, and may block. Each peer has one goroutine, like a
	// connection, so its messages stay in order. All other messages have their own goroutine.
	Handle(Message)

	// State returns new values for the members of a state report, such as "term" and "role", or nil. Node.Log
	// adds those for the log. State is called when all goroutines are blocked. It should not wait; see Peek.
	State() Body
}

// A Node is the adapter's side of one peer.
type Node struct {
	Config
	Log      Log
	Settings *Settings // as Adopt has left them, or nil

	// KindOf may return the kind of the bytes that one turn has written to a connection, such as "AppendEntries", or
	// "" if they are no such RPC. request is the kind of the last request that has arrived on that connection, or "".
	KindOf func(data []byte, request string) string
	// SummaryOf may then return a few words about the same bytes, such as "5..7, commit 4", or "".
	SummaryOf func(data []byte, kind string) string

	conn    *Conn
	group   sched.Group
	adapter Adapter // nil while it starts

	unhandled map[string][]Message // by peer
	outbox    []outgoing
	calls     map[int64]chan Message
	lastCall  int64

	streams map[int64]*stream // by their IDs
	written []*stream         // in this turn

	reported  Body
	isReading bool // Adapter.State has not returned yet

	firings map[string]int // of each buggify point

	syncTime time.Duration
	slowWork []string
	working  int // the number of goroutines that wait for a file operation, or in Await
}

type outgoing struct {
	to        string
	body      Body
	isSegment bool
}

// Main runs the node, and never returns. The features are members of init_ok.ringside, such as "syncs".
// start opens the library's files and starts the library. Messages are lost until it returns.
func Main(features Body, start func(*Node) Adapter) {
	sched.HonorsSeeds = true
	Drive(func(conn *Conn) Driver {
		n := &Node{Config: conn.Config, conn: conn, unhandled: map[string][]Message{}, calls: map[int64]chan Message{},
			firings:  map[string]int{},
			lastCall: sched.Rand.Int63n(1 << 40)} // a restarted node must not get replies to old calls
		conn.Accept(n.adoptSettings(features).with(Body{"defers_writes": true, "buggify": true}))

		n.syncTime, sched.Disk = syncTimes[sched.Rand.Intn(len(syncTimes))], n.performOnDisk
		n.provideNetwork()
		n.group.Go(func() { sched.Atomically(func() { n.start(start) }) })
		n.settle()
		return nodeDriver{n}
	})
}

func (n *Node) start(start func(*Node) Adapter) {
	n.adapter = func() Adapter { sched.Reveal(); return start(n) }()
	sched.Release(&n.adapter)
}

func (n *Node) handle(message Message) {
	sched.Acquire(&n.adapter)
	sched.Acquire(&sched.Traffic)
	sched.Reveal()
	n.adapter.Handle(message)
}

// Send sends a message after the next report. The body needs a "type". A "term" appears in diagrams, and the
// receiver gets the bytes of "data" in Message.Data. "ringside_kind" states the kind, as plans name it.
func (n *Node) Send(to string, body Body) {
	sched.Release(&sched.Traffic)
	n.outbox = append(n.outbox, outgoing{to: to, body: body.with(nil)})
}

// Reply answers a request of a client or a peer. It does nothing if the body is nil.
func (n *Node) Reply(request Message, body Body) {
	if body != nil {
		n.Send(request.Src, body.with(Body{"in_reply_to": request.ID}))
	}
}

// ErrTimeout says that a call got no reply in time. The peer may still execute the request.
var ErrTimeout = errors.New("the call timed out")

// Call sends a request to a peer, and blocks until the peer replies. A reply of the type "error" becomes an error.
func (n *Node) Call(to string, body Body, timeout time.Duration) (Message, error) {
	id, replies := n.newCall()
	defer sched.Schedule(timeout, func() { sched.Offer(replies, Message{}) }).Stop()
	n.Send(to, body.with(Body{"msg_id": id}))

	reply := n.awaitReply(id, replies)
	sched.Acquire(&sched.Traffic)
	switch reply.Type {
	case "":
		return reply, ErrTimeout
	case "error":
		return reply, errors.New(reply.Text)
	}
	return reply, nil
}

func (n *Node) newCall() (int64, chan Message) {
	n.lastCall++
	n.calls[n.lastCall] = make(chan Message, 1)
	return n.lastCall, n.calls[n.lastCall]
}

func (n *Node) awaitReply(id int64, replies chan Message) Message {
	defer delete(n.calls, id)
	return <-sched.Receive(replies)
}

// run ends the process after a panic, as Go would. Ringside accepts that if the disk has failed.
func run() {
	sched.Run()
	ExitOn(sched.Failure)
}

// settle runs the goroutines, reports the state, and then sends their messages.
func (n *Node) settle() {
	run()
	n.flushStreams()
	count := len(n.outbox)
	state, isCurrent := n.readState()
	if !isCurrent && n.adapter != nil {
		return
	}

	// With two files, a library must store a snapshot before it can discard the entries that conflict with it.
	if n.working > 0 && n.Log.keepsConflictingTail() {
		return
	}

	applies.checkSnapshot(&n.Log, n.reported.index("commit"))
	applies.check(&n.Log)
	n.report(state)
	for _, message := range n.outbox[:count] {
		if message.isSegment && n.conn.term > 0 { // for diagrams, and for the holdups of the receiver
			message.body["term"] = n.conn.term
		}
		n.conn.Write(message.to, message.body)
	}
	n.outbox = n.outbox[count:]
}

func (n *Node) handleInOrder(message Message) {
	peer := message.Src
	if n.unhandled[peer] = append(n.unhandled[peer], message); len(n.unhandled[peer]) > 1 {
		return
	}
	n.group.Go(func() {
		for ; len(n.unhandled[peer]) > 0; n.unhandled[peer] = n.unhandled[peer][1:] {
			n.handle(n.unhandled[peer][0])
			sched.Release(&sched.Traffic) // the goroutine for the peer's next message continues this one
		}
	})
}

func contains(list []string, wanted string) bool {
	for _, word := range list {
		if word == wanted {
			return true
		}
	}
	return false
}

// A nodeDriver keeps the methods of Driver out of Node.
type nodeDriver struct{ *Node }

func (n nodeDriver) Advance(now time.Duration) {
	for sched.Advance(now) {
		n.settle()
	}
	if n.working > 0 { // a library may hold a lock for as long as the plan makes its disk take
		return
	}
	if text := sched.FindDeadlock(); text != "" { // it may also hold one until another fault ends
		sched.Warn("possible " + text)
	}
}

func (n nodeDriver) Receive(messages ...Message) {
	for _, message := range messages {
		n.deliver(message)
	}
	n.settle()
}

func (n nodeDriver) deliver(message Message) {
	switch {
	case message.TCP.From != 0 || message.TCP.To != 0:
		n.receiveSegment(message.Src, segment{header: message.TCP, kind: message.Type, data: message.Data, rpc: message.StatedKind})
	case message.InReplyTo != 0:
		sched.Offer(n.calls[message.InReplyTo], message)
	case message.Src == "ringside" && message.Type == "finish":
		sched.Offer(n.calls[message.WorkID], message)
	case message.Src == "ringside" && message.Type == "slow":
		ExitOn(json.Unmarshal(message.Work, &n.slowWork))
	case n.adapter == nil:
	case contains(n.Nodes, message.Src):
		n.handleInOrder(message)
	default:
		n.group.Go(func() { n.handle(message) })
	}
}

func (n nodeDriver) Stop() {
	ExitOn(errors.New(`an adapter cannot declare "reset", because the library's globals and open files would remain`))
}
