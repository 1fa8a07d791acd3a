package sched

import (
	"fmt"
	"reflect"
	"regexp"
	"runtime"
	"sort"
	"strings"
	"testing"
	"time"
)

func init() {
	moduleFolder = "/nowhere/"
	IsHarness = func(file string) bool { return !strings.HasSuffix(file, "_test.go") }
}

// A program starts goroutines, which add to its output.
type program func(output *string)

// play runs a program for ten virtual seconds, and returns its output or failure.
func (p program) play(seed int64) (output string) {
	const end = 10 * time.Second
	group := &Group{}
	defer group.Kill()
	Reset(0, seed)
	group.Go(func() { p(&output) })

	for Run(); Advance(NextTimer(end)); {
		Run()
	}
	if CheckDeadlock(); Failure != nil {
		return Failure.Error()
	}
	return output
}

// expect compares the different outputs of many seeds, in sorted order, with a pattern.
func (p program) expect(t *testing.T, pattern string) {
	t.Helper()
	var outputs []string
	for seed, seen := int64(0), map[string]bool{}; seed < 100; seed++ {
		output := p.play(seed)
		if again := p.play(seed); again != output {
			t.Fatalf("seed %d gives %q and then %q", seed, output, again)
		}
		if !seen[output] {
			seen[output], outputs = true, append(outputs, output)
		}
	}

	sort.Strings(outputs)
	if all := strings.Join(outputs, ","); !regexp.MustCompile("^" + pattern + "$").MatchString(all) {
		t.Errorf("got %q (expected %q)", all, pattern)
	}
}

func (p program) after(setUp func()) program {
	return func(output *string) {
		setUp()
		p(output)
	}
}

// twice increments a counter in two goroutines, which call gap between reading and writing it.
func twice(gap func()) program {
	return func(output *string) {
		count := 0
		for i := 0; i < 2; i++ {
			spawn(func() {
				old := count
				gap()
				count = old + 1
				*output = fmt.Sprint(count)
			})
		}
	}
}

func TestSeedChoosesOrder(t *testing.T) {
	var letters program = func(output *string) {
		for _, letter := range "abc" {
			Go(func(letter rune) { *output += string(letter) })(letter)
		}
	}
	letters.expect(t, "abc,acb,bac,bca,cab,cba")
	letters.after(KeepOrder).expect(t, "abc")
}

func TestOperationsCanPreempt(t *testing.T) {
	for name, gap := range map[string]func(){
		"lock":   func() { new(Mutex).Lock() },
		"rlock":  func() { new(RWMutex).RLock() },
		"send":   func() { Send(make(chan int, 1))(1) },
		"select": func() { new(Select).Choose(true) },
		"close":  func() { Close(make(chan int)) },
		"atomic": func() { Preempted(0) },
	} {
		t.Run(name, func(t *testing.T) {
			twice(gap).expect(t, "1,2")
			twice(func() { Atomically(gap) }).expect(t, "2")
		})
	}
}

func TestTrialLimitsAndNamesPreemptions(t *testing.T) {
	twice(Preempt).after(func() { Replay(Trial{}, nil) }).expect(t, "2")

	program(func(output *string) {
		Replay(Trial{Preemptions: 1}, func(place string, _ time.Duration) { *output += place })
		twice(Preempt)(new(string))
	}).expect(t, `,sched_test.go:\d+`)
}

func TestPreemptedGoroutineFinishesInSameRun(t *testing.T) {
	program(func(output *string) {
		twice(func() {
			Preempt()
			*output += fmt.Sprint(now)
		})(new(string))
	}).expect(t, "0s0s")
}

func TestConditionLosesNoSignal(t *testing.T) {
	program(func(output *string) {
		changed, isReady := NewCond(&Mutex{}), false
		spawn(func() {
			changed.L.Lock()
			isReady = true
			changed.L.Unlock()
			changed.Signal()
		})

		for changed.L.Lock(); !isReady; {
			changed.Wait()
		}
		*output = "woken"
	}).expect(t, "woken")
}

func TestNestedReadLockCanDeadlock(t *testing.T) {
	program(func(output *string) {
		var m RWMutex
		spawn(func() {
			m.Lock()
			m.Unlock()
		})

		m.RLock()
		m.RLock()
		m.RUnlock()
		m.RUnlock()
	}).expect(t, `,deadlock: the goroutine that locked at sched_test.go:\d+.*`)
}

