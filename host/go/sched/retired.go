package sched

// This file recognizes what is left of a server that the course's tester has killed. Its Kill method only sets a flag,
// so its goroutines may wait forever. That is harmless, and must not distract from a hang of the living servers.

import (
	"reflect"
	"unsafe"
)

var retired []reflect.Value // pointers to structs

// Retire takes the receiver of a Kill method that has returned.
func Retire(server any) {
	if pointer := reflect.ValueOf(server); pointer.Kind() == reflect.Pointer && !pointer.IsNil() {
		retired = append(retired, pointer)
	}
}

// isRetired returns true if the lock is a field of such a server. The lock may be nil.
func (m *RWMutex) isRetired() bool {
	at := uintptr(unsafe.Pointer(m))
	for _, server := range retired {
		if start := server.Pointer(); at >= start && at < start+server.Type().Elem().Size() {
			return true
		}
	}
	return false
}

// isRetired assumes that a goroutine belongs to the server whose lock it wants, or has used last.
func (g *goroutine) isRetired() bool {
	if g.waitsFor == forLock {
		return g.wanted.isRetired()
	}
	return g.outerLock.isRetired()
}
