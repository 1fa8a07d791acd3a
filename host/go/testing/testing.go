// Package testing replaces Go's package of the same name, to run one of the course's tests on the scheduler.
package testing

import (
	"fmt"
	"os"
	"path"
	"runtime"
	"strings"

	"ringside/sched"
)

// A T is a test or a subtest. The first failure of any of them ends the run.
type T struct {
	name      string
	cleanups  []func()
	isSkipped bool
}

type TB = *T

func Short() bool   { return false }
func Verbose() bool { return false }

func (t *T) Name() string              { return t.name }
func (t *T) Helper()                   {}
func (t *T) Parallel()                 {}
func (t *T) Cleanup(f func())          { t.cleanups = append(t.cleanups, f) }
func (t *T) Setenv(name, value string) { os.Setenv(name, value) }
func (t *T) Failed() bool              { return result.Failure != "" }
func (t *T) Skipped() bool             { return t.isSkipped }

func (t *T) Log(values ...any)   { fmt.Printf("    %s: %s", callers(), fmt.Sprintln(values...)) }
func (t *T) Error(values ...any) { fail(callers(), fmt.Sprintln(values...)); lastLook.Wait() }
func (t *T) Fatal(values ...any) { t.Error(values...); runtime.Goexit() }
func (t *T) Skip(values ...any)  { t.Log(values...); t.SkipNow() }
func (t *T) Fail()               { t.Error() }
func (t *T) FailNow()            { t.Fatal() }
func (t *T) SkipNow()            { t.isSkipped = true; runtime.Goexit() }

func (t *T) Logf(format string, values ...any)   { t.Log(fmt.Sprintf(format, values...)) }
func (t *T) Errorf(format string, values ...any) { t.Error(fmt.Sprintf(format, values...)) }
func (t *T) Fatalf(format string, values ...any) { t.Fatal(fmt.Sprintf(format, values...)) }
func (t *T) Skipf(format string, values ...any)  { t.Skip(fmt.Sprintf(format, values...)) }

func (t *T) TempDir() string {
	folder, err := os.MkdirTemp("", "test-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(folder) })
	return folder
}

func (t *T) Run(name string, f func(*T)) bool {
	(&T{name: t.name + "/" + name}).run(f)
	return !t.Failed()
}

// run gives f its own goroutine, because Fatal and Skip end it.
func (t *T) run(f func(*T)) {
	var done sched.WaitGroup
	hasReturned := false
	done.Go(func() {
		defer t.cleanUp()
		sched.Reveal()
		f(t)
		hasReturned = true
	})
	done.Wait()

	if !hasReturned && !t.isSkipped && sched.Failure == nil {
		fail("", t.name+" has called panic(nil) or runtime.Goexit") // an earlier failure takes precedence
	}
}

func (t *T) cleanUp() {
	sched.Reveal()
	for _, f := range t.cleanups {
		defer f()
	}
}

// callers returns the line that has called this package, and the line of a test file that led there.
func callers() string {
	stack := make([]uintptr, 64)
	frames := runtime.CallersFrames(stack[:runtime.Callers(1, stack)])

	inner := ""
	for frame, hasMore := frames.Next(); hasMore; frame, hasMore = frames.Next() {
		line := fmt.Sprintf("%s:%d", path.Base(frame.File), frame.Line)
		isTest := strings.HasSuffix(frame.File, "_test.go")
		switch {
		case !strings.HasPrefix(frame.Function, "ringside/lab/"), strings.HasSuffix(frame.Function, ".Fatalf"):
		case isTest && inner == "":
			return line
		case isTest:
			return fmt.Sprintf("%s (from %s)", inner, line)
		case inner == "":
			inner = line
		}
	}
	return inner
}

// A B lets benchmarks compile. They never run.
type B struct {
	T
	N int
}

func (*B) Loop() bool                { return false }
func (*B) ReportAllocs()             {}
func (*B) ResetTimer()               {}
func (*B) Run(string, func(*B)) bool { return true }
func (*B) StartTimer()               {}
func (*B) StopTimer()                {}
