package course

// This file decides when a Call fails. In the course's network, a call fails at once if a message is lost,
// but only after seconds if the peer is dead. A node cannot tell these cases apart. So a call fails early if
// the peer has recently answered quickly, and Raft is sending it nothing else. Otherwise the call waits,
// which lets late replies arrive, and exposes code that waits for a dead peer.

import (
	"time"

	"ringside/sched"
)

const (
	lossTimeout = 100 * time.Millisecond
	deadTimeout = sched.DeadlockTime * 3 / 4
	lossesMax   = 4 // in a row, after which the peer counts as dead
)

type link struct {
	pending int
	losses  int
	isSlow  bool // the last reply took longer than lossTimeout
}

type call struct {
	link  *link
	sent  time.Time
	reply chan []byte
}

func (n *node) call(to int, request rpc) []byte {
	n.lastCall++
	id, link := n.lastCall, &n.links[to]
	c := call{link, sched.Now(), make(chan []byte, 1)}
	n.calls[id] = c
	n.send(nodeName(to), n.peer.withApplied(request.requestBody(id)))

	loss := sched.Schedule(lossTimeout, func() {
		if request.kind != voteRPC && link.pending == 1 && !link.isSlow && link.losses < lossesMax {
			link.losses++
			sched.Offer(c.reply, nil)
		}
	})
	dead := sched.Schedule(deadTimeout, func() {
		delete(n.calls, id)
		sched.Offer(c.reply, nil)
	})

	if request.kind != voteRPC {
		link.pending++
		defer func() { link.pending-- }()
	}
	reply := <-sched.Receive(c.reply)
	if reply != nil {
		loss.Stop()
		dead.Stop()
	}
	return reply
}

func (n *node) finishCall(id int64, reply []byte) {
	if c, found := n.calls[id]; found {
		delete(n.calls, id)
		c.link.losses, c.link.isSlow = 0, sched.Since(c.sent) > lossTimeout
		sched.Offer(c.reply, reply)
	}
}
