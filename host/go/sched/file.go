package sched

// This file passes writes and syncs to a disk, which may block the goroutine.

import (
	"io"
	"os"
	"reflect"
	"syscall"
)

// Disk performs a file operation, which runs none of the rewritten code. If Disk is nil, files take no time.
var Disk func(isSync bool, operation func())

// Syncing and Writing replace functions such as syscall.Fsync and os.Rename.
func Syncing[F any](f F) F { return onDisk(true, f) }
func Writing[F any](f F) F { return onDisk(false, f) }

func onDisk[F any](isSync bool, f F) F {
	if Disk == nil || current == root {
		return f
	}
	function := reflect.ValueOf(f)
	return reflect.MakeFunc(function.Type(), func(arguments []reflect.Value) (results []reflect.Value) {
		Disk(isSync, func() { results = function.Call(arguments) })
		return results
	}).Interface().(F)
}

// A FileProxy stands for the receiver of one of its methods: `f.Sync()` becomes `File(f).Sync()`.
type FileProxy struct{ receiver any }

// File takes an *os.File, a struct that embeds one, or any other value in an interface.
func File(receiver any) FileProxy { return FileProxy{receiver} }

func (p FileProxy) perform(isSync bool, operation func()) {
	file, isFile := p.receiver.(interface {
		Fd() uintptr
		Chdir() error
	})
	if !isFile || Disk == nil || current == root || file.Fd() <= uintptr(syscall.Stderr) {
		operation()
		return
	}

	flags, _, _ := syscall.RawSyscall(syscall.SYS_FCNTL, file.Fd(), syscall.F_GETFL, 0)
	isSync = isSync || flags&syscall.O_DSYNC != 0
	if _, isPlain := file.(*os.File); isPlain {
		Disk(isSync, operation)
	} else { // the struct may have its own, rewritten method
		Disk(isSync, func() {})
		operation()
	}
}

func (p FileProxy) Sync() (err error) {
	p.perform(true, func() { err = p.receiver.(interface{ Sync() error }).Sync() })
	return err
}

func (p FileProxy) Write(data []byte) (count int, err error) {
	p.perform(false, func() { count, err = p.receiver.(io.Writer).Write(data) })
	return count, err
}

func (p FileProxy) WriteAt(data []byte, offset int64) (count int, err error) {
	p.perform(false, func() { count, err = p.receiver.(io.WriterAt).WriteAt(data, offset) })
	return count, err
}

func (p FileProxy) WriteString(text string) (count int, err error) {
	p.perform(false, func() { count, err = p.receiver.(io.StringWriter).WriteString(text) })
	return count, err
}

// Writer replaces a writer that is passed to a package such as bufio, which is not rewritten.
func Writer(w io.Writer) io.Writer {
	if _, isFile := w.(*os.File); isFile {
		return File(w)
	}
	return w
}
