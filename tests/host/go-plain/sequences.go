package main

// This file generates sequences of operations. Each operation has its own goroutine, and starts when the earlier ones
// have finished or are blocked. The output says which of them finish at each step, and how.

import (
	"fmt"
	"reflect"
	"sort"
	"sync"
)

type operation struct {
	name string
	run  func(step int) any
}

const sequenceCount, stepCount = 300, 7

var dice uint32 = 1

func draw(limit int) int {
	dice = dice*1664525 + 1013904223
	return int(dice>>16) % limit
}

// addSequences takes a function that makes new objects, and returns their operations. The first one is repeated at the end.
func addSequences(name string, prepare func() []operation) {
	for n := 0; n < sequenceCount; n++ {
		add(fmt.Sprint(name, " ", n), func() {
			operations := prepare()
			finished := make(chan string, stepCount+1)
			for step, running := 0, 0; step < stepCount || running > 0; step++ {
				next := operations[0]
				if step < stepCount {
					next = operations[draw(len(operations))]
				}
				say(next.name)
				go perform(next, step, finished)
				running += 1 - collect(finished)
			}
		})
	}
}

func perform(op operation, step int, finished chan string) {
	var result any
	failure := attempt(func() { result = op.run(step) })
	finished <- fmt.Sprint(op.name, ":", result, failure)
}

func collect(finished chan string) int {
	var results []string
	for settle(); len(finished) > 0; {
		results = append(results, <-finished)
	}
	sort.Strings(results)
	say(results)
	return len(results)
}

func init() {
	addSequences("channel", channelOperations)
	addSequences("lock", lockOperations)
	addSequences("condition", conditionOperations)
}

// No select has two ready cases, because nothing waits to send on `other`.
func channelOperations() []operation {
	channel, other := make(chan int, draw(3)), make(chan int)
	send := func(step int) any { channel <- step; return step }
	receive := func(step int) any { value, ok := <-channel; return []any{step, value, ok} }
	return []operation{
		{"close", func(int) any { close(channel); return nil }},
		{"send", send}, {"send", send}, {"receive", receive}, {"receive", receive},
		{"len", func(int) any { return len(channel) }},
		{"range", func(int) any {
			var values []int
			for value := range channel {
				values = append(values, value)
			}
			return values
		}},
		{"send or other", func(step int) any {
			select {
			case channel <- step:
				return step
			case value := <-other:
				return -value
			}
		}},
		{"receive or other", func(step int) any {
			select {
			case value, ok := <-channel:
				return []any{step, value, ok}
			case <-other:
				return step
			}
		}},
		{"offer", func(step int) any { return offer(channel, step) }},
		{"offer other", func(step int) any { return offer(other, step) }},
		{"poll", func(int) any {
			select {
			case value, ok := <-channel:
				return []any{value, ok}
			default:
				return nil
			}
		}},
		{"reflect send", func(step int) any { return selectOne(reflect.SelectSend, channel, step) }},
		{"reflect receive", func(int) any { return selectOne(reflect.SelectRecv, channel, nil) }},
	}
}

func offer(channel chan<- int, value int) bool {
	select {
	case channel <- value:
		return true
	default:
		return false
	}
}

func selectOne(direction reflect.SelectDir, channel, value any) string {
	only := reflect.SelectCase{Dir: direction, Chan: reflect.ValueOf(channel), Send: reflect.ValueOf(value)}
	return fmt.Sprint(reflect.Select([]reflect.SelectCase{only}))
}

// Another goroutine releases the lock, which Go allows.
func lockOperations() []operation {
	var lock sync.RWMutex
	releases := make(chan func(), stepCount)
	hold := func(isTaken bool, release func()) any {
		if isTaken {
			releases <- release
		}
		return isTaken
	}

	release := operation{"release", func(int) any {
		if len(releases) > 0 {
			(<-releases)()
		}
		return nil
	}}
	return []operation{
		release, release,
		{"lock", func(int) any { lock.Lock(); return hold(true, lock.Unlock) }},
		{"rlock", func(int) any { lock.RLock(); return hold(true, lock.RUnlock) }},
		{"rlocker", func(int) any { lock.RLocker().Lock(); return hold(true, lock.RLocker().Unlock) }},
		{"try", func(int) any { return hold(lock.TryLock(), lock.Unlock) }},
		{"rtry", func(int) any { return hold(lock.TryRLock(), lock.RUnlock) }},
	}
}

// The group counts the goroutines that wait for the condition.
func conditionOperations() []operation {
	var once sync.Once
	var group sync.WaitGroup
	condition := sync.NewCond(new(sync.Mutex))
	wait := func(int) any {
		group.Add(1)
		defer group.Done()
		condition.L.Lock()
		defer condition.L.Unlock()
		condition.Wait()
		return nil
	}

	return []operation{
		{"broadcast", func(int) any { condition.Broadcast(); return nil }},
		{"signal", func(int) any { condition.Signal(); return nil }},
		{"wait", wait}, {"wait", wait},
		{"join", func(int) any { group.Wait(); return nil }},
		{"once", func(int) any { once.Do(func() { wait(0) }); return nil }},
		{"once panics", func(int) any { once.Do(func() { panic("once") }); return nil }},
	}
}
