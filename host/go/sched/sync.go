package sched

// This file replaces the types of package sync that can block. As in Go, they are comparable, and one that is not in
// use equals a new one.

import (
	"sync"
	"time"
)

// A roster is a queue that is comparable. It is zero while it is empty.
type roster struct{ list *queue }

func (r *roster) all() queue {
	if r.list == nil {
		return nil
	}
	return *r.list
}

func (r *roster) set(members queue) {
	if r.list = nil; len(members) > 0 {
		r.list = new(queue)
		*r.list = members
	}
}

func (r *roster) add(g *goroutine) { r.set(append(r.all(), g)) }
func (r *roster) wait(why reason)  { r.add(current); block(why) }

func (r *roster) wakeAll() {
	runnable = append(runnable, r.all()...)
	r.list = nil
}

// Others need these locks, or they guard the state that others read. Their holders are not held up.
var wantedLocks = map[*RWMutex]bool{}

// As in Go, a waiting writer keeps new readers out, and they enter together when a writer unlocks.
type RWMutex struct {
	isLocked bool
	readers  roster
	holder   *goroutine // the writer, or one of the readers
	site     site       // where it was last locked

	waitingWriters, waitingReaders roster
	writers                        int    // they are waiting, or have been woken
	starving                       roster // those of them that get the lock next, in this order
}

// As in Go, a writer starves if it loses the race for a lock after it has waited for so long.
const starvationTime = time.Millisecond

type Mutex struct{ lock RWMutex }

func (m *Mutex) Lock()         { m.lock.Lock() }
func (m *Mutex) TryLock() bool { return m.lock.TryLock() }
func (m *Mutex) Unlock()       { m.lock.Unlock() }

// As in Go, readers are ordered after writers, and writers after both. For the race detector, two fields stand for them.
func (m *RWMutex) followWriters() { Acquire(&m.isLocked) }
func (m *RWMutex) followReaders() { Acquire(&m.readers) }

func (m *RWMutex) admitsWriter() bool {
	isNext := m.starving.list == nil || m.starving.all()[0] == current
	return !m.isLocked && m.readers.list == nil && isNext
}

func (m *RWMutex) admitsReader() bool { return !m.isLocked && m.writers == 0 }

func (m *RWMutex) TryLock() bool  { return m.try(m.admitsWriter, m.addWriter) }
func (m *RWMutex) TryRLock() bool { return m.try(m.admitsReader, m.addReader) }

func (m *RWMutex) try(isFree func() bool, add func(*goroutine, site)) bool {
	if preemptBeforeLock(); !isFree() {
		m.want()
		return false
	}
	add(current, here())
	m.followWriters()
	return true
}

func (m *RWMutex) Lock() {
	preemptBeforeLock()
	m.writers++
	defer func() {
		if m.writers--; m.admitsReader() { // the writer was killed
			m.admitReaders()
		}
	}()

	for since := now; !m.admitsWriter(); {
		if now-since > starvationTime {
			m.starve()
			break
		}
		m.wait(&m.waitingWriters)
	}
	m.addWriter(current, here())
	m.followWriters()
}

// starve waits in a line that no other writer can pass.
func (m *RWMutex) starve() {
	g := current
	m.starving.add(g)
	defer func() {
		if m.starving.set(without(m.starving.all(), g)); g.group.isKilled {
			m.waitingWriters.wakeAll()
		}
	}()

	for !m.admitsWriter() {
		m.wait(&m.waitingWriters)
	}
}

func (m *RWMutex) RLock() {
	if preemptBeforeLock(); m.admitsReader() {
		m.addReader(current, here())
	} else {
		m.wait(&m.waitingReaders)
	}
	m.followWriters()
}

func (m *RWMutex) addWriter(g *goroutine, at site) {
	m.isLocked = true
	m.followReaders()
	m.addHolder(g, at)
}

func (m *RWMutex) addReader(g *goroutine, at site) {
	m.readers.add(g)
	m.addHolder(g, at)
}

func (m *RWMutex) addHolder(g *goroutine, at site) {
	if len(g.locks) == 0 {
		g.outerLock = m
	}
	m.holder, m.site, g.locks = g, at, append(g.locks, m)
	if g.isServing {
		servingLocks[m] = true
	}
	if g.atomic > 0 { // an adapter asks for the state
		wantedLocks[m] = true
	}
}

