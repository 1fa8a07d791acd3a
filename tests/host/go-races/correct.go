package main

import (
	"context"
	secure "crypto/rand"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net"
	"reflect"
	"sync"
	"sync/atomic"
	"time"
)

// In each program, several goroutines write to a variable, and only one kind of synchronization orders them.
var correct = []func(x *int){
	goStatement, goWithArguments, unbufferedChannel, bufferedChannel, channelAsLock, closedChannel, closeAfterSend, lengthDuringClose,
	selectStatement, reflectedSelect, mutex, tryLock, readWriteMutex, condition, waitGroup, once, pool, syncMap, atomics, atomicInCallbacks,
	timer, ticker, afterFunc, canceledContext, pipe, socket, sharedLibraries, fullBuffer, queuedValues, reflectedClose,
}

// handOver runs both orders: the goroutine that waits may come first or last.
func handOver(x *int, prepare func() (signal, wait func())) {
	for _, delay := range []time.Duration{0, 2 * time.Millisecond} {
		signal, wait := prepare()
		go func() { pause(); *x++; signal() }()
		time.Sleep(delay)
		wait()
		*x++
	}
}

func goStatement(x *int) {
	*x++
	go func() { *x++ }()
}

func goWithArguments(x *int) {
	*x++
	go func(y *int) { *y++ }(x)
}

func unbufferedChannel(x *int) {
	c := make(chan bool)
	send, receive := func() { c <- true }, func() { <-c }
	handOver(x, func() (signal, wait func()) { return send, receive })
	handOver(x, func() (signal, wait func()) { return receive, send })
}

func bufferedChannel(x *int) {
	c := make(chan bool, 1)
	handOver(x, func() (signal, wait func()) { return func() { c <- true }, func() { <-c } })
}

func channelAsLock(x *int) {
	c := make(chan bool, 1)
	compete(x, func() { c <- true }, func() { <-c })
}

func fullBuffer(x *int) {
	handOver(x, func() (signal, wait func()) {
		c := make(chan bool, 2)
		c <- true
		c <- true
		return func() { <-c }, func() { c <- true }
	})
}

func queuedValues(*int) {
	values, c := make([]int, 10), make(chan *int, 3)
	for i := range values {
		go func(value *int) { *value++; c <- value }(&values[i])
	}
	for range values {
		*<-c++
	}
}

func reflectedClose(x *int) {
	handOver(x, func() (signal, wait func()) {
		c := make(chan bool, 1)
		cases := []reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(c)}}
		return func() { close(c) }, func() { reflect.Select(cases) }
	})
}

func closedChannel(x *int) {
	handOver(x, func() (signal, wait func()) {
		c := make(chan bool)
		return func() { close(c) }, func() {
			for range c {
			}
		}
	})
}

func closeAfterSend(*int) {
	for size := 0; size < 2; size++ {
		c := make(chan bool, size)
		go func() { c <- true }()
		<-c
		close(c)
	}
}

func lengthDuringClose(x *int) {
	c := make(chan bool, 1)
	go func() { close(c) }()
	*x = len(c) + cap(c)
	pause()
}

func selectStatement(x *int) {
	c := make(chan bool)
	either := func() {
		select {
		case <-c:
		case c <- true:
		case <-time.After(time.Hour):
		}
	}
	handOver(x, func() (signal, wait func()) { return either, either })
}

func reflectedSelect(x *int) {
	c := make(chan bool)
	cases := []reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(c)}}
	handOver(x, func() (signal, wait func()) { return func() { c <- true }, func() { reflect.Select(cases) } })
}

func compete(x *int, lock, unlock func()) {
	for i := 0; i < 3; i++ {
		go func() { lock(); *x++; pause(); unlock() }()
	}
}

func poll(isReady func() bool) func() {
	return func() {
		for !isReady() {
			pause()
		}
	}
}

func mutex(x *int) {
	var m sync.Mutex
	compete(x, m.Lock, m.Unlock)
}

func tryLock(x *int) {
	var m sync.Mutex
	compete(x, poll(m.TryLock), m.Unlock)
}

func readWriteMutex(x *int) {
	var m sync.RWMutex
	for _, lock := range []func(){m.RLock, poll(m.TryRLock), m.RLocker().Lock} {
		go func(lock func()) { lock(); rand.Intn(*x + 1); pause(); m.RUnlock() }(lock)
		compete(x, m.Lock, m.Unlock)
		time.Sleep(2 * time.Millisecond)
	}
}

