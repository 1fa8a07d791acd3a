//go:build race

package sched

// This file connects the scheduler to Go's race detector (--race).
//
// The detector reports two accesses to the same memory if nothing orders them, even if they happen one after the other.
// So it could find races here, but each handoff of the scheduler would order all goroutines, and Ringside's reading of
// fields would race with their writers. Therefore, the detector sees only the code under test, and the standard library
// while that code calls it. The builder makes each function of Ringside hide from the detector until it returns
// (build/race.go). Such a function calls Reveal before it calls the code under test as a real program would.
//
// Everything that orders goroutines in Go must then say so with Release and Acquire. A missing call is a false alarm,
// whereas a needless one can only hide a race.
//
// Ringside hides from Go's race detector, instead of filtering its reports. Each report is slow, and the detector
// then stops watching that address. Leaving our packages uninstrumented is not enough: the runtime still reports
// their maps, and the standard library must be instrumented to catch an RPC whose arguments share the log. So
// `--race` adds a file to the runtime, and the build fails if Go renames what that file uses.

import (
	"fmt"
	"os"
	"reflect"
	"runtime"
	"syscall"
	"unsafe"
)

const hasDetector = true

// Reveal shows the detector what the calling function does from now on, until it returns.
func Reveal() { runtime.RaceShow(true) }

// Release orders all that the goroutine has done before everything that follows a later Acquire of the same variable.
func Release[T any](variable *T) { releaseAt(uintptr(unsafe.Pointer(variable))) }
func Acquire[T any](variable *T) { acquireAt(uintptr(unsafe.Pointer(variable))) }

// The root takes no part, because it would pass the order on to each goroutine that it starts.
func releaseAt(at uintptr) {
	if current != root {
		runtime.RaceReleaseAt(at)
	}
}

func acquireAt(at uintptr) {
	if current != root {
		runtime.RaceAcquireAt(at)
	}
}

// acquireEnds orders the goroutines that have ended before those that the root starts from now on.
func acquireEnds() { runtime.RaceAcquireAt(uintptr(unsafe.Pointer(&ends))) }

// forgetAccesses is for a variable that now stands for another one.
func forgetAccesses[T any](variable *T) {
	runtime.RaceForget(uintptr(unsafe.Pointer(variable)), reflect.TypeOf(variable).Elem().Size())
}

// As in Go, closing a channel counts as a write, and sending on it as a read. The detector's stack lacks the caller of
// RaceWrite, and a report must show Close.
//
//go:noinline
func noteClose(channel any) { runtime.RaceWrite(raceAddress(channel)) }
func noteSend(channel any)  { runtime.RaceRead(raceAddress(channel)) }

// raceAddress returns the third word of a channel, as the runtime does. The first two hold its length and its capacity,
// which len and cap may read at any time.
func raceAddress(channel any) unsafe.Pointer {
	return unsafe.Add(reflect.ValueOf(channel).UnsafePointer(), 2*unsafe.Sizeof(uint(0)))
}

// The detector's stack of an atomic operation lacks the function that has called it. These wrappers take that place.
func FramedLoad[T any](f func(*T) T) func(*T) T { return func(at *T) T { return f(at) } }

func FramedStore[T any](f func(*T, T)) func(*T, T) { return func(at *T, value T) { f(at, value) } }

func FramedUpdate[T any](f func(*T, T) T) func(*T, T) T {
	return func(at *T, value T) T { return f(at, value) }
}

func FramedCompare[T any](f func(*T, T, T) bool) func(*T, T, T) bool {
	return func(at *T, old, value T) bool { return f(at, old, value) }
}

var isDetecting bool

// DetectRaces turns the detector on. Until then, the code under test may run in ways that no real program would.
func DetectRaces() {
	isDetecting = true
	muteDetector(false)
}

func muteDetector(isMuted bool) { runtime.RaceMute(isMuted || !isDetecting) }

var (
	reportPath  string
	reportFile  *os.File // nil until the first report
	reportCount int
)

// The detector reads its options from the environment before the program starts, so the program starts itself again.
// By default, the detector would report only one race for each address, and would wait for a second at the exit.
func init() {
	muteDetector(true)
	folder, _ := os.Getwd()
	reportPath = fmt.Sprintf("%s/races.%d", folder, os.Getpid())

	const format = `log_path="%s/races" suppress_equal_addresses=0 exitcode=0 atexit_sleep_ms=0`
	if options := fmt.Sprintf(format, folder); os.Getenv("GORACE") != options {
		os.Setenv("GORACE", options)
		panic(syscall.Exec(os.Args[0], os.Args, os.Environ()))
	}
}

// NewRaces returns the races of the code under test that this process has not had before. Call it after Run.
func NewRaces() []Race {
	if runtime.RaceErrors() == reportCount {
		return nil
	}
	reportCount = runtime.RaceErrors()

	var err error
	if reportFile == nil {
		if reportFile, err = os.Open(reportPath); err != nil {
			panic(err)
		}
		os.Remove(reportPath)
	}
	return readRaces(reportFile)
}