func TestLockPassesToStarvingWaiters(t *testing.T) {
	var hog program = func(output *string) {
		var m Mutex
		m.Lock()
		for i := 0; i < 2; i++ {
			spawn(func() {
				m.Lock()
				*output += "w"
				m.Unlock()
			})
		}

		for i := 0; i < 3; i++ {
			Sleep(10 * time.Millisecond)
			m.Unlock()
			m.Lock()
			*output += "h"
		}
	}
	hog.after(KeepOrder).expect(t, "hwwhh")
	hog.expect(t, "([hw]{3}hh,?)+")
}

func TestSpinLockWaitsForPreemptedHolder(t *testing.T) {
	isTaken := false
	twice(func() {
		for new(Mutex).Lock(); isTaken; {
			Loop()
		}
		isTaken = true
		Preempt()
		isTaken = false
	}).expect(t, "1,2")
}

// Each loop polls without sleeping, and blocks in each round.
func TestTimePassesInLoopsThatBlock(t *testing.T) {
	awaitHelper := func() {
		done := make(chan struct{})
		spawn(func() { Close(done) })
		<-Receive(done)
	}
	repeat := func(round func()) func(*bool) {
		return func(isDue *bool) {
			for !*isDue {
				round()
			}
		}
	}
	var lock Mutex
	var relay func(isDue *bool)
	relay = func(isDue *bool) {
		if !*isDue {
			spawn(func() { relay(isDue) })
		}
	}

	for name, poll := range map[string]func(isDue *bool){
		"channel":    repeat(awaitHelper),
		"group":      repeat(func() { var w WaitGroup; w.Go(func() {}); w.Wait() }),
		"no wait":    repeat(func() { spawn(func() {}) }),
		"under lock": repeat(func() { lock.Lock(); awaitHelper(); lock.Unlock() }),
		"keeps lock": func(isDue *bool) { new(Mutex).Lock(); repeat(awaitHelper)(isDue) },
		"atomic":     func(isDue *bool) { Atomically(func() { repeat(Loop)(isDue) }) },
		"rivals": func(isDue *bool) {
			contend := repeat(func() { Loop(); lock.Lock(); preempted.standAside(); lock.Unlock(); preempted.standAside() })
			spawn(func() { contend(isDue) })
			contend(isDue)
		},
		"relay": relay,
	} {
		warnings := ""
		lock = Mutex{}
		Warn = func(text string) { warnings += text }
		output := program(func(output *string) {
			isDue := false
			AfterFunc(20*time.Millisecond, func() { isDue, *output = true, "due" })
			poll(&isDue)
		}).play(1)

		if output != "due" || !strings.Contains(warnings, "spins at sched_test.go") {
			t.Errorf("%s: got %q and the warning %q", name, output, warnings)
		}
	}
}

// With as many rounds as a plain loop, such a lab needs more than the ten seconds that a turn may take.
func TestWideSelectPollsLessOften(t *testing.T) {
	rounds := 0
	program(func(*string) {
		isDue, silent := false, make(chan int)
		AfterFunc(20*time.Millisecond, func() { isDue = true })
		for ; !isDue; rounds++ {
			var s Select
			for i := 0; i < 9; i++ {
				ReceiveCase(&s, silent)
			}
			Loop()
			s.Choose(true)
		}
	}).play(1)

	if rounds > pauseIterations {
		t.Errorf("the loop has polled %d times", rounds)
	}
}

func TestBurstOfMessagesTakesNoTime(t *testing.T) {
	Warn = func(text string) { t.Error(text) }
	defer func() { Warn = func(string) {} }()

	output := program(func(output *string) {
		channel := make(chan int)
		spawn(func() {
			for {
				Send(channel)(1)
			}
		})
		for i := 0; i < 10_000; i++ {
			<-Receive(channel)
		}
		*output = fmt.Sprint(now)
	}).play(1)
	if output != "0s" {
		t.Errorf("got %q (expected 0s)", output)
	}
}

func TestHeldUpSenderIsOvertakenOnlyByPreemption(t *testing.T) {
	var senders program = func(output *string) {
		SenderHoldup = func(any) time.Duration { return time.Second }
		channel := make(chan string)
		for _, letter := range []string{"a", "b"} {
			Go(func(letter string) { Send(channel)(letter) })(letter)
			Sleep(time.Millisecond)
		}
		*output = <-Receive(channel)
	}
	senders.expect(t, "b")
	senders.after(func() { Replay(Trial{}, nil) }).expect(t, "a")
}

