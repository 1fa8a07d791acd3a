// A store for one node, with one goroutine for each message. Its styles are those of tests/host/threads/store.py.
package main

import (
	"encoding/json"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
)

type object = map[string]any

type message struct {
	Src, Dest string
	Body      object
}

var (
	lock    sync.Mutex
	data    = map[any]any{}
	journal *os.File
)

func save() {
	journal.WriteString("a change\n")
	if os.Args[1] == "fdatasync" {
		syscall.Fdatasync(int(journal.Fd()))
	} else if os.Args[1] != "dsync" {
		journal.Sync()
	}
}

func write(key, value any) {
	changed := map[any]any{}
	for key, value := range data {
		changed[key] = value
	}
	changed[key] = value

	if strings.HasSuffix(os.Args[1], "sync") {
		save()
	} else if os.Args[1] == "copies" {
		lock.Unlock()
		save()
		lock.Lock()
	}
	data = changed
}

func watch() {
	for strings.HasSuffix(os.Args[1], "sync") {
		begun := time.Now()
		time.Sleep(200 * time.Millisecond)
		if time.Since(begun) > time.Second {
			os.Exit(9)
		}
	}
}

func execute(body, answer object) {
	switch key := body["key"]; {
	case body["type"] == "write":
		write(key, body["value"])
	case body["type"] != "cas":
		answer["value"] = data[key]
	case data[key] != body["from"]:
		answer["type"], answer["code"] = "error", 22
	default:
		if os.Args[1] == "unlocked" {
			lock.Unlock()
			lock.Lock()
		}
		write(key, body["to"])
	}
}

func handle(request message, begun time.Time) {
	answer := object{"type": request.Body["type"].(string) + "_ok", "in_reply_to": request.Body["msg_id"]}
	lock.Lock()
	defer lock.Unlock()

	execute(request.Body, answer)
	json.NewEncoder(os.Stdout).Encode(object{"src": request.Dest, "dest": request.Src, "body": answer})
	if os.Args[1] == "punctual" && time.Since(begun) > 100*time.Millisecond {
		os.Exit(9)
	}
}

func main() {
	flags := os.O_WRONLY | os.O_CREATE | os.O_APPEND
	if os.Args[1] == "dsync" {
		flags |= syscall.O_DSYNC
	}
	journal, _ = os.OpenFile("journal", flags, 0o600)
	go watch()

	for input := json.NewDecoder(os.Stdin); ; {
		var request message
		if input.Decode(&request) != nil {
			return
		}
		go handle(request, time.Now())
	}
}
