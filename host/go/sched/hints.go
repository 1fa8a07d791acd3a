package sched

// This file recognizes two classic mistakes in labs. Neither need do harm, so they are only named after a failure.

import (
	"encoding"
	"encoding/gob"
	"fmt"
	"reflect"
	"strings"
)

// Hint receives such a mistake, each time that it occurs.
var Hint = func(text string) {}

// ---- A lock that is held during Call ----

// The locks that keep a peer from answering. A lock for each follower's RPCs is not among them.
var servingLocks = map[*RWMutex]bool{}

// Serve says that the current goroutine answers a request, such as an RPC or GetState.
func Serve() { current.isServing = true }

// BeginCall and EndCall surround an RPC.
func BeginCall() { current.hintAtLocks() }

// EndCall finds a goroutine that has started the call in the background, but waits for it.
func EndCall() {
	parent := goroutines[current.parent]
	if parent == nil || !parent.isBlocked || parent.since != current.born || parent.since == now {
		return
	}
	if parent.waitsFor == forGroup || parent.waitsFor == forChannel {
		parent.hintAtLocks()
	}
}

func (g *goroutine) hintAtLocks() {
	for _, lock := range g.locks {
		if servingLocks[lock] {
			Hint(fmt.Sprintf("Raft holds the lock from %v during the Call at %s, so one slow peer blocks it",
				lock.site, currentLines()))
		}
	}
}

// ---- A field that gob omits ----

var omissions = map[reflect.Type][]string{} // the hints for each type

// Encoded takes a value that is about to be sent or saved, and returns it.
func Encoded(value any) any {
	kind := reflect.TypeOf(value)
	if _, isKnown := omissions[kind]; !isKnown && kind != nil {
		omissions[kind] = findOmissions(kind, map[reflect.Type]bool{})
	}

	for _, text := range omissions[kind] {
		Hint(text)
	}
	return value
}

func findOmissions(kind reflect.Type, seen map[reflect.Type]bool) (hints []string) {
	if seen[kind] || encodesItself(kind) {
		return nil
	}
	seen[kind] = true

	switch kind.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return findOmissions(kind.Elem(), seen)
	case reflect.Struct:
		for i := 0; i < kind.NumField(); i++ {
			if field := kind.Field(i); field.IsExported() {
				hints = append(hints, findOmissions(field.Type, seen)...)
			} else if isStudentsData(field) {
				hints = append(hints, fmt.Sprintf("the field %s is neither sent nor saved, because its name does not "+
					"begin with a capital letter", strings.TrimPrefix(kind.Name()+"."+field.Name, ".")))
			}
		}
	}
	return hints
}

func encodesItself(kind reflect.Type) bool {
	switch reflect.New(kind).Interface().(type) {
	case gob.GobEncoder, encoding.BinaryMarshaler:
		return true
	}
	return false
}

// isStudentsData returns false if another name would not help, as for a channel or a lock.
func isStudentsData(field reflect.StructField) bool {
	kind := field.Type
	if kind.Kind() == reflect.Pointer {
		kind = kind.Elem()
	}
	isData := kind.Kind() != reflect.Chan && kind.Kind() != reflect.Func && kind.PkgPath() != "ringside/sched"
	return isData && field.Name != "_" && strings.HasPrefix(field.PkgPath, "ringside/lab/")
}
