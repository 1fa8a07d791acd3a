package sched

// This file runs several programs in one process, for a tester that starts its servers as processes. Each has its
// own goroutines, sockets and global variables. The variables keep their addresses, so their values are exchanged
// whenever a goroutine of another program gets its turn.

import (
	"io"
	"sort"
)

// A Process is a running program, other than the one that the real process has started with.
type Process struct {
	group   Group
	swaps   []func() // each exchanges a variable with a hidden value
	sockets []io.Closer
	waiting queue // for its end
}

type initializer struct {
	pkg, rank int
	run       func()
}

var (
	globals      []func() (swap func())
	initializers []initializer
	loaded       *Process // the owner of the values in the variables; nil for the first program
)

// Global gives each Process its own value of a variable, which is zero at first. Call it before any Process starts.
func Global[T any](variable *T) {
	globals = append(globals, func() func() {
		var hidden T
		return func() {
			*variable, hidden = hidden, *variable
			forgetAccesses(variable)
		}
	})
}

// Initializer adds a step to Initialize. The steps run in the order of pkg, of rank, and of the calls.
func Initializer(pkg, rank int, run func()) {
	initializers = append(initializers, initializer{pkg, rank, run})
	sort.SliceStable(initializers, func(i, j int) bool {
		a, b := initializers[i], initializers[j]
		return a.pkg < b.pkg || a.pkg == b.pkg && a.rank < b.rank
	})
}

// Initialize repeats the initialization of the packages for the current Process.
func Initialize() {
	for _, step := range initializers {
		Atomically(step.run)
	}
}

// StartProcess runs main in a new Process, which ends when main returns.
func StartProcess(main func()) *Process {
	p := &Process{}
	p.group.process = p
	for _, newSwap := range globals {
		p.swaps = append(p.swaps, newSwap())
	}

	p.group.Go(func() {
		main()
		root.group.Go(p.Kill)
	})
	return p
}

// Kill is like SIGKILL: the goroutines and timers never run again, not even deferred calls, and the sockets are
// closed. A goroutine of another program must call it.
func (p *Process) Kill() {
	p.group.isKilled = true
	for id, g := range goroutines {
		if g.group == &p.group {
			delete(goroutines, id)
		}
	}

	for _, socket := range p.sockets {
		socket.Close()
	}
	p.waiting.wakeAll()
}

// Wait blocks until the Process has ended.
func (p *Process) Wait() {
	if !p.group.isKilled {
		p.waiting.wait(forGroup)
	}
}

// own closes the socket when the group's Process ends.
func (group *Group) own(socket io.Closer) {
	if p := group.process; p != nil {
		p.sockets = append(p.sockets, socket)
	}
}

// loadGlobals puts the values of the group's program into the global variables.
func (group *Group) loadGlobals() {
	if group.process != loaded {
		loaded.swapGlobals()
		loaded = group.process
		loaded.swapGlobals()
	}
}

func (p *Process) swapGlobals() {
	if p != nil {
		for _, swap := range p.swaps {
			swap()
		}
	}
}
