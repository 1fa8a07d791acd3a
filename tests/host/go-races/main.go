// This adapter runs small programs for tests/host/race.sh. Its argument is the name of one with a race, or "correct"
// for all the others. They share one binary, because building takes most of the time.
package main

import (
	"os"
	"time"

	"ringside"
)

type adapter struct {
	terms map[string]int
	term  int
}

func (a *adapter) Handle(ringside.Message) {}

// State reads without a lock what another goroutine writes. That is Ringside's reading, and no race.
func (a *adapter) State() ringside.Body {
	term := a.term + ringside.Peek[int](a, "term")
	for _, more := range a.terms {
		term += more
	}
	return ringside.Body{"term": term, "role": "leader"}
}

func (a *adapter) keepWriting() {
	for range time.Tick(10 * time.Millisecond) {
		a.term, a.terms["own"] = 0, 1
	}
}

func main() {
	ringside.Main(nil, func(*ringside.Node) ringside.Adapter {
		a := &adapter{terms: map[string]int{"own": 1}}
		go a.keepWriting()
		go run(os.Args[1])
		return a
	})
}

func run(name string) {
	if name != "correct" {
		racy[name](new(int))
		return
	}
	for _, program := range correct {
		program(new(int))
	}
	os.WriteFile(os.Args[2], nil, 0o600) // no program has got stuck
}

// pause lets the other goroutines run, but orders nothing.
func pause() { time.Sleep(time.Millisecond) }
