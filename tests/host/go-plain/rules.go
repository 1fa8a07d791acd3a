package main

// This file contains single rules of the language and of the standard library.

import (
	"fmt"
	"log"
	"math"
	"math/rand"
	"os"
	"reflect"
	"runtime"
	"sync"
	"time"
)

// No deferred call runs after these.
var fatalErrors = map[string]func(){
	"unlock":  func() { new(sync.Mutex).Unlock() },
	"runlock": func() { new(sync.RWMutex).RUnlock() },
	"wait":    func() { sync.NewCond(new(sync.Mutex)).Wait() },
	"exit":    func() { os.Exit(1) },
	"log":     func() { log.Fatal("the end") },
}

var (
	fixedDice = rand.New(rand.NewSource(42))
	clockDice = rand.New(rand.NewSource(time.Now().UnixNano()))
	diceOnce  sync.Once
)

func surviveFatalError(name string) { attempt(fatalErrors[name]) }

func drain[C interface {
	fmt.Stringer
	~chan int
}](channel C) {
	for value := range channel {
		say(value)
	}
}

func (named) String() string { return "named" }

func init() {
	add("close of nil", func() { close(chan int(nil)) })
	add("negative counter", func() { new(sync.WaitGroup).Done() })
	add("ticker without period", func() { time.NewTicker(0) })
	add("ticker reset without period", func() { time.NewTicker(time.Hour).Reset(-1) })
	add("tick without period", func() { say(time.Tick(0) == nil) })
	add("unhashable key", func() { new(sync.Map).Store([]int{}, 1) })

	add("unused and used values of package sync are equal", func() {
		type all struct {
			mutex sync.Mutex
			rw    sync.RWMutex
			group sync.WaitGroup
			once  sync.Once
		}
		a, b := new(all), new(all)
		for _, lock := range []sync.Locker{&a.mutex, &a.rw, a.rw.RLocker()} {
			lock.Lock()
			say(*a == all{}, a.rw.TryLock() && attempt(a.rw.Unlock) == nil)
			lock.Unlock()
		}
		a.group.Add(1)
		go a.group.Done()
		a.group.Wait()
		settle()
		say(*a == all{}, any(*a) == any(*b), reflect.DeepEqual(a, b), sync.Cond{} == sync.Cond{})

		a.once.Do(func() {})
		say(*a == *b)
		b.once.Do(func() {})
		say(*a == *b)
	})
	add("generators with fixed seeds", func() {
		say(fixedDice.Perm(6))
		clockDice.Seed(42)
		say(clockDice.Perm(6))
		diceOnce.Do(func() { say(rand.New(rand.NewSource(int64(len(fatalErrors)))).Perm(6)) })
	})

	add("select does not meet itself", func() {
		channel := make(chan int)
		go func() {
			select {
			case value := <-channel:
				say(value)
			case channel <- 1:
			}
		}()
		settle()
		channel <- 2
	})
	add("range over a type parameter with methods", func() {
		channel := make(named)
		go drain(channel)
		channel <- 1
		close(channel)
	})
	add("shared or own loop variables", func() {
		var addresses []*int
		for value := range filled(1, 2) {
			addresses = append(addresses, &value)
		}
		for key := range map[int]int{1: 0, 2: 0} {
			addresses = append(addresses, &key)
		}
		say(*addresses[0], addresses[2] == addresses[3])
	})
	add("labels", func() {
	outer:
		for value := range filled(1, 2, 3, 4) {
			for range map[int]int{1: 0, 2: 0} {
				select {
				default:
					if say(value); value == 3 {
						break outer
					}
					continue outer
				}
			}
		}
	})

	add("keys that are not equal to themselves", func() {
		sum := 0
		for _, value := range map[float64]int{math.NaN(): 1, math.NaN(): 2, 0: 4} {
			sum += value
		}
		say(sum)
	})
	add("range sees deletions and new values", func() {
		table := map[int]int{1: 0, 2: 0, 3: 0}
		for key, value := range table {
			say(value)
			for other := 1; other <= 3 && len(table) == 3; other++ {
				if table[1], table[2], table[3] = 7, 7, 7; other != key {
					delete(table, other)
				}
			}
		}
	})
	add("MapRange", func() {
		table, sum := reflect.ValueOf(map[int]int{1: 10, 2: 20}), int64(0)
		var entries *reflect.MapIter = table.MapRange()
		for value := reflect.New(table.Type().Elem()).Elem(); entries.Next(); {
			value.SetIterValue(entries)
			sum += entries.Key().Int() + entries.Value().Int() + value.Int()
		}
		entries.Reset(table)
		say(sum, entries.Next())
	})

	add("Goexit runs deferred calls, and is no panic", func() {
		go func() {
			defer func() { say(recover()) }()
			defer say(1)
			runtime.Goexit()
		}()
	})
	add("a later panic replaces an earlier one", func() {
		defer panic(2)
		defer func() { say(recover() != nil); panic(1) }()
		close(filled())
	})
	add("a goroutine cannot recover for another", func() {
		defer func() { go func() { say(recover()) }(); settle() }()
		panic(1)
	})
	add("a deferred call can block during a panic", func() {
		channel := make(chan int)
		go func() { say(attempt(func() { defer func() { <-channel }(); panic(1) })) }()
		settle()
		say(recover())
		channel <- 1
	})
}
