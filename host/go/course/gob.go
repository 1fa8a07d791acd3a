package course

// Each RPC is a complete stream of gob: the definitions of its types, and then its value. Compiling the definitions
// takes most of the time, so this file reuses a decoder that has read exactly the same ones.

import (
	"bytes"
	"encoding/gob"
	"reflect"

	"ringside/sched"
)

type decoder struct {
	*gob.Decoder
	input       *bytes.Buffer
	definitions string
}

var idleDecoders = map[string]decoder{} // by the definitions that they have read

func encode(method string, value any) []byte {
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(sched.Encoded(value)); err != nil {
		sched.Fatalf("cannot encode the RPC %s: %v", method, err)
	}
	return data.Bytes()
}

func decode(data []byte, value any) {
	d := takeDecoder(data)
	if err := d.Decode(value); err != nil {
		sched.Fatalf("cannot decode an RPC: %v", err)
	}
	d.keep()
}

// takeDecoder returns a decoder whose next value is that of the stream.
func takeDecoder(stream []byte) decoder {
	definitions := string(stream[:definitionBytes(stream)])
	d, isReused := idleDecoders[definitions]
	if !isReused {
		input := bytes.NewBuffer(append([]byte{}, stream...))
		return decoder{gob.NewDecoder(input), input, definitions}
	}

	delete(idleDecoders, definitions) // the student's GobDecode may be preempted
	sched.Acquire(d.input)
	d.input.Write(stream[len(definitions):])
	return d
}

func (d decoder) keep() {
	if d.definitions != "" {
		sched.Release(d.input)
		idleDecoders[d.definitions] = d
	}
}

// definitionBytes returns the length of the messages before the value, or 0 if the value takes several messages. Such
// a value defines more types, because it contains an interface with a struct.
func definitionBytes(stream []byte) int {
	defer func() { recover() }() // gob itself explains a damaged stream

	for rest := stream; ; {
		length, message := cutNumber(rest)
		id, _ := cutNumber(message)
		switch isDefinition := id%2 == 1; {
		case isDefinition:
			rest = message[length:]
		case length == len(message):
			return len(stream) - len(rest)
		default:
			return 0
		}
	}
}

// cutNumber reads a byte below 128, or a negated count and so many bytes, the highest first.
func cutNumber(data []byte) (number int, rest []byte) {
	count := -int(int8(data[0]))
	if count <= 0 {
		return int(data[0]), data[1:]
	}
	for _, digit := range data[1 : 1+count] {
		number = number<<8 | int(digit)
	}
	return number, data[1+count:]
}

// numberTypes covers the snapshots and RPCs that a calibration has not reached. It takes nil if Make has failed.
func numberTypes(r raft) {
	sched.NumberType(reflect.TypeOf([]any{}))
	for i := 0; r != nil && i < reflect.TypeOf(r).NumMethod(); i++ {
		method := reflect.ValueOf(r).Method(i).Type()
		if isHandler := method.NumIn() == 2 && method.In(1).Kind() == reflect.Pointer; isHandler {
			sched.NumberType(method.In(0))
			sched.NumberType(method.In(1))
		}
	}
}
