package sched

// This file says where the goroutines of the code under test wait, which explains a test that hangs. It knows nothing
// about Raft. A hundred goroutines often wait at the same line, so it groups them.

import (
	"fmt"
	"sort"
	"strings"
	"time"
)

// A Wait is a group of goroutines that are blocked for the same reason, with the same stack in the code under test.
type Wait struct {
	IsCall      bool // the harness has called the code under test, as for an RPC, and the call has not returned
	IsStuckSend bool // they have long waited in a send statement. A long wait to receive, or in a select, is normal
	IsRetired   bool // they belong to a killed server

	count   int
	stack   []frame // only the code under test, the innermost frame first
	object  string  // what they wait for, such as "for a lock"
	longest time.Duration
}

var objects = map[reason]string{forLock: "for a lock", forChannel: "for a channel", forCondition: "for a condition",
	forGroup: "for a WaitGroup", forNetwork: "for the network", forTime: "for a sleep to end"}

// requestedStack is not nil while the root asks a goroutine for its stack.
var requestedStack *[]uintptr

// stack lets a blocked goroutine read its own stack, because Go's profiles do not say whose stack is whose.
func (g *goroutine) stack() (stack []uintptr) {
	requestedStack = &stack
	g.run()
	requestedStack = nil
	return stack
}

// answerStackRequests returns when the current goroutine has been resumed for another reason.
func answerStackRequests() {
	for requestedStack != nil {
		*requestedStack = wholeStack()
		root.run()
	}
}

// wait describes a blocked goroutine. The stack of the result is empty if it is not in the code under test.
func (g *goroutine) wait() Wait {
	w := Wait{IsRetired: g.isRetired(), count: 1, object: objects[g.waitsFor], longest: now - g.since}
	if g.isSending {
		w.object, w.IsStuckSend = "to send on a channel", w.longest >= DeadlockTime
	}

	for _, pc := range g.stack() {
		switch f := frameAt(pc); {
		case f.isUnderTest:
			w.stack = append(w.stack, f)
		case f.line != "" && w.stack != nil:
			w.IsCall = true
			return w
		case strings.HasSuffix(f.function, "labrpc.(*ClientEnd).Call"):
			w.object, w.IsStuckSend = "for the reply to an RPC", false
		}
	}
	return w
}

// Waits returns the groups, the most relevant first. Call it after Run.
func Waits() (waits []Wait) {
	positions := map[string]int{}
	for _, g := range allGoroutines() {
		if !g.isBlocked {
			continue
		}
		w := g.wait()
		key := fmt.Sprint(w.stack, w.object, w.IsCall, w.IsStuckSend, w.IsRetired)

		if i, isKnown := positions[key]; isKnown {
			if waits[i].count++; w.longest > waits[i].longest {
				waits[i].longest = w.longest
			}
		} else if w.stack != nil {
			positions[key], waits = len(waits), append(waits, w)
		}
	}

	sort.SliceStable(waits, func(i, j int) bool { return waits[i].precedes(waits[j]) })
	return waits
}

func (w Wait) precedes(other Wait) bool {
	switch {
	case w.IsRetired != other.IsRetired:
		return other.IsRetired
	case w.IsCall != other.IsCall:
		return w.IsCall
	}
	return w.count > other.count
}

// String returns a sentence such as "100 calls wait in Submit (rsm.go:162), for a channel".
func (w Wait) String() string {
	subject, verb := "goroutine", "waits"
	if w.IsCall {
		subject = "call"
	}
	if w.count > 1 {
		subject, verb = subject+"s", "wait"
	}
	if w.IsRetired {
		subject += " in a killed server"
	}

	text := fmt.Sprintf("%d %s %s in %v", w.count, subject, verb, w.stack[0])
	if len(w.stack) > 1 {
		text += fmt.Sprintf(", called by %v", w.stack[len(w.stack)-1])
	}
	if text += ", " + w.object; w.longest >= DeadlockTime {
		text += fmt.Sprintf(" (up to %d s so far)", w.longest/time.Second)
	}
	return text
}

// Stack returns a line for each frame.
func (w Wait) Stack() (lines []string) {
	for _, f := range w.stack {
		lines = append(lines, f.String())
	}
	return lines
}