func (m *RWMutex) admitReaders() {
	admitted := m.waitingReaders.all()
	m.waitingReaders.set(nil)

	admitted.dropKilled()
	for _, g := range admitted {
		m.addReader(g, g.site)
	}
	admitted.wakeAll()
}

// want ends the holdups of the holders. If a holdup is not the cause of the wait, the lock counts as wanted for good.
func (m *RWMutex) want() {
	wasHeldUp := m.holder.endHoldup()
	for _, g := range m.readers.all() {
		wasHeldUp = g.endHoldup() || wasHeldUp
	}
	if !wasHeldUp {
		wantedLocks[m] = true
	}
}

func (m *RWMutex) wait(q *roster) {
	lockWaiters++
	defer func() { lockWaiters-- }()
	m.want()
	current.wanted = m
	q.wait(forLock)
}

func (m *RWMutex) Unlock() {
	if !m.isLocked {
		abort("sync: unlock of unlocked mutex")
	}
	Release(&m.isLocked)
	m.isLocked = false
	m.holder.locks = without(m.holder.locks, m)
	m.admitReaders()
	m.release()
}

func (m *RWMutex) RUnlock() {
	readers := m.readers.all()
	if len(readers) == 0 {
		abort("sync: RUnlock of unlocked RWMutex")
	}
	Release(&m.readers)
	reader := readers[0] // any goroutine may unlock for it
	for _, g := range readers {
		if g == current {
			reader = g
		}
	}
	reader.locks = without(reader.locks, m)

	if readers = without(readers, reader); len(readers) > 0 {
		m.holder = readers[0]
	}
	m.readers.set(readers)
	m.release()
}

func (m *RWMutex) release() {
	m.waitingWriters.wakeAll()
	if m.admitsWriter() && m.admitsReader() { // nobody holds it or waits
		*m = RWMutex{}
	}

	pauseIfBusy()
	Preempt()
	current.isAtRest = true
}

// without removes the first occurrence of an item, in place.
func without[T comparable](list []T, item T) []T {
	for i := range list {
		if list[i] == item {
			return append(list[:i], list[i+1:]...)
		}
	}
	return list
}

type readLocker struct{ *RWMutex }

func (m *RWMutex) RLocker() sync.Locker { return readLocker{m} }
func (r readLocker) Lock()              { r.RLock() }
func (r readLocker) Unlock()            { r.RUnlock() }

type Cond struct {
	L       sync.Locker
	waiting roster
}

func NewCond(l sync.Locker) *Cond { return &Cond{L: l} }
func (c *Cond) Broadcast()        { Release(c); c.waiting.wakeAll() }

func (c *Cond) Wait() {
	Preempt()
	Atomically(c.L.Unlock)
	c.waiting.wait(forCondition)
	Acquire(c)
	c.L.Lock()
}

func (c *Cond) Signal() {
	if waiting := c.waiting.all(); len(waiting) > 0 {
		Release(c)
		waiting[0].wake()
		c.waiting.set(waiting[1:])
	}
}

type WaitGroup struct {
	count   int
	waiting roster
}

func (w *WaitGroup) Done() { w.Add(-1) }

func (w *WaitGroup) Add(delta int) {
	if delta < 0 {
		Release(w)
	}
	if w.count += delta; w.count < 0 {
		panic("sync: negative WaitGroup counter")
	} else if w.count == 0 {
		w.waiting.wakeAll()
	}
}

func (w *WaitGroup) Wait() {
	Preempt()
	if w.count > 0 {
		w.waiting.wait(forGroup)
	}
	Acquire(w)
}

func (w *WaitGroup) Go(f func()) {
	w.Add(1)
	current.group.Go(func() {
		defer w.Done()
		f()
	})
}

type Once struct {
	lock   Mutex
	isDone bool
}

func (o *Once) Do(f func()) {
	o.lock.Lock()
	defer o.lock.Unlock()
	if !o.isDone {
		o.isDone = true
		f()
	}
}

// DoForAllPeers replaces Do for a global variable. What f starts, such as a logger, outlives the peer,
// unless the peer has its own variables.
func (o *Once) DoForAllPeers(f func()) {
	o.Do(func() {
		defer func(own *Group) { current.group = own }(current.group)
		if current.group.process == nil {
			current.group = root.group
		}
		f()
	})
}
