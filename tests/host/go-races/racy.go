package main

import (
	"bytes"
	"encoding/json"
	"sync"
	"sync/atomic"
	"time"
)

// Each program has one race. Its two lines end with the program's name and the kind of the access.
var racy = map[string]func(x *int){
	"onlySleep":     onlySleep,
	"otherLock":     otherLock,
	"readLock":      readLock,
	"twoSenders":    twoSenders,
	"roomInBuffer":  roomInBuffer,
	"laterSend":     laterSend,
	"unseenClose":   unseenClose,
	"afterDone":     afterDone,
	"halfAtomic":    halfAtomic,
	"lateAfterFunc": lateAfterFunc,
	"mapRange":      mapRange,
	"earlyClose":    earlyClose,
	"encoder":       encoder,
	"buffer":        buffer,
}

func onlySleep(x *int) {
	go func() { *x = 1 }() // onlySleep writes
	pause()
	use(*x) // onlySleep reads
}

func otherLock(x *int) {
	var a, b sync.Mutex
	go func() { a.Lock(); *x = 1; a.Unlock() }() // otherLock writes
	go func() { b.Lock(); *x = 2; b.Unlock() }() // otherLock writes
}

func readLock(x *int) {
	var m sync.RWMutex
	go func() { m.RLock(); *x = 1; m.RUnlock() }()           // readLock writes
	go func() { pause(); m.RLock(); use(*x); m.RUnlock() }() // readLock reads
}

func twoSenders(x *int) {
	c := make(chan bool, 2)
	go func() { *x = 1; c <- true }()           // twoSenders writes
	go func() { pause(); c <- true; use(*x) }() // twoSenders reads
}

func roomInBuffer(x *int) {
	c := make(chan bool, 2)
	c <- true
	go func() { *x = 1; <-c }()                 // roomInBuffer writes
	go func() { pause(); c <- true; use(*x) }() // roomInBuffer reads
}

func laterSend(x *int) {
	c := make(chan bool, 2)
	go func() { c <- true; *x = 1; c <- true }() // laterSend writes
	go func() { pause(); <-c; use(*x) }()        // laterSend reads
}

func unseenClose(x *int) {
	c := make(chan bool, 1)
	go func() { c <- true; *x = 1; close(c) }() // unseenClose writes
	go func() { pause(); <-c; use(*x) }()       // unseenClose reads
}

func afterDone(x *int) {
	var w sync.WaitGroup
	w.Add(1)
	go func() { w.Done(); *x = 1 }() // afterDone writes
	w.Wait()
	use(*x) // afterDone reads
}

func halfAtomic(*int) {
	var flag int32
	go func() { atomic.StoreInt32(&flag, 1) }() // halfAtomic writes
	pause()
	use(int(flag)) // halfAtomic reads
}

func lateAfterFunc(x *int) {
	time.AfterFunc(0, func() { use(*x) }) // lateAfterFunc reads
	*x = 1                                // lateAfterFunc writes
}

func mapRange(*int) {
	table := map[int]int{1: 1}
	go func() { table[2] = 2 }() // mapRange writes
	for range table {            // mapRange reads
	}
}

func earlyClose(*int) {
	c := make(chan bool, 1)
	go func() { pause(); close(c) }() // earlyClose closes
	c <- true                         // earlyClose sends
}

func encoder(*int) {
	list := []int{1}
	go func() { json.Marshal(list) }() // encoder reads
	list[0] = 2                        // encoder writes
}

func buffer(*int) {
	var b bytes.Buffer
	go func() { b.Reset() }()            // buffer writes
	go func() { use(len(b.String())) }() // buffer reads
}

//go:noinline
func use(int) {}
