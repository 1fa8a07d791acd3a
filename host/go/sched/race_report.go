package sched

// This file reads the reports of Go's race detector, and names their lines in the code under test.

import (
	"fmt"
	"io"
	"os"
	"path"
	"regexp"
	"sort"
	"strings"
)

// A Race is described in host/node/race_list.h.
type Race struct {
	Text      string    `json:"text"`
	Functions string    `json:"functions"`
	Lines     string    `json:"lines"`
	Stacks    [2]string `json:"stacks"`
}

// A conflict is a pair of accesses to the same memory. The first one writes.
type conflict [2]access

type access struct {
	isWrite  bool
	isClose  bool     // of a channel
	stack    []frame  // see userFrames
	callers  []string // the same, with those of the tester
	isDirect bool     // the user's own statement makes it, and not a function of the standard library
	mayCache bool     // it is below a call of one of the cachingPackages
}

// A report consists of paragraphs. Each has a heading and a stack, and the first two describe the accesses.
var (
	reportPattern = regexp.MustCompile(`(?s)WARNING: DATA RACE\n(.*?)\n==================`)
	framePattern  = regexp.MustCompile(`  (.*)\(\)\n      (.*):(\d+).*`)
	addressWords  = regexp.MustCompile(` at 0x\w+`)
)

// These packages share caches between all their callers, including Ringside. If Ringside passes an item on from one
// goroutine to another, the detector cannot see that.
var cachingPackages = regexp.MustCompile(`^(sync\.|internal/sync\.|reflect\.|encoding/)`)

var isKnownRace = map[[2]string]bool{} // by its functions and lines

// readRaces also prints the reports of the races that it returns.
func readRaces(reports io.Reader) (races []Race) {
	text, _ := io.ReadAll(reports)
	for _, report := range reportPattern.FindAllStringSubmatch(string(text), -1) {
		paragraphs := strings.Split(report[1], "\n\n")
		if len(paragraphs) < 2 {
			continue
		}

		pair := conflict{parseAccess(paragraphs[0]), parseAccess(paragraphs[1])}
		if !pair[0].isWrite {
			pair[0], pair[1] = pair[1], pair[0]
		}
		if !pair.isOfCodeUnderTest() {
			continue
		}

		race := pair.describe()
		if key := [2]string{race.Functions, race.Lines}; !isKnownRace[key] {
			isKnownRace[key], races = true, append(races, race)
			printReport(paragraphs)
		}
	}
	return races
}

func parseAccess(paragraph string) access {
	heading, _, _ := strings.Cut(paragraph, "\n")
	a := access{isWrite: strings.Contains(strings.ToLower(heading), "write"), isDirect: true}

	var frames []frame
	for _, match := range framePattern.FindAllStringSubmatch(paragraph, -1) {
		switch function, file, line := match[1], match[2], match[3]; {
		case isUserFile(file):
			frames = append(frames, frame{function, path.Base(file) + ":" + line, !IsHarness(file)})
			a.callers = append(a.callers, frames[len(frames)-1].String())
		case frames == nil && !isRuntime(function):
			a.isDirect = false
			a.isClose = a.isClose || function == "ringside/sched.Close"
			a.mayCache = a.mayCache || cachingPackages.MatchString(function)
		}
	}
	a.stack = preferUnderTest(frames)
	return a
}

// isRuntime returns true for a function that the compiler calls for a statement, as for an assignment to a map.
func isRuntime(function string) bool {
	return strings.HasPrefix(function, "runtime.") || strings.HasPrefix(function, "internal/runtime/")
}

func (r conflict) isOfCodeUnderTest() bool {
	if len(r[0].stack) == 0 || len(r[1].stack) == 0 {
		return false
	}
	mayBeInCache := !r[0].isDirect && !r[1].isDirect && (r[0].mayCache || r[1].mayCache)
	return !mayBeInCache && (r[0].stack[0].isUnderTest || r[1].stack[0].isUnderTest)
}

// printReport uses Go's form, without addresses and without the frames of Ringside.
func printReport(paragraphs []string) {
	text := "\nthe report of Go's race detector:\n"
	for _, paragraph := range paragraphs {
		heading, _, _ := strings.Cut(paragraph, "\n")
		text += addressWords.ReplaceAllString(heading, "") + "\n"

		for _, match := range framePattern.FindAllStringSubmatch(paragraph, -1) {
			if function, file, line := match[1], match[2], match[3]; !isInRingside(file) {
				text += fmt.Sprintf("  %s\n      %s:%s\n", strings.TrimPrefix(function, "ringside/lab/"), file, line)
			}
		}
	}
	os.Stderr.WriteString(text)
}

func isInRingside(file string) bool {
	return strings.HasPrefix(file, moduleFolder) && !strings.HasPrefix(file, moduleFolder+"lib/")
}

// String returns a sentence such as "vote (raft.go:90) writes memory that GetState (raft.go:61) reads".
func (r conflict) String() string {
	switch {
	case r[0].isClose && r[1].isClose:
		return fmt.Sprintf("%v closes a channel that %v also closes", r[0], r[1])
	case r[0].isClose:
		return fmt.Sprintf("%v closes a channel on which %v sends", r[0], r[1])
	case r[1].isWrite:
		return fmt.Sprintf("%v writes memory that %v also writes", r[0], r[1])
	}
	return fmt.Sprintf("%v writes memory that %v reads", r[0], r[1])
}

func (a access) String() string { return a.stack[0].String() }

// describe sorts the functions and the lines, so that it does not matter which access was first.
func (r conflict) describe() Race {
	var functions, lines, stacks [2]string
	for i, a := range r {
		functions[i], _ = a.stack[0].name()
		lines[i], stacks[i] = a.stack[0].line, strings.Join(a.callers, ", from ")
	}

	sort.Strings(functions[:])
	sort.Strings(lines[:])
	return Race{r.String(), strings.Join(functions[:], " "), strings.Join(lines[:], " "), stacks}
}
