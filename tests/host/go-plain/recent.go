//go:build go1.25

package main

import (
	"iter"
	"maps"
	"slices"
	"sync"
)

type set[T comparable] = map[T]bool

func apply[T any](f func(T) T, value T) { say(f(value)) }

func received(channel chan int) iter.Seq[int] {
	return func(yield func(int) bool) {
		defer say("the iterator ends")
		for value := range channel {
			if !yield(value) {
				return
			}
		}
	}
}

func init() {
	add("each iteration has its own variable", func() {
		var group sync.WaitGroup
		squares := make([]int, 3)
		for i := range 3 {
			group.Go(func() { squares[i] = i * i })
		}
		group.Wait()
		say(squares)
	})
	add("range over a function that blocks", func() {
		channel := make(chan int)
		go func() {
			for value := range received(channel) {
				defer say(value)
				if value == 2 {
					break
				}
			}
			say("the loop ends")
		}()
		channel <- 1
		channel <- 2
	})
	add("Pull of a function that blocks", func() {
		channel := make(chan int)
		next, stop := iter.Pull(received(channel))
		defer stop()
		go func() { channel <- 1 }()
		say(next())
	})
	add("generic alias", func() { say(slices.Sorted(maps.Keys(set[int]{1: true, 2: true}))) })
	add("generic function as an argument", func() { go apply(trace, 1) })
	add("go clear", func() {
		tables, i := []set[int]{{1: true}, {2: true}}, 0
		go clear(tables[i])
		i++
		settle()
		say(tables)
	})

	add("OnceFunc repeats its panic", func() {
		f := sync.OnceFunc(func() { say("runs"); panic(1) })
		say(attempt(f), attempt(f))
	})
	add("OnceValue blocks its other callers", func() {
		channel := make(chan int)
		f := sync.OnceValue(func() int { return <-channel })
		for range 2 {
			go func() { say(f()) }()
		}
		channel <- 1
	})
	add("OnceValues repeats its panic", func() {
		f := sync.OnceValues(func() (int, int) { panic(1) })
		say(attempt(func() { f() }), attempt(func() { f() }))
	})
}
