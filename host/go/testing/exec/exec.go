// Package exec replaces os/exec in the course's tester, which starts its servers as processes since 2026.
package exec

import (
	"flag"
	"io"
	"os"
	"path"

	"ringside/sched"
)

// Mains contains the main function of each program that can be started, by its name.
var Mains = map[string]func(){}

func init() {
	sched.Global(&os.Args)
	sched.Global(&flag.CommandLine)

	// The tester derives the path of a program from the "src" in the current directory.
	os.Mkdir("src", 0o700)
	os.Chdir("src")
}

// A Cmd prints to the test's output.
type Cmd struct {
	Args           []string
	Stdout, Stderr io.Writer
	Process        *Process
}

type Process struct{ running *sched.Process }

func Command(name string, arguments ...string) *Cmd {
	return &Cmd{Args: append([]string{name}, arguments...)}
}

func (c *Cmd) Start() error {
	name := path.Base(c.Args[0])
	main := Mains[name]
	if main == nil { // the tester only logs an error
		sched.Fail("the tester starts %s (expected main/%[1]s.go, with a call of InitDaemon)", name)
		return os.ErrNotExist
	}

	c.Process = &Process{sched.StartProcess(func() {
		os.Args, flag.CommandLine = c.Args, flag.NewFlagSet(name, flag.PanicOnError)
		sched.Initialize()
		sched.Reveal()
		main()
	})}
	return nil
}

func (c *Cmd) Wait() error     { c.Process.running.Wait(); return nil }
func (p *Process) Kill() error { p.running.Kill(); return nil }
