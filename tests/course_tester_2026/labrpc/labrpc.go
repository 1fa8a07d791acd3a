// Package labrpc encodes the RPCs of a small tester with the structure of 2026: each server is a process, and all
// RPCs pass through the tester's process.
package labrpc

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"strings"
)

type ClientEnd struct {
	Forward func(method string, args []byte) (reply []byte, err error)
}

func encode(value any) []byte {
	var wire bytes.Buffer
	gob.NewEncoder(&wire).Encode(value)
	return wire.Bytes()
}

func decode(wire []byte, value any) { gob.NewDecoder(bytes.NewReader(wire)).Decode(value) }

func (e *ClientEnd) Call(method string, args, reply any) bool {
	wire, err := e.Forward(method, encode(args))
	decode(wire, reply)
	return err == nil
}

// Dispatch calls a method such as "Raft.RequestVote".
func Dispatch(services map[string]any, name string, wire []byte) []byte {
	service, name, _ := strings.Cut(name, ".")
	method := reflect.ValueOf(services[service]).MethodByName(name)
	args, reply := reflect.New(method.Type().In(0).Elem()), reflect.New(method.Type().In(1).Elem())

	decode(wire, args.Interface())
	method.Call([]reflect.Value{args, reply})
	return encode(reply.Interface())
}
