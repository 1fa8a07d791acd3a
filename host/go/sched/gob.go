package sched

// Gob numbers the types in the order in which a process first encodes them, and writes these numbers. A lab's process
// serves many runs, so the bytes of a message would depend on the earlier ones.

import (
	"encoding/gob"
	"io"
	"reflect"
)

// NumberType gives a type its number now. Call it before the first run.
func NumberType(kind reflect.Type) {
	defer func() { recover() }() // the student's GobEncode need not take a zero value

	for kind.Kind() == reflect.Pointer {
		kind = kind.Elem()
	}
	gob.NewEncoder(io.Discard).EncodeValue(reflect.New(kind))
}

// Registered wraps the argument of gob.Register, whose type travels inside an interface.
func Registered(value any) any {
	NumberType(reflect.TypeOf(value))
	return value
}
