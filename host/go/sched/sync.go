package sched

// This file replaces the types of package sync that can block.

import "sync"

type RWMutex struct {
	isLocked bool
	readers  []*goroutine
	holder   *goroutine // the writer, or one of the readers
	site     site       // where it was last locked
	waiting  queue
	writers  int // they are waiting, and keep new readers out
}

type Mutex struct{ lock RWMutex }

func (m *Mutex) Lock()         { m.lock.Lock() }
func (m *Mutex) TryLock() bool { return m.lock.TryLock() }
func (m *Mutex) Unlock()       { m.lock.Unlock() }

func (m *RWMutex) admitsWriter() bool { return !m.isLocked && len(m.readers) == 0 }
func (m *RWMutex) admitsReader() bool { return !m.isLocked && (m.writers == 0 || len(m.readers) == 0) }

func (m *RWMutex) TryLock() bool  { return tryLock(m.admitsWriter, m.Lock) }
func (m *RWMutex) TryRLock() bool { return tryLock(m.admitsReader, m.RLock) }

func tryLock(isFree func() bool, lock func()) bool {
	if Preempt(); !isFree() {
		return false
	}
	Atomically(lock)
	return true
}

func (m *RWMutex) Lock() {
	Preempt()
	m.writers++
	defer func() { m.writers-- }()
	for !m.admitsWriter() {
		m.wait()
	}

	m.isLocked, m.holder, m.site = true, current, here()
	current.locks++
}

func (m *RWMutex) RLock() {
	Preempt()
	for !m.admitsReader() {
		m.wait()
	}

	m.readers, m.holder, m.site = append(m.readers, current), current, here()
	current.locks++
}

func (m *RWMutex) wait() {
	lockWaiters++
	defer func() { lockWaiters-- }()
	current.wanted = m
	m.waiting.wait(forLock)
}

func (m *RWMutex) Unlock() {
	if !m.isLocked {
		panic("sync: unlock of unlocked mutex")
	}
	m.isLocked = false
	m.holder.locks--
	m.release()
}

func (m *RWMutex) RUnlock() {
	if len(m.readers) == 0 {
		panic("sync: RUnlock of unlocked RWMutex")
	}
	own := len(m.readers) - 1
	for own > 0 && m.readers[own] != current {
		own--
	}
	m.readers[own].locks--

	if m.readers = append(m.readers[:own], m.readers[own+1:]...); len(m.readers) > 0 {
		m.holder = m.readers[0]
	}
	m.release()
}

func (m *RWMutex) release() {
	m.waiting.wakeAll()
	pauseIfBusy()
	Preempt()
	current.isAtRest = current.locks == 0
}

type readLocker struct{ *RWMutex }

func (m *RWMutex) RLocker() sync.Locker { return readLocker{m} }
func (r readLocker) Lock()              { r.RLock() }
func (r readLocker) Unlock()            { r.RUnlock() }

type Cond struct {
	L       sync.Locker
	waiting queue
}

func NewCond(l sync.Locker) *Cond { return &Cond{L: l} }
func (c *Cond) Broadcast()        { c.waiting.wakeAll() }

func (c *Cond) Wait() {
	Preempt()
	Atomically(c.L.Unlock)
	c.waiting.wait(forCondition)
	c.L.Lock()
}

func (c *Cond) Signal() {
	if len(c.waiting) > 0 {
		c.waiting[0].wake()
		c.waiting = c.waiting[1:]
	}
}

type WaitGroup struct {
	count   int
	waiting queue
}

func (w *WaitGroup) Done() { w.Add(-1) }

func (w *WaitGroup) Add(delta int) {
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