func TestHolderIsHeldUpUntilItsLockIsWanted(t *testing.T) {
	senders := func(prepare, meanwhile func(*Mutex)) program {
		return func(output *string) {
			var lock Mutex
			prepare(&lock)
			SenderHoldup = func(any) time.Duration { return time.Second }
			channel := make(chan string, 2)
			spawn(func() {
				lock.Lock()
				Send(channel)("a")
				lock.Unlock()
			})

			Sleep(time.Millisecond)
			meanwhile(&lock)
			Offer(channel, "b")
			*output = <-Receive(channel)
		}
	}
	ignore := func(*Mutex) {}
	take := func(lock *Mutex) { lock.Lock(); lock.Unlock() }

	senders(ignore, ignore).expect(t, "b")
	senders(take, ignore).expect(t, "b")
	senders(func(lock *Mutex) { lock.Lock(); Saved(); lock.Unlock() }, ignore).expect(t, "a")
	senders(func(lock *Mutex) { Atomically(func() { take(lock) }) }, ignore).expect(t, "a")
	senders(ignore, func(lock *Mutex) {
		if take(lock); now >= time.Second {
			Fail("the holdup has continued")
		}
	}).expect(t, "a")
}

func TestHoldupsKeepTheirShare(t *testing.T) {
	defer func() { HoldupMax = 0 }()
	HoldupMax = 10 * time.Millisecond

	var heldUp time.Duration
	program(func(*string) {
		for ; ; Sleep(time.Millisecond) {
			start := now
			for i := 0; i < 20; i++ {
				Preempt()
			}
			heldUp += now - start
		}
	}).play(1)
	if heldUp < now/50 || heldUp > now/20 {
		t.Errorf("held up for %v of %v", heldUp, now)
	}
}

func TestKillSurvivesPanicInDeferredCall(t *testing.T) {
	program(func(*string) {
		defer new(Mutex).Unlock()
		Sleep(time.Hour)
	}).expect(t, "")
}

func TestTimersFireInOrder(t *testing.T) {
	program(func(output *string) {
		var list []*Timer
		for i, delay := range []time.Duration{3, 1, 2, 1, 2} {
			name := fmt.Sprint(i)
			list = append(list, Schedule(delay, func() { *output += name }))
		}
		list[2].Stop()
		list[1].Reset(4)
	}).expect(t, "3401")
}

func TestTimerWithoutWaiterNeedsNoTurn(t *testing.T) {
	group, output := &Group{}, ""
	defer group.Kill()
	Reset(0, 1)
	group.Go(func() {
		var unread []<-chan time.Time
		for _, delay := range []time.Duration{3, 1, 7, 4, 2, 9} {
			unread = append(unread, After(delay*time.Second))
		}
		<-Receive(After(5 * time.Second))
		for _, channel := range unread {
			output += fmt.Sprint(len(channel))
		}
		<-Receive(unread[5])
	})

	var turns []time.Duration
	for Run(); Advance(NextTimer(time.Minute)); Run() {
		turns = append(turns, now.Truncate(time.Second))
	}
	if got, expected := fmt.Sprint(output, turns), "110110[5s 9s]"; got != expected {
		t.Errorf("got %q (expected %q)", got, expected)
	}
}

func TestTimerWithoutTurnSendsItsOwnTime(t *testing.T) {
	group := &Group{}
	defer group.Kill()
	Reset(0, 1)

	var elapsed time.Duration
	group.Go(func() {
		start, unread := Now(), After(time.Second)
		Sleep(5 * time.Second)
		elapsed = (<-Receive(unread)).Sub(start).Round(time.Second)
	})

	for Run(); Advance(NextTimer(time.Minute)); Run() {
	}
	if elapsed != time.Second {
		t.Errorf("got %v (expected 1s)", elapsed)
	}
}

// descend calls itself from another line for each bit of the path. Some of these calls pass through wrappers.
func descend(path int, visit func()) {
	switch {
	case path == 1:
		visit()
	case path%2 == 0:
		descend(path/2, visit)
	default:
		reflect.ValueOf(descend).Call([]reflect.Value{reflect.ValueOf(path / 2), reflect.ValueOf(visit)})
	}
}

func TestRememberedSitesEqualTheRealStack(t *testing.T) {
	for i := 0; i < 512; i++ {
		descend(1+i%256, func() {
			func() {
				var expected site
				runtime.Callers(2, expected[:])
				if got := here(); got != expected {
					t.Fatalf("got %x (expected %x)", got, expected)
				}
			}()
		})
	}
}

func TestParentThatHasWokenDoesNotWaitForCall(t *testing.T) {
	defer func(old func(string)) { Hint = old }(Hint)
	program(func(output *string) {
		Hint = func(text string) { *output += text }
		var lock Mutex
		var tick WaitGroup
		Serve()
		tick.Add(1)
		spawn(func() {
			Sleep(time.Second)
			tick.Done()
			current.wake()
			suspend()
			EndCall()
		})

		tick.Wait()
		lock.Lock()
		current.wake() // as in a preemption
		suspend()
		lock.Unlock()
		*output += "done"
	}).expect(t, "^done$")
}
