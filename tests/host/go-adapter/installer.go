package main

import (
	"os"
	"time"

	"ringside"
)

// An installer installs a snapshot that conflicts with its log, and needs a second sync to discard that log.
type installer struct{}

func startInstaller(node *ringside.Node) ringside.Adapter {
	file, _ := os.Create(node.Dir + "/log")
	node.Log.Store(ringside.Entry{Index: 1, Term: 1, Text: "noop"}, ringside.Entry{Index: 2, Term: 1, Text: "noop"})

	go func() {
		time.Sleep(100 * time.Millisecond)
		file.Sync()
		node.Log.SetSnapshot(1, 2)

		file.Sync()
		if mode == "discards-tail" {
			node.Log.Delete(1, 2)
		}
	}()
	return installer{}
}

func (installer) Handle(ringside.Message) {}
func (installer) State() ringside.Body    { return ringside.Body{"term": 2, "role": "follower"} }
