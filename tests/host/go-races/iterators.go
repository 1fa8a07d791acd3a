//go:build go1.23

package main

import (
	"iter"
	"sync"
)

func init() { correct = append(correct, pulledIterator) }

// The iterator runs in a coroutine, which the scheduler has not started.
func pulledIterator(x *int) {
	var mu sync.Mutex
	count := func() { mu.Lock(); *x++; mu.Unlock() }
	for range 3 {
		go func() {
			next, stop := iter.Pull(func(yield func(bool) bool) {
				for count(); yield(true); count() {
					pause()
				}
			})
			defer stop()

			for range 3 {
				next()
				count()
			}
		}()
	}
}
