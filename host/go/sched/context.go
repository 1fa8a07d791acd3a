package sched

// This file replaces the contexts that can be canceled. Package context would close their channels without
// waking the goroutines that wait here.

import (
	"container/list"
	"context"
	"time"
)

type cancelable struct {
	context.Context // the parent
	done            chan struct{}
	err, cause      error
	deadline        time.Time // or zero
	callbacks       list.List // of func()
}

type cancelableKey struct{}

func (c *cancelable) Done() <-chan struct{} { return c.done }

func (c *cancelable) Err() error {
	acquireAt(closerOf(address(c.done)))
	return c.err
}

func (c *cancelable) Value(key any) any {
	if key == (cancelableKey{}) {
		return c
	}
	return c.Context.Value(key)
}

func (c *cancelable) Deadline() (time.Time, bool) {
	inherited, isInherited := c.Context.Deadline()
	if c.deadline.IsZero() || isInherited && inherited.Before(c.deadline) {
		return inherited, isInherited
	}
	return c.deadline, true
}

func (c *cancelable) cancel(err, cause error) {
	if c.Err() != nil {
		return
	}
	if c.err, c.cause = err, cause; cause == nil {
		c.cause = err
	}

	Atomically(func() {
		Close(c.done)
		for c.callbacks.Len() > 0 {
			c.callbacks.Remove(c.callbacks.Front()).(func())()
		}
	})
}

// owner returns the cancelable that closes the context's channel, or nil.
func owner(ctx context.Context) *cancelable {
	if c, found := ctx.Value(cancelableKey{}).(*cancelable); found && c.done == ctx.Done() {
		return c
	}
	return nil
}

// whenDone calls f after the context is canceled. f must tolerate a call after forget.
func whenDone(ctx context.Context, f func()) (forget func()) {
	switch c := owner(ctx); {
	case ctx.Err() != nil:
		f()
	case c != nil:
		element := c.callbacks.PushBack(f)
		return func() { c.callbacks.Remove(element) }
	case ctx.Done() != nil: // the library has its own type of context
		current.group.Go(func() {
			<-Receive(ctx.Done())
			f()
		})
	}
	return func() {}
}

func newCancelable(parent context.Context) *cancelable {
	c := &cancelable{Context: parent, done: make(chan struct{})}
	releaseAt(closerOf(address(c.done))) // for a deadline, at which no goroutine closes it
	whenDone(c, whenDone(parent, func() { c.cancel(parent.Err(), Cause(parent)) }))
	return c
}

func Cause(ctx context.Context) error {
	if c := owner(ctx); c != nil && c.Err() != nil {
		return c.cause
	}
	return ctx.Err()
}

func WithCancelCause(parent context.Context) (context.Context, func(error)) {
	c := newCancelable(parent)
	return c, func(cause error) { c.cancel(context.Canceled, cause) }
}

func WithCancel(parent context.Context) (context.Context, context.CancelFunc) {
	c, cancel := WithCancelCause(parent)
	return c, func() { cancel(nil) }
}

func WithDeadlineCause(parent context.Context, deadline time.Time, cause error) (context.Context, context.CancelFunc) {
	c := newCancelable(parent)
	c.deadline = deadline

	expire := func() { c.cancel(context.DeadlineExceeded, cause) }
	if rest := Until(deadline); rest <= 0 {
		expire()
	} else {
		timer := Schedule(rest, expire)
		whenDone(c, func() { timer.Stop() })
	}
	return c, func() { c.cancel(context.Canceled, nil) }
}

func WithDeadline(parent context.Context, deadline time.Time) (context.Context, context.CancelFunc) {
	return WithDeadlineCause(parent, deadline, nil)
}

func WithTimeoutCause(parent context.Context, timeout time.Duration, cause error) (context.Context, context.CancelFunc) {
	return WithDeadlineCause(parent, Now().Add(timeout), cause)
}

func WithTimeout(parent context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	return WithTimeoutCause(parent, timeout, nil)
}

// AfterDone replaces context.AfterFunc.
func AfterDone(ctx context.Context, f func()) (stop func() bool) {
	group, isPending := current.group, true
	Release(&isPending)
	forget := whenDone(ctx, func() {
		if isPending {
			isPending = false
			group.Go(following(&isPending, f))
		}
	})

	return func() bool {
		forget()
		wasPending := isPending
		isPending = false
		return wasPending
	}
}
