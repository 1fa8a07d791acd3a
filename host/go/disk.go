package ringside

// This file lets writes, syncs and deferred work take time (docs/node-disks.md). An operation takes effect at
// the end of its time, so a kill or a power cut in between loses it.

import (
	"time"

	"ringside/sched"
)

// Each start draws the longest time of a sync. Some races need a slow disk, and others need many writes.
var syncTimes = []time.Duration{time.Millisecond, 2 * time.Millisecond, 5 * time.Millisecond, 10 * time.Millisecond}

// Most plain writes only fill the page cache. One of so many waits for the disk.
const writesPerWait = 8

// performOnDisk implements sched.Disk.
func (n *Node) performOnDisk(isSync bool, operation func()) {
	defer n.beginWork()()

	switch {
	case n.adapter == nil: // faults begin when init_ok leaves
		operation()
		return
	case !n.conn.init.isVirtual():
		n.performInBackground(operation)
		return
	case isSync && contains(n.slowWork, "write"):
		n.Await("write")
	case isSync || sched.Rand.Intn(writesPerWait) == 0:
		sched.Sleep(time.Duration(sched.Rand.Int63n(int64(n.syncTime))))
	}

	Flush() // the node may be killed at the operation
	operation()
}

// beginWork counts the current goroutine in n.working, until it calls the result.
func (n *Node) beginWork() (end func()) {
	n.working++
	return func() { n.working-- }
}

// performInBackground uses a real goroutine, because in real time the system call itself is slow.
func (n *Node) performInBackground(operation func()) {
	id, done := n.newCall()
	go func() {
		operation()
		inbox <- Message{Members: Members{InReplyTo: id}}
	}()
	n.awaitReply(id, done)
}

// Await blocks the goroutine if the plan makes a kind of work slow: "apply" or "snapshot". Call it before the
// work, and declare "defers_applies" or "defers_snapshots". Files need no such call.
func (n *Node) Await(work string) {
	if contains(n.slowWork, work) {
		defer n.beginWork()()
		id, done := n.newCall()
		n.conn.Write("ringside", Body{"type": "begin", "work": work, "id": id})
		n.awaitReply(id, done)
	}
}
