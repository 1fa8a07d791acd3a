package sched

// This file finds deadlocks. One of them usually stops many goroutines: a service forgets an Unlock, so it stops
// reading applyCh, so Raft waits there with its own lock. Only the first of these is a mistake.

import (
	"fmt"
	"time"
)

// DeadlockTime is how long the holder of a wanted lock may be blocked. It may be waiting for the
// results of RPCs, so they must fail sooner.
const DeadlockTime = 4 * time.Second

var lockWaiters int

// A deadlock is a list of goroutines, each of which waits for a lock. If there are several, the next one holds that
// lock, and the first holds the lock that the last one wants.
type deadlock []*goroutine

// findRoot follows the holders from a goroutine that waits for a lock. It returns the last goroutine that also waits
// for one, or a cycle. The result is nil if the goroutine may still get its lock.
func (g *goroutine) findRoot() deadlock {
	var chain deadlock
	for positions := map[*goroutine]int{}; g.waitsFor == forLock; g = g.wanted.holder {
		if start, isSeen := positions[g]; isSeen {
			return chain[start:].ifStuck(g)
		}
		if g.group.loadGlobals(); g.wanted.holder == nil { // g was killed, and the lock is free
			return nil
		}
		positions[g], chain = len(chain), append(chain, g)
	}
	return chain[len(chain)-1:].ifStuck(g)
}

func (d deadlock) ifStuck(holder *goroutine) deadlock {
	if holder.waitsFor == forTime || now-holder.since < DeadlockTime {
		return nil
	}
	return d
}

// holder returns the goroutine that has the first wanted lock.
func (d deadlock) holder() *goroutine {
	d[0].group.loadGlobals() // the lock may be a global variable
	return d[0].wanted.holder
}

// isFinal returns true if no other goroutine can have caused the deadlock. Otherwise, the holder waits for something
// like a channel, whose other end may be stuck itself.
func (d deadlock) isFinal() bool {
	return d.holder().waitsFor == hasExited || d.holder().waitsFor == forLock
}

// precedes returns true if d is more likely than the other deadlock to be the cause of a hang.
func (d deadlock) precedes(other deadlock) bool {
	if d[0].isRetired() != other[0].isRetired() {
		return other[0].isRetired()
	}
	if d.isFinal() != other.isFinal() {
		return d.isFinal()
	}
	return d.holder().since < other.holder().since
}

func (d deadlock) String() string {
	holder := d.holder()
	text := "deadlock"
	if d[0].isRetired() {
		text += " in a killed server"
	}

	text += fmt.Sprintf(": the goroutine that locked at %v ", d[0].wanted.site)
	switch {
	case holder.waitsFor == hasExited:
		return text + fmt.Sprintf("%s; %v waits for it", hasExited, d[0].site)
	case holder.waitsFor != forLock:
		return text + fmt.Sprintf("%s at %v; %v waits for it", holder.waitsFor, holder.site, d[0].site)
	case len(d) == 1:
		return text + fmt.Sprintf("waits for the same lock at %v", holder.site)
	}

	for _, waiter := range d[1:] {
		text += fmt.Sprintf("waits at %v for the one that locked at %v, which ", waiter.site, waiter.wanted.site)
	}
	return text + fmt.Sprintf("waits at %v for the first", d[0].site)
}

// CheckDeadlock fails if a goroutine waits for a lock that will never be released. Call it after Run.
func CheckDeadlock() {
	if text := FindDeadlock(); text != "" {
		Fail("%s", text)
	}
}

// FindDeadlock describes the root of such a deadlock, or returns "".
func FindDeadlock() string {
	if lockWaiters == 0 || Failure != nil {
		return ""
	}

	var first deadlock
	for _, g := range allGoroutines() {
		if g.waitsFor != forLock {
			continue
		}
		if d := g.findRoot(); d != nil && (first == nil || d.precedes(first)) {
			first = d
		}
	}

	if first == nil {
		return ""
	}
	return first.String()
}
