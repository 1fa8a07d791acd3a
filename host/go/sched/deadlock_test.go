package sched

import (
	"testing"
	"time"
)

const someLine = `deadlock_test.go:\d+( \(from [^)]*\))?`

// later starts a goroutine after some milliseconds.
func later(delay time.Duration, f func()) { AfterFunc(delay*time.Millisecond, f) }

// withBystander adds the oldest waiter. The holder of its lock waits for a channel, from an earlier time than p does.
func (p program) withBystander() program {
	return func(output *string) {
		var m Mutex
		later(1, func() { m.Lock(); Send(make(chan int))(1) })
		later(2, m.Lock)
		later(3, func() { p(output) })
	}
}

func TestForgottenUnlockIsTheRoot(t *testing.T) {
	program(func(*string) {
		var m Mutex
		later(1, func() { m.Lock() })
		later(2, func() { m.Lock() })
	}).withBystander().expect(t, `deadlock: the goroutine that locked at `+someLine+` has returned without Unlock; .*`)
}

func TestCycleIsTheRoot(t *testing.T) {
	program(func(*string) {
		var a, b, outside Mutex
		later(1, func() { outside.Lock(); Sleep(time.Second); a.Lock() })
		later(2, func() { outside.Lock() })
		later(3, func() { a.Lock(); Sleep(time.Millisecond * 5); b.Lock() })
		later(4, func() { b.Lock(); a.Lock() })
	}).withBystander().expect(t, `deadlock: the goroutine that locked at `+someLine+` waits at `+someLine+
		` for the one that locked at `+someLine+`, which waits at `+someLine+` for the first`)
}

func TestSecondLockIsTheRoot(t *testing.T) {
	program(func(*string) {
		var m Mutex
		m.Lock()
		m.Lock()
	}).withBystander().expect(t, `deadlock: the goroutine that locked at `+someLine+` waits for the same lock at `+someLine)
}

func TestHolderThatBlockedFirstIsTheRoot(t *testing.T) {
	program(func(*string) {
		var second, first Mutex
		var never WaitGroup
		never.Add(1)
		later(1, func() { second.Lock(); Sleep(time.Second); Send(make(chan int))(1) })
		later(2, func() { second.Lock() })
		later(3, func() { first.Lock(); never.Wait() })
		later(4, func() { first.Lock() })
	}).expect(t, `deadlock: the goroutine that locked at `+someLine+` waits for a WaitGroup at .*`)
}

func TestAnotherGoroutineMayUnlock(t *testing.T) {
	program(func(output *string) {
		var m Mutex
		later(1, func() { m.Lock() })
		later(2, func() { m.Lock(); *output = "locked" })
		later(9000, m.Unlock)
	}).expect(t, `locked`)
}
