package kvraft

import (
	"os/exec"
	"testing"
	"time"
)

// One test for each ending of tests/ctl/runner/endings_test.c.
func TestEndingPass(t *testing.T)    { call("Add", 1) }
func TestEndingFailure(t *testing.T) { t.Fatal("wrong value") }
func TestEndingWarning(t *testing.T) { exec.LookPath("true"); exec.Command("true").Run() }
func TestEndingEndless(t *testing.T) { time.Sleep(time.Second) }
