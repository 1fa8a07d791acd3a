package sched

// This file tells the race detector how a channel orders goroutines. Go's memory model has three rules:
//
//   - A send precedes the receive of its value.
//   - With a capacity of C, the kth receive precedes the end of send k+C.
//   - Close precedes a receive that finds the channel closed.
//
// One address for each end of a channel would order more, and hide races. So each operation releases its own.

import "reflect"

// A mark is only used for its address. Go would pack smaller objects together, and the detector would not see them freed.
type mark [16]byte

// An order is the part of an operation that only the detector needs.
type order struct {
	buffer       reflect.Value // the channel
	own, follows *mark         // follows may be nil
	seesClose    bool
}

func newOrder(channel any) order {
	if !hasDetector {
		return order{}
	}
	return order{buffer: reflect.ValueOf(channel), own: new(mark)}
}

func timerOf(channel uintptr) uintptr  { return channel }
func closerOf(channel uintptr) uintptr { return channel + 1 }

type channelEnd struct {
	channel uintptr
	isSend  bool
}

// The marks of the latest operations, oldest first. They are counted from the end, so a channel is also ordered
// correctly if it has the address of a freed one.
var recentMarks = map[channelEnd][]*mark{}

// orderByBuffer is called when the operation has happened on the Go channel.
func (op *operation) orderByBuffer() {
	if !hasDetector || op.seesClose {
		return
	}

	later := op.buffer.Len() // how many operations of the other end are newer than the one that this one follows
	if op.isSend {
		later = op.buffer.Cap() - op.buffer.Len()
	}
	if others := recentMarks[channelEnd{op.channel, !op.isSend}]; later < len(others) {
		op.follows = others[len(others)-1-later]
	}

	end := channelEnd{op.channel, op.isSend}
	if recentMarks[end] = append(recentMarks[end], op.own); len(recentMarks[end]) > op.buffer.Cap() {
		recentMarks[end] = recentMarks[end][1:]
	}
}

// acquire is called in the operation's own goroutine.
func (op *operation) acquire() {
	acquireAt(timerOf(op.channel))
	if op.seesClose {
		acquireAt(closerOf(op.channel))
	} else if op.follows != nil {
		Acquire(op.follows)
	}
}
