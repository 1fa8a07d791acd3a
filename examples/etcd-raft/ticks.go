package main

// Most ticks only increase the library's counters. The node asks Ringside for none of these, and makes
// up for them before its next input.

import (
	"log"
	"reflect"

	"go.etcd.io/etcd/raft"
)

// timers refers to the library's private counters of ticks.
type timers struct{ sinceHeartbeat, sinceReset, electionTimeout reflect.Value }

func timersOf(n *raft.RawNode) timers {
	r := privateField(reflect.ValueOf(n), "raft")
	return timers{privateField(r, "heartbeatElapsed"), privateField(r, "electionElapsed"),
		privateField(r, "randomizedElectionTimeout")}
}

func privateField(pointer reflect.Value, name string) reflect.Value {
	field := pointer.Elem().FieldByName(name)
	if !field.IsValid() {
		log.Fatalf("the adapter needs the field %s of %v, which this version of the library lacks", name, pointer.Type().Elem())
	}
	return field
}

// wakeMs returns the time of the first tick at which a timer expires.
func (n *node) wakeMs() uint64 {
	t := &n.timers
	ticks := t.electionTimeout.Int() - t.sinceReset.Int()
	if n.isLeader() {
		ticks = n.electionTicks - t.sinceReset.Int() // until it checks its quorum
		if untilHeartbeat := n.heartbeatTicks - t.sinceHeartbeat.Int(); untilHeartbeat < ticks {
			ticks = untilHeartbeat
		}
	}

	hasWork := len(n.changes) > 0 || !n.isBusy && n.HasReady() // a deadline, or the log after a restart
	if ticks < 1 || hasWork {
		return n.nextTickMs
	}
	return n.nextTickMs + uint64(ticks-1)*n.tickMs
}

// catchUp performs the ticks that have no effect. After a pause, only one further tick is due.
func (n *node) catchUp() {
	for n.nextTickMs <= n.nowMs && n.nextTickMs < n.wakeMs() {
		n.tick(n.nextTickMs)
	}
	if n.nextTickMs < n.nowMs {
		n.nextTickMs = n.nowMs
	}
}

func (n *node) tick(atMs uint64) {
	n.nextTickMs = atMs + n.tickMs
	if n.isLeader() || n.mayCampaign() {
		n.Tick()
	} else {
		n.TickQuiesced()
	}
}
