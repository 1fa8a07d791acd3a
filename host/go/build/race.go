package main

// This file adds Go's race detector to a build (--race). sched/race.go explains the design.

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path"
	"regexp"
	"strings"
)

// The tags keep the C code of packages net and os/user out. Checks of pointers would come with -race, and stop programs
// that have no race.
var raceFlags = []string{"-race", "-tags=netgo,osusergo", "-gcflags=all=" + noPointerChecks}

const noPointerChecks = "-d=checkptr=0"

var racePatches = []patch{
	{"runtime/race_switch.go", "", raceSwitchSource},
	// With the detector, a Pool drops items at random, and the others order their users. A seed would not repeat that.
	{"sync/pool.go", poolPut, poolPut + " if race.Enabled { return };"},
}

const poolPut = "func (p *Pool) Put(x any) {"

// The runtime tells the detector only about addresses in the heap and in the data segment, both for accesses and for
// synchronization. So the detector sees nothing while both ranges are empty.
const raceSwitchSource = `package runtime

var (
	raceShown              *g // the goroutine that has called RaceShow, or nil
	raceIsMuted            bool
	raceArena, raceSegment uintptr
)

func raceSwitch() {
	if raceArena == 0 {
		raceArena, raceSegment = racearenastart, racedatastart
	}
	if raceShown == nil || raceIsMuted {
		racearenastart, racedatastart = ^uintptr(0), ^uintptr(0)
	} else {
		racearenastart, racedatastart = raceArena, raceSegment
	}
}

func RaceMute(isMuted bool) { raceIsMuted = isMuted; raceSwitch() }

// iter.Pull runs its iterator in a coroutine. For the scheduler, that is still the goroutine that has called next.
func raceIsCoroutine(gp *g) bool { return funcname(findfunc(gp.startpc)) == "runtime.corostart" }

// RaceShow returns the previous state. A goroutine that the scheduler does not control cannot hide another one.
func RaceShow(isShown bool) (wasShown bool) {
	wasShown = raceShown != nil && (raceShown == getg() || raceIsCoroutine(getg()) || raceIsCoroutine(raceShown))
	if isShown {
		raceShown = getg()
		raceSwitch()
	} else if wasShown {
		raceShown = nil
		raceSwitch()
	}
	return wasShown
}

func RaceAcquireAt(at uintptr)    { racecall(&__tsan_acquire, getg().racectx, at, 0, 0) }
func RaceReleaseAt(at uintptr)    { racecall(&__tsan_release_merge, getg().racectx, at, 0, 0) }
func RaceForget(at, size uintptr) { racecall(&__tsan_malloc, 0, 0, at, size) }
`

// Each of these folders is a package of Ringside that runs together with the code under test. All their functions hide
// from the detector, except for the listed ones and their closures. Those act on behalf of their caller, so the detector
// sees them if it sees the caller. They may read Ringside's state, but must not change what goroutines share.
var visibleFunctions = map[string]string{
	".":            "Node.performOnDisk",
	"course":       "decode encode",
	"labrpc":       "",
	"tester":       "",
	"testing":      "",
	"testing/exec": "",
	"sched": "All Atomically Close Cond.Wait Cursor.Next DeleteFunc FileProxy.* Framed* Go Keys Map.Range MapIter.Next " +
		"Once.* OnceFunc OnceValue* Pool.Get Reveal Send SendCase TCPConn.ReadFrom TCPConn.WriteTo Uncontrolled Values " +
		"WaitGroup.Go noteClose noteSend onDisk storeIn",
}

// The outer call is deferred, so it restores what the inner one has returned.
const hidingStatement = "defer _runtime.RaceShow(_runtime.RaceShow(false));"

func hideRingside() error {
	files := map[string]string{}
	for folder, patterns := range visibleFunctions {
		pkg, err := build.ImportDir(folder, 0)
		if err != nil {
			return err
		}

		visible := map[string]bool{} // true for a pattern that has matched
		for _, pattern := range strings.Fields(patterns) {
			visible[pattern] = false
		}
		for _, name := range append(pkg.GoFiles, pkg.IgnoredGoFiles...) {
			name = path.Join(folder, name)
			if files[name], err = withHiding(name, visible); err != nil {
				return err
			}
		}

		for pattern, hasMatched := range visible {
			if !hasMatched {
				return fmt.Errorf("internal error: package %s has no function %s", pkg.Name, pattern)
			}
		}
	}
	return writeFiles(files)
}

func withHiding(name string, visible map[string]bool) (string, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return "", err
	}
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, text, 0)
	if err != nil {
		return "", err
	}

	e := editor{file: positions.File(file.Pos()), text: string(text)}
	ast.Inspect(file, func(node ast.Node) bool {
		switch f := node.(type) {
		case *ast.FuncDecl:
			if f.Body == nil || markMatch(visible, f) {
				return false
			}
			e.insert(f.Body.Lbrace+1, hidingStatement)
		case *ast.FuncLit:
			e.insert(f.Body.Lbrace+1, hidingStatement)
		}
		return true
	})
	if len(e.edits) > 0 {
		e.insert(file.Name.End(), `; import _runtime "runtime"`)
	}
	return e.result(), nil
}

// markMatch returns true if one of the patterns matches the function.
func markMatch(patterns map[string]bool, f *ast.FuncDecl) bool {
	signature, _ := describeFunction(f)
	name, _, _ := strings.Cut(signature, "(")
	for pattern := range patterns {
		if isMatch, _ := path.Match(pattern, name); isMatch {
			patterns[pattern] = true
			return true
		}
	}
	return false
}

// atomicFrame returns the function of sched/race.go that fits a call of package atomic, or "" if it needs none.
func (r *rewriter) atomicFrame(call *ast.CallExpr) string {
	signature := r.info.Uses[calledName(call)].Type().(*types.Signature)
	switch {
	case !r.detectsRaces || signature.Recv() != nil:
		return ""
	case signature.Results().Len() == 0:
		return "_sched.FramedStore"
	}
	return "_sched." + [...]string{1: "FramedLoad", 2: "FramedUpdate", 3: "FramedCompare"}[signature.Params().Len()]
}

var (
	constraintLine = regexp.MustCompile(`(?m)^//(go:| *\+)build .*`)
	cgoTag         = regexp.MustCompile(`\bcgo\b`)
)

// withoutCgoTag keeps a file for `!cgo` in the build. The detector needs cgo, but the files were copied without it.
func withoutCgoTag(text string) string {
	return constraintLine.ReplaceAllStringFunc(text, func(line string) string {
		return cgoTag.ReplaceAllString(line, "cgo_in_copies")
	})
}
