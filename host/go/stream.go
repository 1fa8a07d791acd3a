package ringside

// This file carries the connections of package net over the links, which lose, repeat and reorder messages. Like
// TCP, it numbers segments and sends them again. Each message costs a turn, so acknowledgments travel with the data:
// a request and its reply are two messages. A separate acknowledgment is only sent if the other end asks for it.

import (
	"net"
	"strings"
	"syscall"
	"time"

	"ringside/sched"
)

const (
	segmentBytesMax = 256 << 10

	// A stream asks for an acknowledgment after these times.
	retryMin, retryMax = 200 * time.Millisecond, 800 * time.Millisecond
	keepAlive          = 2 * time.Second // if it lacks none; this finds a peer that has restarted

	silenceMax = 15 * time.Second // then the connection breaks
)

// The types of messages. Those of the first three are numbered.
const tcpOpen, tcpData, tcpEnd, tcpAck, tcpReset = "tcp_open", "tcp_data", "tcp_end", "tcp_ack", "tcp_reset"

// A header is the member "tcp" of a message.
type header struct {
	From int64 `json:"from"` // the ends have random IDs, so that no other connection accepts an old segment
	To   int64 `json:"to"`   // 0 until the dialer has an answer

	Number int `json:"number,omitempty"` // from 1
	Ack    int `json:"ack"`              // all segments up to this one have arrived

	// A question names the sender's last segment, and the answer repeats that number.
	Asks    int `json:"asks,omitempty"`
	Answers int `json:"answers,omitempty"`

	FromPort int `json:"from_port,omitempty"` // in the dialer's tcpOpen
	ToPort   int `json:"to_port,omitempty"`
}

type segment struct {
	header
	kind         string
	data         []byte
	rpc, summary string // see Node.KindOf and Node.SummaryOf

	isResent bool
}

// A stream is this node's end of a connection with another node. It is the sched.Wire of its conn.
type stream struct {
	node       *Node
	conn       *sched.TCPConn
	peer       string
	id, peerID int64

	numbered, sent int       // segments; those in between wait for the end of the turn
	unacked        []segment // including those that wait
	received       int
	early          map[int]segment // they have overtaken an earlier one
	request        string          // see Node.KindOf

	hasEnded, isClosed bool
	timer              *sched.Timer
	retry              time.Duration
	heard              time.Time
}

func (n *Node) provideNetwork() {
	n.streams = map[int64]*stream{}
	sched.Network.Hosts, sched.Network.Self = n.Nodes, n.Name
	sched.Network.Connect = func(peer string, port int, conn *sched.TCPConn) sched.Wire {
		s := n.newStream(peer)
		s.open(conn, header{FromPort: conn.LocalAddr().(*net.TCPAddr).Port, ToPort: port})
		return s
	}
}

func (n *Node) newStream(peer string) *stream {
	return &stream{node: n, peer: peer, id: 1 + sched.Rand.Int63n(1<<40), early: map[int]segment{},
		retry: retryMin, heard: sched.Now()}
}

func (s *stream) open(conn *sched.TCPConn, ports header) {
	s.conn, s.node.streams[s.id] = conn, s
	s.timer = sched.Schedule(retryMin, s.ask)
	s.add(segment{header: ports, kind: tcpOpen})
}

func (s *stream) remove(reason error) {
	s.conn.Break(reason)
	s.timer.Stop()
	s.unacked, s.sent, s.hasEnded = nil, s.numbered, true
	delete(s.node.streams, s.id)
}

// ---- Sending ----

func (s *stream) add(next segment) {
	if s.sent == s.numbered {
		s.node.written = append(s.node.written, s)
	}
	if len(s.unacked) == 0 {
		s.timer.Reset(s.retry)
	}

	s.numbered++
	next.Number = s.numbered
	s.unacked = append(s.unacked, next)
}

// Carry joins the writes of one turn.
func (s *stream) Carry(data []byte) {
	for len(data) > 0 {
		if last := len(s.unacked) - 1; s.sent == s.numbered || !s.unacked[last].hasRoom() {
			s.add(segment{kind: tcpData})
		}

		last := &s.unacked[len(s.unacked)-1]
		count := segmentBytesMax - len(last.data)
		if count > len(data) {
			count = len(data)
		}
		last.data, data = append(last.data, data[:count]...), data[count:]
	}
}

func (s segment) hasRoom() bool { return s.kind == tcpData && len(s.data) < segmentBytesMax }

func (s *stream) End(isClosed bool) {
	if !s.hasEnded {
		s.hasEnded = true
		s.add(segment{header: header{Asks: s.numbered + 1}, kind: tcpEnd})
	}

	s.isClosed = isClosed
	if isAbandonedDial := s.peerID == 0; isClosed && (isAbandonedDial || len(s.unacked) == 0) {
		s.remove(net.ErrClosed)
	}
}

