package sched

// This file ends a run at a fatal error or at a goroutine that spins, and names its line in the student's code.

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

const (
	iterationsMax     = 50_000_000 // without blocking, while a goroutine holds a lock
	suspectIterations = 2_500_000  // the same, if there is another reason to think that the loop is endless
	pauseIterations   = 20_000     // after so many, other goroutines and the clock get their turn
	spinnerIterations = 50         // the same, for a goroutine that is known to spin
	spinnerPauses     = 5          // so many pauses in a row show that a goroutine spins

	pollingRounds = 100_000 // so many in one instant show that a goroutine polls, although it blocks
	spinnerRounds = 25      // from then on, any goroutine pauses after so many
	reluctance    = 40      // a goroutine that may be in the middle of a change pauses so much later

	pauseTime = 2 * time.Millisecond
)

var (
	// Failure is the first fatal error since Reset, or nil.
	Failure error
	// Warn receives problems that the course's tests accept.
	Warn = func(text string) {}
	// HasLittleData says that no correct loop can be long, as in a calibration.
	HasLittleData bool

	// The lines that have reached iterationsMax. That takes up to seconds, and shrinking repeats a failure many times.
	endlessLines = map[string]bool{}

	switches  int  // in this call of Run
	hasPoller bool // since Reset, a goroutine has reached pollingRounds
)

// Stdout is the real standard output. This package is initialized before the student's packages, and
// redirects what they print to standard error.
var Stdout = os.Stdout

func init() {
	os.Stdout = os.Stderr

	// Some solutions create log files. The current directory may be the student's folder, so use the
	// cache, or the private /tmp of the sandbox. In other tests, each node has its own directory.
	if os.Getenv("RINGSIDE_OWN_DIRECTORY") == "" {
		const mayWrite = 2
		files := os.Args[0] + "-files"
		os.Mkdir(files, 0o700)
		if syscall.Access(files, mayWrite) != nil {
			files = os.TempDir()
		}
		os.Chdir(files)
	}

	// When delve kills a program, it leaves its breakpoints behind. Go's handler would print all stacks at one of them.
	var defaultAction [4]uint64
	const maskBytes = 8
	syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(syscall.SIGTRAP), uintptr(unsafe.Pointer(&defaultAction)), 0, maskBytes, 0, 0)
}

// Fail sets Failure.
func Fail(format string, arguments ...any) { fail(fmt.Errorf(format, arguments...)) }

func fail(err error) {
	if Failure == nil && !current.group.isKilled {
		Failure = err
		Breakpoint()
	}
}

// A Subject says which steps Ringside shows after a failure (enum failure_subject in base/results/failure.h).
type Subject struct {
	Word  string
	Index int // of an entry, or 0
}

// A SubjectError is a Failure that has a Subject.
type SubjectError struct {
	error
	Subject
	IsUnsafe bool // it breaks one of Raft's safety rules, unlike a panic or a deadlock
}

// Fail is like the function Fail, but also names the subject.
func (s Subject) Fail(format string, arguments ...any) {
	fail(SubjectError{fmt.Errorf(format, arguments...), s, false})
}

// FailUnsafe is like Fail, for a broken safety rule.
func (s Subject) FailUnsafe(format string, arguments ...any) {
	fail(SubjectError{fmt.Errorf(format, arguments...), s, true})
}

// Breakpoint is called at a failure. A debugger stops here (host/process/debugger.c).
//
//go:noinline
func Breakpoint() {}

// Fatal, Fatalf, Fatalln and Exit replace functions that would end the process without naming a line.
func Fatal(values ...any)                 { abort(strings.TrimSpace(fmt.Sprint(values...))) }
func Fatalf(format string, values ...any) { Fatal(fmt.Sprintf(format, values...)) }
func Fatalln(values ...any)               { Fatal(fmt.Sprintln(values...)) }
func Exit(code int)                       { Fatalf("os.Exit(%d)", code) }

// abort is a panic that the code under test cannot recover from. It never returns.
func abort(text string) {
	if current != root {
		defer block(forTime)
		defer func() { failWithPanic(recover()) }()
	}
	panic(text)
}

// A reason says why a goroutine is not running.
type reason string

const (
	forLock      reason = "waits for a lock"
	forChannel   reason = "waits for a channel"
	forCondition reason = "waits for a condition"
	forGroup     reason = "waits for a WaitGroup"
	forNetwork   reason = "waits for the network"
	forTime      reason = "sleeps"
	hasExited    reason = "has returned without Unlock"
)

func warnAboutSpinning() {
	Warn(fmt.Sprintf("a goroutine spins at %v: its loop polls without sleeping", currentLines()))
}

// mayPause returns false if a pause could expose half of a change.
func (g *goroutine) mayPause() bool { return len(g.locks) == 0 && g.isPreemptible() }

// countRound lets time pass if goroutines keep waking or starting each other.
func countRound() {
	g := current
	if g == root || g.group.isKilled {
		return
	}

	g.rounds++
	pauseIfBusy()
	if hasPoller && g.rounds >= reluctance*spinnerRounds {
		Sleep(pauseTime)
	}
}

// Loop is called in each iteration of the student's loops.
func Loop() {
	current.iterations++
	if current.iterations < spinnerIterations || current == root {
		return
	}
	if current.iterations%spinnerIterations != 0 && len(current.locks) > 0 { // it cannot pause
		return
	}

	if current.iterations%suspectIterations == 0 {
		failIfEndless()
	}
	if current.iterations%spinnerIterations == 0 && current.isPreemptible() {
		yieldToPreempted()
	}
	if len(current.locks) == 0 && current.iterations >= reluctance*pauseIterations { // it is not preemptible
		warnAboutSpinning()
		Sleep(pauseTime)
	}
	pauseIfBusy()
}

func failIfEndless() {
	lines := fmt.Sprint(currentLines())
	if current.iterations >= iterationsMax {
		endlessLines[lines] = true
	}
	if endlessLines[lines] || HasLittleData {
		Fail("a goroutine spins at %s while it holds a lock", lines)
		block(forTime)
	}
}

// pauseIfBusy lets time pass in a loop that polls without sleeping. Such a loop passes the course's tests.
func pauseIfBusy() {
	g := current
	if g.rounds >= pollingRounds && !hasPoller {
		hasPoller = true
		warnAboutSpinning()
	}
	if hasPoller && g.rounds >= spinnerRounds && g.mayPause() {
		Sleep(pauseTime)
	}

	isBusy := g.iterations >= pauseIterations || g.isSpinner && g.iterations >= spinnerIterations
	if !isBusy || !g.mayPause() {
		return
	}

	pauses := g.pauses + 1
	length := pauseTime
	switch {
	case pauses < spinnerPauses || g.isSpinner:
	case !here().isInUserCode(): // the harness is computing, and may have a time limit
		length = pauseIterations * time.Microsecond
	default:
		g.isSpinner = true
		warnAboutSpinning()
	}
	Sleep(length)
	g.pauses = pauses
}