// The goroutine that signals does not take the lock.
func condition(x *int) {
	c := sync.NewCond(new(sync.Mutex))
	for _, signal := range []func(){c.Signal, c.Broadcast} {
		c.L.Lock()
		go func(signal func()) { pause(); *x++; signal() }(signal)
		c.Wait()
		*x++
		c.L.Unlock()
	}
}

func waitGroup(x *int) {
	handOver(x, func() (signal, wait func()) {
		var w sync.WaitGroup
		w.Add(1)
		return w.Done, w.Wait
	})
}

func once(x *int) {
	var o sync.Once
	for i := 0; i < 3; i++ {
		go func() { o.Do(func() { *x++ }); rand.Intn(*x) }()
	}
}

func pool(x *int) {
	var p sync.Pool
	handOver(x, func() (signal, wait func()) { return func() { p.Put(x) }, poll(func() bool { return p.Get() != nil }) })
}

func syncMap(x *int) {
	var m sync.Map
	isStored := func() bool { _, found := m.Load(1); return found }
	isEmpty := func() bool {
		count := 0
		m.Range(func(_, _ any) bool { count++; return true })
		return count == 0
	}
	handOver(x, func() (signal, wait func()) { m.Delete(1); return func() { m.Store(1, 1) }, poll(isStored) })
	handOver(x, func() (signal, wait func()) { m.Store(1, 1); return func() { m.Delete(1) }, poll(isEmpty) })
}

func atomics(x *int) {
	var flag int32
	compete(x, poll(func() bool { return atomic.CompareAndSwapInt32(&flag, 0, 1) }), func() { atomic.StoreInt32(&flag, 0) })
}

// The scheduler calls these functions, and must let the detector see them.
func atomicInCallbacks(x *int) {
	for _, call := range []func(func()){
		func(f func()) { new(sync.Once).Do(f) },
		func(f func()) { (&sync.Pool{New: func() any { f(); return nil }}).Get() },
		func(f func()) { time.AfterFunc(0, f) },
		func(f func()) { io.Writer(writer(f)).Write(nil) },
	} {
		handOver(x, func() (signal, wait func()) {
			var flag atomic.Bool
			return func() { call(func() { flag.Store(true) }) }, poll(flag.Load)
		})
	}
}

type writer func()

func (w writer) Write([]byte) (int, error) { w(); return 0, nil }

func timer(x *int) {
	handOver(x, func() (signal, wait func()) {
		t := time.NewTimer(time.Hour)
		return func() { t.Reset(0) }, func() { <-t.C }
	})
}

func ticker(x *int) {
	handOver(x, func() (signal, wait func()) {
		t := time.NewTicker(time.Hour)
		return func() { t.Reset(time.Millisecond) }, func() { <-t.C; t.Stop() }
	})
}

func afterFunc(x *int) {
	t := time.AfterFunc(time.Hour, func() { *x++ })
	*x++
	t.Reset(0)
}

func canceledContext(x *int) {
	handOver(x, func() (signal, wait func()) {
		parent, cancel := context.WithCancel(context.Background())
		child, _ := context.WithTimeout(parent, time.Hour)
		return cancel, func() { <-child.Done() }
	})
	handOver(x, func() (signal, wait func()) {
		ctx, cancel := context.WithCancel(context.Background())
		return cancel, poll(func() bool { return ctx.Err() != nil })
	})
}

func pipe(x *int) {
	r, w := io.Pipe()
	write, read := func() { w.Write([]byte{1}) }, func() { r.Read([]byte{0}) }
	handOver(x, func() (signal, wait func()) { return write, read })
	handOver(x, func() (signal, wait func()) { return read, write })
}

func socket(x *int) {
	listener, _ := net.Listen("tcp", "localhost:7000")
	client, _ := net.Dial("tcp", "localhost:7000")
	server, _ := listener.Accept()
	handOver(x, func() (signal, wait func()) {
		return func() { client.Write([]byte{1}) }, func() { server.Read([]byte{0}) }
	})
}

// These parts of the standard library are safe for concurrent use, also as Ringside replaces them.
func sharedLibraries(*int) {
	logger, table := log.New(writer(func() {}), "", log.LstdFlags), map[int]int{1: 1, 2: 2}
	for i := 0; i < 3; i++ {
		go func() {
			secure.Read(make([]byte, 3))
			for key := range table {
				logger.Print(fmt.Sprint(key, rand.Int(), time.Now()))
			}
		}()
	}
}