// flushStreams sends what the goroutines have written in this turn.
func (n *Node) flushStreams() {
	for _, s := range n.written {
		written := s.unacked[len(s.unacked)-(s.numbered-s.sent):]
		s.stateKind(written)
		for _, next := range written {
			s.send(next)
		}
		s.sent = s.numbered
	}
	n.written = n.written[:0]
}

// stateKind gives all data of one turn the kind of its first bytes, because a large message has several segments.
func (s *stream) stateKind(written []segment) {
	rpc, isKnown := "", false
	for i := range written {
		if written[i].kind != tcpData || s.node.KindOf == nil {
			continue
		}
		if !isKnown {
			rpc, isKnown = s.node.KindOf(written[i].data, s.request), true
			if rpc != "" && s.node.SummaryOf != nil {
				written[i].summary = s.node.SummaryOf(written[i].data, rpc)
			}
		}
		written[i].rpc = rpc
	}
}

func (s *stream) send(next segment) {
	next.From, next.To, next.Ack = s.id, s.peerID, s.received
	s.node.sendSegment(s.peer, next)
}

func (n *Node) sendSegment(peer string, next segment) {
	body := Body{"type": next.kind, "tcp": next.header}
	if next.data != nil {
		body["data"] = next.data
	}
	if next.rpc != "" {
		body["ringside_kind"] = next.rpc
	}
	if next.summary != "" {
		body["ringside_summary"] = next.summary
	}
	if next.isResent {
		body["ringside_resent"] = true
	}
	n.outbox = append(n.outbox, outgoing{peer, body, true})
}

// ask repeats only the oldest segment, because usually just its acknowledgment is missing.
func (s *stream) ask() {
	if sched.Since(s.heard) > silenceMax {
		s.remove(syscall.ETIMEDOUT)
		return
	}

	question := segment{kind: tcpAck}
	if len(s.unacked) > 0 && s.unacked[0].Number <= s.sent {
		question = s.unacked[0]
		question.isResent = true
	}
	question.Asks = s.sent
	s.send(question)

	if s.retry < retryMax {
		s.retry *= 2
	}
	s.timer.Reset(s.retry)
}

// ---- Receiving ----

func (n *Node) receiveSegment(peer string, got segment) {
	s := n.streams[got.To]
	if got.To == 0 && got.kind == tcpOpen {
		s = n.accept(peer, got.header)
	}

	switch isKnown := s != nil && (s.peerID == got.From || s.peerID == 0); {
	case isKnown && got.kind == tcpReset && s.peerID == 0:
		s.remove(syscall.ECONNREFUSED)
	case isKnown && got.kind == tcpReset:
		s.remove(syscall.ECONNRESET)
	case isKnown:
		s.peerID, s.heard = got.From, sched.Now()
		s.takeData(got)
		s.takeAck(got.header)
	case got.kind != tcpReset:
		n.sendSegment(peer, segment{header: header{From: got.To, To: got.From}, kind: tcpReset})
	}
}

// accept returns the same stream for a repeated request, and nil if the port has no listener.
func (n *Node) accept(peer string, request header) *stream {
	for _, s := range n.streams {
		if s.peerID == request.From {
			return s
		}
	}

	s := n.newStream(peer)
	conn := sched.Admit(peer, request.FromPort, request.ToPort, s)
	if conn == nil {
		return nil
	}
	s.open(conn, header{})
	return s
}

func (s *stream) takeData(got segment) {
	if got.Number > s.received {
		s.early[got.Number] = got
	}
	for next := s.early[s.received+1]; next.Number != 0; next = s.early[s.received+1] {
		s.received++
		delete(s.early, s.received)
		if isRequest := next.rpc != "" && !strings.Contains(next.rpc, "-"); isRequest {
			s.request = next.rpc
		}
		if s.conn.Carry(next.data); next.kind == tcpEnd {
			s.conn.End(false)
		}
	}

	if got.Asks != 0 {
		s.send(segment{header: header{Answers: got.Asks}, kind: tcpAck})
	}
}

func (s *stream) takeAck(got header) {
	hasProgress := len(s.unacked) == 0
	for ; len(s.unacked) > 0 && s.unacked[0].Number <= got.Ack; hasProgress = true {
		s.unacked[0], s.unacked = segment{}, s.unacked[1:]
	}
	for _, lost := range s.unacked {
		if lost.Number <= got.Answers {
			lost.Asks = 0 // an answer must not cause the next one
			lost.isResent = true
			s.send(lost)
		}
	}

	s.retry = retryMin
	switch {
	case len(s.unacked) == 0 && s.isClosed:
		s.remove(net.ErrClosed)
	case len(s.unacked) == 0:
		s.timer.Reset(keepAlive)
	case hasProgress:
		s.timer.Reset(s.retry)
	}
}
