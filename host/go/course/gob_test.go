package course

import (
	"encoding/gob"
	"math/rand"
	"reflect"
	"strings"
	"testing"
)

type testEntry struct {
	Term    int
	Command any
}

type testRequest struct {
	Term    int
	Entries []testEntry
}

type testReply struct{ Term, Index int }
type testPut struct{ Value string }
type testBatch struct{ Commands []any }

func randomCommand(dice *rand.Rand) any {
	switch dice.Intn(8) {
	case 0:
		return testPut{"x"}
	case 1:
		return testBatch{[]any{randomCommand(dice)}}
	case 2:
		return nil
	}
	return strings.Repeat("x", 1<<dice.Intn(18))
}

func randomMessage(dice *rand.Rand) any {
	if dice.Intn(3) == 0 {
		return &testReply{dice.Intn(3), dice.Intn(1000)}
	}

	request := &testRequest{Term: dice.Intn(3)}
	for count := dice.Intn(3); count > 0; count-- {
		request.Entries = append(request.Entries, testEntry{1, randomCommand(dice)})
	}
	return request
}

func TestReusedDecodersReturnWhatWasEncoded(t *testing.T) {
	gob.Register(testPut{})
	gob.Register(testBatch{})

	for i, dice := 0, rand.New(rand.NewSource(1)); i < 1000; i++ {
		message := randomMessage(dice)
		decoded := reflect.New(reflect.TypeOf(message).Elem()).Interface()
		if decode(newRPC("Test", message).data, decoded); !reflect.DeepEqual(decoded, message) {
			t.Fatalf("message %d is decoded wrongly", i)
		}
	}
	if len(idleDecoders) == 0 {
		t.Error("no decoder is reused")
	}
}
