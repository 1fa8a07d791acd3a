package ringside

// This file runs a node in virtual or in real time.
//
// A library restarts in a new process. Its globals and file locks would survive a reset, and a callback for cleanup
// would let it flush its files after a kill.

import (
	"runtime"
	"runtime/debug"
	"strconv"
	"syscall"
	"time"

	"ringside/sched"
)

const sleepMax = time.Second

func init() {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(300)
}

// A Driver runs the goroutines of one incarnation of a node with package sched.
type Driver interface {
	Advance(now time.Duration) // fires the timers that are due
	Receive(...Message)        // handles them concurrently
	Stop()                     // before the next incarnation, if the node declares "reset"
}

// Drive is for adapters that are not rewritten, such as the course's. All others call Main. It never returns.
func Drive(start func(*Conn) Driver) {
	sched.DetectRaces()
	init := plainInit
	if init == nil {
		first := read()
		init = &first
	}

	if init.isVirtual() {
		driveInVirtualTime(start, *init)
	} else {
		driveInRealTime(start, *init)
	}
}

func failure() error {
	if applies.violation != nil {
		return applies.violation
	}
	return sched.Failure
}

// FailedIdle returns the message that ends a turn with a failure.
func FailedIdle(err error) Body {
	idle := Body{"type": "idle", "failure": err.Error()}
	if failure, hasSubject := err.(sched.SubjectError); hasSubject {
		idle["subject"], idle["index"], idle["unsafe"] = failure.Word, failure.Index, failure.IsUnsafe
	}
	return idle
}

// calmRuntime keeps Go's runtime from waking threads, which have nothing to do in virtual time.
func calmRuntime() {
	stdin.Reset(rawPipe(syscall.Stdin))
	stdout.Reset(rawPipe(syscall.Stdout))

	// The runtime's monitor thread sleeps for as little as 20 µs. The kernel may now wake it this much later.
	const slack = 50 * time.Millisecond
	syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(slack), 0)
}

func driveInVirtualTime(start func(*Conn) Driver, message Message) {
	var conn *Conn
	var driver *holdupDriver
	for calmRuntime(); ; message = read() {
		now := time.Duration(message.Ringside.Now) * time.Millisecond
		isCalm = message.Ringside.Calm
		if message.Type == "init" {
			if driver != nil {
				driver.Stop()
			}
			if plainInit == nil { // an unmodified node has begun earlier
				sched.Reset(now, message.Ringside.Seed)
			}
			if conn = newConn(message); conn.IsTrial() {
				conn.beginTrial()
			}
			driver = &holdupDriver{Driver: start(conn), conn: conn, terms: map[string]int{}}
			driver.sleep(now)
		} else {
			conn.stall = message.Ringside.Stall
			sched.AllowLongHoldups(time.Duration(message.Ringside.HoldupMs) * time.Millisecond)
			driver.take(message, now)
		}

		for _, race := range sched.NewRaces() {
			conn.Write("ringside", Body{"type": "race", "race": race})
		}
		if err := failure(); err != nil {
			idle := FailedIdle(err)
			if applies.violation != nil {
				idle["strict"], idle["unsafe"] = true, true
			}
			conn.Write("ringside", idle)
		} else {
			wake := strconv.FormatInt(driver.wake.Milliseconds(), 10)
			if driver.isBusy() {
				wake += `,"busy":true`
			}
			stdout.WriteString(`{"src":"` + conn.Name + `","dest":"ringside","body":{"type":"idle","wake_ms":` + wake + "}}\n")
		}
		Flush()
	}
}

// The messages that arrive in real time.
var inbox = make(chan Message)

// resetInRealTime shows the rewritten code the real date.
func resetInRealTime() {
	now := time.Now()
	sched.Reset(now.Sub(sched.Now()), now.UnixNano())
}

func driveInRealTime(start func(*Conn) Driver, init Message) {
	go func() {
		for {
			inbox <- read()
		}
	}()

	if plainInit == nil { // an unmodified node has begun earlier
		resetInRealTime()
	}
	began, offset := time.Now(), sched.Elapsed()
	driver := start(newConn(init))
	for {
		Flush()
		ExitOn(failure())
		now := offset + time.Since(began)
		timer := time.NewTimer(sched.NextTimer(now+sleepMax) - now)
		select {
		case message := <-inbox:
			timer.Stop()
			driver.Advance(offset + time.Since(began))
			driver.Receive(message)
		case <-timer.C:
			driver.Advance(offset + time.Since(began))
		}
	}
}
