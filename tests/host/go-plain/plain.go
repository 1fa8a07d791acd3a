//go:build plain

package main

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
)

// An argument selects one of fatalErrors.
func main() {
	if len(os.Args) > 1 {
		surviveFatalError(os.Args[1])
	} else {
		fmt.Print(runCases())
	}
}

var (
	stacks           = make([]byte, 1<<20)
	goroutineState   = regexp.MustCompile(`(?m)^goroutine \d+ \[`)
	blockedGoroutine = regexp.MustCompile(`(?m)^goroutine \d+ \[(chan |select|sync\.|semacquire.*\nsync\.)`)
)

// settle returns when all other goroutines are blocked.
func settle() {
	for {
		runtime.Gosched()
		text := stacks[:runtime.Stack(stacks, true)]
		if len(goroutineState.FindAll(text, -1)) == len(blockedGoroutine.FindAll(text, -1))+1 {
			return
		}
	}
}
