//go:build !plain

package main

import (
	"os"
	"time"

	"ringside"
)

type idle struct{}

func (idle) Handle(ringside.Message) {}
func (idle) State() ringside.Body    { return ringside.Body{"term": 1, "role": "leader"} }

// The first argument is a file, to which each run appends its output. A second one selects one of fatalErrors.
func main() {
	ringside.Main(nil, func(*ringside.Node) ringside.Adapter {
		go func() {
			if len(os.Args) > 2 {
				surviveFatalError(os.Args[2])
				return
			}
			file, _ := os.OpenFile(os.Args[1], os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
			file.WriteString(runCases())
		}()
		return idle{}
	})
}

// Time passes only when all goroutines are blocked.
func settle() { time.Sleep(0) }
