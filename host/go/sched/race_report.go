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

// A Race is a pair of accesses to the same memory. The first one writes.
type Race [2]access

type access struct {
	isWrite  bool
	isClose  bool    // of a channel
	stack    []frame // see userFrames
	isDirect bool    // the user's own statement makes it, and not a function of the standard library
	mayCache bool    // it is below a call of one of the cachingPackages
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

// readRace also prints the report of the race that it returns.
func readRace(reports io.Reader) *Race {
	text, _ := io.ReadAll(reports)
	for _, report := range reportPattern.FindAllStringSubmatch(string(text), -1) {
		paragraphs := strings.Split(report[1], "\n\n")
		if len(paragraphs) < 2 {
			continue
		}

		race := Race{parseAccess(paragraphs[0]), parseAccess(paragraphs[1])}
		if !race[0].isWrite {
			race[0], race[1] = race[1], race[0]
		}
		if race.isOfCodeUnderTest() {
			printReport(paragraphs)
			return &race
		}
	}
	return nil
}

func parseAccess(paragraph string) access {
	heading, _, _ := strings.Cut(paragraph, "\n")
	a := access{isWrite: strings.Contains(strings.ToLower(heading), "write"), isDirect: true}

	var frames []frame
	for _, match := range framePattern.FindAllStringSubmatch(paragraph, -1) {
		switch function, file, line := match[1], match[2], match[3]; {
		case isUserFile(file):
			frames = append(frames, frame{function, path.Base(file) + ":" + line, !IsHarness(file)})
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

func (r Race) isOfCodeUnderTest() bool {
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
func (r Race) String() string {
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

func (a access) String() string {
	if len(a.stack) == 1 {
		return a.stack[0].String()
	}
	name, _ := a.stack[0].name()
	return fmt.Sprintf("%s (%s, from %s)", name, a.stack[0].line, a.stack[1].line)
}

// Identity names the two functions. It depends neither on their order nor on their lines.
func (r Race) Identity() string {
	names := make([]string, len(r))
	for i, a := range r {
		names[i], _ = a.stack[0].name()
	}
	sort.Strings(names)
	return strings.Join(names, " ")
}
