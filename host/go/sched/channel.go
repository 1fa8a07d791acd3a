package sched

// The student's channels remain Go channels, which store buffered values and know whether they are closed.
// But no goroutine ever blocks in them: it waits here. Each operation has a proxy channel, which becomes
// ready when the operation has happened. The student's receive or select then reads the proxy.

import "reflect"

type operation struct {
	channel   uintptr
	isSend    bool
	value     any             // to send
	try       func() bool     // performs the operation on the Go channel, unless that would block
	complete  func(value any) // makes the proxy ready
	waiter    *goroutine
	siblings  []*operation // all cases of the same select
	isRefused bool         // the channel was closed while this send waited
	isDone    bool         // it has waited, and then happened
	order
}

// A Select collects the cases of one select statement while Go evaluates them.
type Select struct{ cases []*operation }

var blocked = map[uintptr][]*operation{} // by channel, oldest first

func address(channel any) uintptr { return reflect.ValueOf(channel).Pointer() }

// ReceiveCase replaces the channel in `case v := <-channel`.
func ReceiveCase[T any](s *Select, channel <-chan T) <-chan T {
	proxy := make(chan T, 1)
	op := &operation{channel: address(channel), complete: func(value any) { proxy <- *value.(*T) }}
	op.order = newOrder(channel)
	op.try = func() bool {
		select {
		case value, isOpen := <-channel:
			if op.seesClose = !isOpen; isOpen {
				proxy <- value
			}
			close(proxy)
			return true
		default:
			return false
		}
	}
	s.cases = append(s.cases, op)
	return proxy
}

// SendCase turns `case channel <- v` into `case <-SendCase(s, channel)(v)`.
func SendCase[T any](s *Select, channel chan<- T) func(T) <-chan struct{} {
	return func(value T) <-chan struct{} {
		noteSend(channel)
		if Watch.Send != nil {
			observe(func() { Watch.Send(address(channel), value) })
		}

		proxy := make(chan struct{})
		op := &operation{channel: address(channel), isSend: true, value: &value, complete: func(any) { close(proxy) }}
		op.order = newOrder(channel)
		op.try = func() bool {
			select {
			case channel <- value:
				close(proxy)
				return true
			default:
				return false
			}
		}
		s.cases = append(s.cases, op)
		return proxy
	}
}

// Choose is added to each select statement as its last case, which is never chosen. Go evaluates it after
// the other cases. It performs one of them, or none if that would block and there is a default.
func (s *Select) Choose(hasDefault bool) <-chan struct{} {
	Preempt()
	if !s.performOne(hasDefault) {
		// Each case costs about as much as a whole loop of other code, so a select that polls must pause sooner.
		for range s.cases {
			Loop()
		}
	}
	return nil
}

// performOne returns false if it has chosen the default.
func (s *Select) performOne(hasDefault bool) bool {
	cases := s.cases
	for i := range cases {
		if untried := len(cases) - i; untried > 1 {
			other := i + choices.order.below(untried)
			cases[i], cases[other] = cases[other], cases[i]
		}
		if cases[i].perform() {
			Release(cases[i].own)
			cases[i].acquire()
			return true
		}
	}
	if hasDefault {
		return false
	}

	for _, op := range cases {
		if op.channel != 0 {
			op.waiter, op.siblings = current, cases
			Release(op.own)
			blocked[op.channel] = append(blocked[op.channel], op)
		}
	}
	defer withdraw(cases) // if the goroutine is killed
	block(forChannel)

	for _, op := range cases {
		if op.isDone {
			op.acquire()
		}
		if op.isRefused {
			op.try() // panics
		}
	}
	return true
}

func (op *operation) perform() bool {
	if op.try() {
		op.orderByBuffer()
		serve(op.channel)
		return true
	}
	for _, other := range blocked[op.channel] {
		if other.isSend != op.isSend {
			op.complete(other.value)
			other.complete(op.value)
			op.follows, other.follows = other.own, op.own
			other.release()
			return true
		}
	}
	return false
}

// serve performs the operations that a change of the channel has made possible.
func serve(channel uintptr) {
	for len(blocked[channel]) > 0 && blocked[channel][0].try() {
		blocked[channel][0].orderByBuffer()
		blocked[channel][0].release()
	}
}

func (op *operation) release() {
	op.isDone = true
	withdraw(op.siblings)
	op.waiter.wake()
}

func withdraw(cases []*operation) {
	for _, op := range cases {
		blocked[op.channel] = without(blocked[op.channel], op)
		if len(blocked[op.channel]) == 0 {
			delete(blocked, op.channel)
		}
	}
}

// Receive replaces the channel in `<-channel`.
func Receive[T any](channel <-chan T) <-chan T {
	var s Select
	proxy := ReceiveCase(&s, channel)
	s.Choose(false)
	return proxy
}

// RangeChannel also returns a zero, which declares the variable of `for v := range channel`.
func RangeChannel[T any](channel <-chan T) (same <-chan T, zero T) { return channel, zero }

// Send turns `channel <- v` into `Send(channel)(v)`.
func Send[T any](channel chan<- T) func(T) {
	return func(value T) {
		preemptSender(channel, value)
		var s Select
		SendCase(&s, channel)(value)
		current.isSending = true
		s.performOne(false)
		current.isSending = false
	}
}

// Offer sends a value, unless that would block.
func Offer[T any](channel chan<- T, value T) {
	var s Select
	SendCase(&s, channel)(value)
	s.performOne(true)
}

// Close replaces close.
func Close(channel any) {
	Preempt()
	noteClose(channel)
	closeChannel(channel)
}

func closeChannel(channel any) {
	reflect.ValueOf(channel).Close()
	releaseAt(closerOf(address(channel)))

	for key := address(channel); len(blocked[key]) > 0; {
		op := blocked[key][0]
		if op.isRefused = op.isSend; !op.isSend { // the sender panics, not the caller
			op.try()
		}
		op.release()
	}
}
