package raft

// This file uses the constructs that Ringside rewrites, and panics if one of them changes its meaning.

import (
	"context"
	"fmt"
	"sync"
	clock "time"
)

func init() { fmt.Println("this line is not part of the node protocol") }

func expect(isTrue bool) {
	if !isTrue {
		panic("rewritten code behaves differently")
	}
}

func checkLanguage() {
	checkChannels()
	checkSelect()
	checkMaps()
	checkTimers()
	checkPolling()
	checkLogger()
}

type numbers chan int

func checkChannels() {
	var group sync.WaitGroup
	results, sum := make(numbers, 1), 0
	for i := 1; i <= 3; i++ {
		group.Add(1)
		go func(factor float64, values ...int) bool {
			defer group.Done()
			results <- int(factor) * values[0]
			return true
		}(2, i)
	}
	go func() { group.Wait(); go close(results) }()
	for result := range results {
		sum += result
	}
	_, isOpen := <-results
	expect(sum == 12 && !isOpen)
}

func checkSelect() int {
	outer, inner := make(chan chan error, 1), make(chan error)
	outer <- inner
	go func() { expect(<-inner == nil) }()
loop:
	for {
		select {
		case <-outer <- nil:
			break loop
		case <-numbers(nil):
			expect(false)
		}
	}
	select {
	case err, isOpen := (<-inner):
		panic(fmt.Sprint(err, isOpen))
	default:
		return 0
	}
}

func checkMaps() {
	partners, rounds := map[string]string{"a": "b", "b": "a"}, 0
	for _, partner := range partners {
		partner := partner
		delete(partners, partner)
		rounds++
	}
	for range partners {
		rounds++
	}
	expect(rounds == 2)
}

func checkTimers() {
	start, ticker := clock.Now(), clock.NewTicker(clock.Hour)
	defer ticker.Stop()
	expect(clock.AfterFunc(0, func() { expect(false) }).Stop())
	ticker.Reset(clock.Millisecond)
	<-ticker.C
	<-ticker.C

	parent, cancel := context.WithTimeout(context.Background(), 5*clock.Millisecond)
	defer cancel()
	child, cancelChild := context.WithCancel(parent)
	defer cancelChild()
	<-child.Done()
	expect(parent.Err() == context.DeadlineExceeded && clock.Since(start) > 7*clock.Millisecond)
	deadline, hasDeadline := child.Deadline()
	expect(child.Err() == context.DeadlineExceeded && hasDeadline && deadline.After(start))
}

func checkPolling() {
	var lock sync.RWMutex
	isDone := false
	go func() { lock.Lock(); isDone = true; lock.Unlock() }()
	for lock.RLock(); !isDone; lock.RLock() {
		lock.RUnlock()
	}
	lock.RUnlock()
}

var (
	loggerOnce sync.Once
	logLines   = make(chan string)
)

// The logger must outlive the peer that has started it.
func checkLogger() {
	loggerOnce.Do(func() {
		go func() {
			for range logLines {
			}
		}()
	})
	select {
	case logLines <- "started":
	case <-clock.After(clock.Millisecond):
		expect(false)
	}
}
