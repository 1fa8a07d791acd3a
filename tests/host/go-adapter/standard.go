package main

import (
	"bytes"
	"context"
	"encoding/gob"
	"fmt"
	"hash/crc32"
	"io"
	"io/ioutil"
	"log"
	"os"
	"path/filepath"
	"reflect"
	"sync"
	"syscall"
	"time"
	_ "unsafe"
)

//go:linkname fastrand runtime.fastrand
func fastrand() uint32

func expect(isTrue bool) {
	if !isTrue {
		panic("the rewritten code behaves differently")
	}
}

func keysOf[M ~map[K]V, K comparable, V any](m M) (keys []K) {
	for key := range m {
		keys = append(keys, key)
	}
	return keys
}

// orders returns a hash of orders that must depend only on the seed.
func orders() string {
	type pair struct {
		name    string
		channel chan int
	}
	pointers, pairs, values := map[*int]int{nil: 0}, map[pair]int{{}: 0}, map[any]int{"a": 0}
	var shared sync.Map
	for i := 0; i < 20; i++ {
		pointers[new(int)], pairs[pair{"a", make(chan int)}], values[new(int)] = i, i, i
		shared.Store(new(int), i)
	}

	var order []any
	for _, key := range keysOf(pointers) {
		order = append(order, pointers[key])
	}
	for _, key := range reflect.ValueOf(pairs).MapKeys() {
		order = append(order, pairs[key.Interface().(pair)])
	}
	for entries := reflect.ValueOf(pairs).MapRange(); entries.Next(); {
		order = append(order, entries.Value().Int())
	}
	var key any
	for key = range values {
		order = append(order, values[key])
	}
	shared.Range(func(_, value any) bool { order = append(order, value); return true })

	expect(len(order) == 104)
	return fmt.Sprint(crc32.ChecksumIEEE([]byte(fmt.Sprint(order))))
}

// names returns a hash of names that must depend only on the seed.
func names(folder string) string {
	expect(os.Getpid() == syscall.Getpid())
	file, _ := os.CreateTemp("", "a*.tmp")
	subfolder, _ := ioutil.TempDir(folder, "b")
	expect(filepath.Ext(file.Name()) == ".tmp" && filepath.Dir(subfolder) == folder && os.Remove(subfolder) == nil)

	text := fmt.Sprint(os.Getpid(), os.Getppid(), filepath.Base(file.Name()), filepath.Base(subfolder))
	return fmt.Sprint(crc32.ChecksumIEEE([]byte(text)))
}

func checkGob() {
	table := map[any]map[int]int{}
	for i := 0; i < 20; i++ {
		table[i], table[fmt.Sprint(i)] = map[int]int{1: i, 2: i, 3: i}, map[int]int{}
	}

	var first, second bytes.Buffer
	var decoded map[any]map[int]int
	expect(gob.NewEncoder(&first).Encode(table) == nil && gob.NewEncoder(&second).Encode(table) == nil)
	expect(first.String() == second.String())
	expect(gob.NewDecoder(&first).Decode(&decoded) == nil && reflect.DeepEqual(decoded, table))
}

var checks = []func(){checkGob, checkLoopVariables, checkPipe, checkSelect, checkContexts, checkLogger}

func checkStandardLibrary() {
	for _, check := range checks {
		check()
	}
}

// Without go.mod, the iterations share their variables. Hiding that would hide bugs.
func checkLoopVariables() {
	addresses, channel := map[*int]bool{}, make(chan int, 2)
	for key := range map[int]bool{1: true, 2: true} {
		addresses[&key] = true
		channel <- key
	}
	close(channel)
	for value := range channel {
		addresses[&value] = true
	}
	expect(len(addresses) == 2)
}

func checkPipe() {
	reader, writer := io.Pipe()
	go func() {
		writer.Write(make([]byte, 2000))
		writer.CloseWithError(io.ErrNoProgress)
	}()
	data, err := io.ReadAll(reader)
	expect(len(data) == 2000 && err == io.ErrNoProgress)
}

func checkSelect() {
	in, out := make(chan int), make(chan int)
	go func() { out <- <-in + 1 }()
	cases := []reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(out)},
		{Dir: reflect.SelectSend, Chan: reflect.ValueOf(in), Send: reflect.ValueOf(6)}}

	first, _, _ := reflect.Select(cases)
	second, value, isOpen := reflect.Select(cases)
	third, _, _ := reflect.Select(append(cases, reflect.SelectCase{Dir: reflect.SelectDefault}))
	expect(first == 1 && second == 0 && value.Int() == 7 && isOpen && third == 2)
}

type ownContext struct {
	context.Context
	done chan struct{}
	err  error
}

func (c *ownContext) Done() <-chan struct{} { return c.done }
func (c *ownContext) Err() error            { return c.err }

func checkContexts() {
	own := &ownContext{context.Background(), make(chan struct{}), nil}
	child, cancel := context.WithTimeout(context.WithValue(own, own, 1), time.Hour)
	defer cancel()
	time.AfterFunc(time.Millisecond, func() {
		own.err = context.Canceled
		close(own.done)
	})

	<-child.Done()
	expect(child.Err() == context.Canceled && child.Value(own) == 1)
}

type lockedWriter struct{ sync.Mutex }

func (w *lockedWriter) Write(data []byte) (int, error) {
	w.Lock()
	defer w.Unlock()
	return len(data), nil
}

// A preemption inside the logger's real lock would block the next goroutine forever.
func checkLogger() {
	logger := log.New(&lockedWriter{}, "", 0)
	for i := 0; i < 30; i++ {
		go logger.Print(i)
		logger.Print(i)
		time.Sleep(time.Millisecond)
	}
}
