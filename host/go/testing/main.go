package testing

// This file is the main program of a package's tests. It runs one test with one seed, so that no run inherits
// global variables from another, and prints the result as JSON for ctl/modes/course_mode.c.

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"ringside/sched"
)

const (
	timeLimit = 3 * time.Minute        // the tester allows two, but only checks at the end
	tick      = 250 * time.Microsecond // timers that expire within one tick run concurrently
)

// The request is in the environment, because the student's code may parse the arguments.
var request struct {
	Test       string       `json:"test"`
	Seed       int64        `json:"seed"`
	KeepsFiles bool         `json:"keeps_files"`
	Trial      *sched.Trial `json:"trial"`
}

var result struct {
	Failure   string   `json:"failure"` // "" if the test has passed
	Place     string   `json:"place"`   // the lines that have reported it, or ""
	Deadlock  string   `json:"deadlock"`
	IsSkipped bool     `json:"skipped"`
	VirtualMs int64    `json:"virtual_ms"`
	Hash      int64    `json:"hash"`
	Warnings  []string `json:"warnings"`

	Preemptions [][2]any `json:"preemptions"` // the place and the time, in a trial without a limit
}

func fail(place, message string) {
	if message = strings.Join(strings.Fields(message), " "); message == "" {
		message = "the test failed without a message"
	}
	if result.Failure == "" {
		result.Place, result.Failure = place, message
	}
}

func notePreemption(place string, now time.Duration) {
	if request.Trial.Preemptions < 0 {
		result.Preemptions = append(result.Preemptions, [2]any{place, now})
	}
}

func warn(text string) {
	for _, old := range result.Warnings {
		if old == text {
			return
		}
	}
	result.Warnings = append(result.Warnings, text)
}

// An M describes the tests of a package.
type M struct {
	Tests    map[string]func(*T)
	TestMain func(*M) // or nil
	Harness  []string // the ends of the names of the tester's files
	Warnings []string

	isDone bool
}

// Run runs the requested test. It does not return, because TestMain would then exit.
func (m *M) Run() int {
	t := &T{name: request.Test}
	t.run(m.Tests[t.name])
	m.isDone, result.IsSkipped = true, t.isSkipped
	runtime.Goexit()
	return 0
}

func (m *M) isHarness(file string) bool {
	for _, name := range m.Harness {
		if strings.HasSuffix(file, name) {
			return true
		}
	}
	return false
}

func Main(m *M) {
	if err := json.Unmarshal([]byte(os.Getenv("RINGSIDE_TEST")), &request); err != nil {
		panic(err)
	}
	debug.SetGCPercent(400)

	// The course's tester leaves a web page in TMPDIR for each failure.
	if !request.KeepsFiles {
		if folder, err := os.MkdirTemp(".", "tmp-"); err == nil {
			os.Setenv("TMPDIR", folder)
			defer os.RemoveAll(folder)
		}
	}

	for _, text := range append(m.Warnings, sched.EarlyWarnings...) {
		warn(text)
	}
	sched.Warn = warn
	sched.IsHarness = m.isHarness
	sched.Reset(0, hash(request.Test, request.Seed))
	sched.StallMax = chooseStallMax()
	if request.Trial != nil {
		sched.Replay(*request.Trial, notePreemption)
	}
	new(sched.Group).Go(func() {
		if m.TestMain != nil {
			m.TestMain(m)
		}
		m.Run()
	})

	m.simulate()
	m.conclude()
	json.NewEncoder(sched.Stdout).Encode(result)
}

func measuresSpeed() bool { return strings.Contains(request.Test, "Speed") }

// chooseStallMax leaves some seeds without stalls, so that a frequent race does not hide other failures.
// Tests of speed have none: after a stall, a correct server may have to wait for a timeout.
func chooseStallMax() time.Duration {
	if request.Seed%2 == 0 || measuresSpeed() {
		return 0
	}
	return 10 * time.Millisecond
}

// BeforeStart is called before the tester starts a peer. If the peer's killed predecessor applied an entry after
// that, the tester would blame the new peer.
func BeforeStart() { sched.Settle() }

func hash(values ...any) int64 {
	sum := fnv.New64a()
	fmt.Fprintln(sum, values...)
	return int64(sum.Sum64())
}

var now time.Duration

func (m *M) simulate() {
	for sched.Run(); !m.isDone && result.Failure == "" && sched.Failure == nil && now < timeLimit; sched.Run() {
		runtime.GOMAXPROCS(1) // the tester asks for more, which only slows the switches down

		now = (sched.NextTimer(timeLimit) + tick - 1).Truncate(tick)
		for sched.Advance(now) {
		}
	}
}

func (m *M) conclude() {
	if sched.Failure != nil {
		fail("", sched.Failure.Error())
	}
	if !m.isDone && result.Failure == "" {
		fail("", fmt.Sprintf("the test did not finish within %v minutes", timeLimit.Minutes()))
		stacks := make([]byte, 1<<20)
		os.Stderr.Write(stacks[:runtime.Stack(stacks, true)])
	}

	// A deadlock alone is no failure, because its peer may have been killed.
	sched.Failure = nil
	if sched.CheckDeadlock(); sched.Failure != nil {
		result.Deadlock = sched.Failure.Error()
	}
	result.VirtualMs, result.Hash = now.Milliseconds(), hash(now, sched.Rand.Int63(), result.Place)
}
