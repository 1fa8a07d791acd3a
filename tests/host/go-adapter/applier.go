package main

import (
	"strings"

	"ringside"
)

// An applier is a leader that puts an entry of its own before each command, and never applies that.
type applier struct {
	node  *ringside.Node
	store ringside.Store
	last  uint64
}

func startApplier(node *ringside.Node) ringside.Adapter { return &applier{node: node} }

func (a *applier) State() ringside.Body {
	return ringside.Body{"term": 1, "role": "leader", "voted_for": "n1", "commit": a.last, "applied": a.last}
}

func (a *applier) append(text string) {
	a.last++
	if mode != "applies-without-log" {
		a.node.Log.Store(ringside.Entry{Index: a.last, Term: 1, Text: text})
	}
}

// restore makes the node report a second hash for the same index.
func (a *applier) restore() {
	saved := a.store
	if mode == "applies-and-restores-no-sessions" {
		saved.Sessions = map[string][2]int64{}
	}
	a.store.Restore(saved.Snapshot())
}

func (a *applier) Handle(message ringside.Message) {
	command := message.Command()
	if message.Type == "read" && strings.HasPrefix(mode, "applies-and-restores") {
		a.restore()
		a.node.Reply(message, a.store.Execute(command))
		return
	}

	if mode == "applies-without-snapshot" && a.last == 0 {
		a.last = 1
		a.node.Log.SetSnapshot(1, 1)
	}
	a.append("no-op")
	a.append(command.String())

	switch mode {
	case "applies-without-index":
		a.node.Reply(message, a.store.Execute(command))
		return
	case "applies-twice":
		a.store.Apply(a.last, command)
	case "applies-too-few":
		a.append(command.String())
	case "applies-rarely-twice":
		if a.node.BuggifyAlways("option"); a.node.Buggify("twice") {
			a.store.Apply(a.last, command)
		}
	case "applies-after-snapshot":
		a.store.Snapshot()
		a.node.Log.SetSnapshot(a.last, 1)
	case "applies-after-restore":
		a.store.Restore(a.store.Snapshot())
	}
	a.node.Reply(message, a.store.Apply(a.last, command))
}
