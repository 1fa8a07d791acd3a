// This program must print the same text whether Go runs it or Ringside (tests/host/go.sh). Go's specification and
// documentation allow only one result for each case, if channels serve their waiters in order.
//
// The test adds the output of ./generate. The build tag `plain` selects the version for Go.
package main

import (
	"fmt"
	"strings"
	"sync"
)

type testCase struct {
	name string
	run  func()
}

var (
	cases  []testCase
	output struct {
		sync.Mutex
		words []string
	}
)

func add(name string, run func()) { cases = append(cases, testCase{name, run}) }

func say(values ...any) {
	output.Lock()
	defer output.Unlock()
	output.words = append(output.words, fmt.Sprint(values))
}

// attempt returns the panic of f, or nil.
func attempt(f func()) (result any) {
	defer func() { result = recover() }()
	f()
	return nil
}

// runCases returns a line for each case.
func runCases() string {
	var lines strings.Builder
	for _, c := range cases {
		gate = make(chan bool)
		failure := attempt(c.run)
		settle()
		say(failure)
		fmt.Fprintf(&lines, "%q: %s\n", c.name, output.words)
		output.words = nil
	}
	return lines.String()
}
