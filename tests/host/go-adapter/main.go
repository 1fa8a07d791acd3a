// This adapter is a store for one node, without Raft. It tests package ringside and the rewriter
// (tests/host/go.sh). Its argument selects a behavior.
package main

import (
	"bufio"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"

	"ringside"
)

var mode = os.Args[1]

type adapter struct {
	node  *ringside.Node
	store ringside.Store
	file  *os.File
	ticks int
}

func main() {
	if strings.HasPrefix(mode, "applies-") {
		ringside.Main(ringside.Body{"checks_applies": mode != "applies-without-index"}, startApplier)
	}
	if strings.HasSuffix(mode, "-tail") {
		ringside.Main(ringside.Body{"syncs": true}, startInstaller)
	}
	ringside.Main(ringside.Body{"syncs": true, "retries": true}, start)
}

func start(node *ringside.Node) ringside.Adapter {
	flags := os.O_CREATE | os.O_APPEND | os.O_WRONLY
	if mode == "o-sync" {
		flags |= os.O_SYNC
	}
	a := &adapter{node: node}
	a.file, _ = os.OpenFile(node.Dir+"/log", flags, 0o600)

	saved, _ := os.ReadFile(a.file.Name())
	for lines := bufio.NewScanner(strings.NewReader(string(saved))); lines.Scan(); {
		a.store.Execute(ringside.Command(lines.Text()))
	}

	go func() {
		for range time.Tick(10 * time.Millisecond) {
			a.ticks++
		}
	}()
	return a
}

func (a *adapter) State() ringside.Body { return nil }

// Handle expects that other goroutines keep running while it writes the key "slow".
func (a *adapter) Handle(message ringside.Message) {
	if before := a.ticks; message.Type == "write" {
		writer := bufio.NewWriter(a.file)
		writer.WriteString(string(message.Command()) + "\n")
		writer.Flush()
		a.finishWrite()
		expect(string(message.Key) != `"slow"` || a.ticks > before+3)
	}
	a.node.Reply(message, a.store.Execute(message.Command()))
}

func (a *adapter) finishWrite() {
	switch mode {
	case "method":
		defer a.file.Sync()
	case "interface":
		interface{ Sync() error }(struct{ *os.File }{a.file}).Sync()
	case "system-call":
		syscall.Fdatasync(int(a.file.Fd()))
	case "early-reply":
		go a.file.Sync()
	case "standard":
		checkStandardLibrary()
		panic("orders " + orders() + " names " + names(a.node.Dir))
	case "blocked":
		end, _, _ := os.Pipe()
		end.Read(make([]byte, 1))
	case "warnings":
		var lock sync.Mutex
		lock.Lock()
		go func() { lock.Lock() }()
		_ = os.Pipe
		os.FindProcess(1)
	case "locked":
		var lock sync.Mutex
		lock.Lock()
		defer lock.Unlock()
		go func() { lock.Lock() }()
		a.file.Sync()
	case "linked":
		fastrand()
	}
}
