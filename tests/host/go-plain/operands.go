package main

// This file contains what the generated cases call.

import (
	"reflect"
	"runtime"
)

type (
	named      chan int
	answer     bool
	receiver   struct{ x int }
	box[T any] struct{ value T }
)

func trace[T any](value T) T {
	say("evaluates", describe(value))
	return value
}

// describe omits addresses, and the names of packages, which the rewriter changes.
func describe(value any) []any {
	switch v := reflect.ValueOf(value); v.Kind() {
	case reflect.Invalid:
		return nil
	case reflect.Chan, reflect.Func, reflect.Pointer:
		return []any{v.Kind(), v.IsNil()}
	default:
		return []any{v.Type().Name(), value}
	}
}

func line() int {
	_, _, number, _ := runtime.Caller(1)
	return number
}

// The gate holds back a function until its caller has changed the variables.
var gate chan bool

func called(values ...any) {
	<-gate
	for _, value := range values {
		say("gets", describe(value))
	}
}

func pair() (int, int)                 { return trace(1), trace(2) }
func plain(a, b int)                   { called(a, b) }
func generic[A, B any](a A, b B)       { called(a, b) }
func variadic[T any](list ...T)        { called(list, list == nil) }
func recovers[T any](value T)          { called(value, recover()) }
func (r receiver) byValue(a, b int)    { called(r.x, a, b) }
func (r *receiver) byPointer(a, b int) { <-gate; called(r.x, a, b) }
func (b box[T]) show(value T)          { called(b.value, value) }

func untyped[T any](first T, pointer *int, real float64, yes answer, small int8) {
	called(first, pointer, real, yes, small)
}

func sendThrough[C interface {
	comparable
	~chan int
}](channel C, value int) {
	channel <- value
}

// filled returns a closed channel with these values.
func filled(values ...int) chan int {
	channel := make(chan int, len(values))
	for _, value := range values {
		channel <- value
	}
	close(channel)
	return channel
}

func isClosed(channel chan int) bool {
	for {
		select {
		case _, isOpen := <-channel:
			if !isOpen {
				return true
			}
		default:
			return false
		}
	}
}

// abandonSelect recovers from a panic between two cases of a select.
func abandonSelect() (never chan int) {
	defer func() { recover() }()
	select {
	case <-never:
	case <-*(*chan int)(nil):
	}
	return nil
}
