#!/bin/sh
# tests/host/debug.sh - run the command that a failure prints for a debugger. Needs Go, delve and gdb. Run by
# `make test-long`. Arguments select tests.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
PATH=$bin:$PATH
cd "$work"
printf 'cluster 3\nwait 3s\n' >plan

# debug COMMANDS ARGUMENT...: let sim fail, and type the commands, one per line, into the debugger.
debug() {
    commands=$1
    shift
    ! ringside sim --no-blame "$@" >out 2>&1 || fail 'the run passes'
    says '^ *to debug: '
    ! printf "$commands" | timeout 200 sh -c "$(sed -n 's/^ *to debug: //p' out)" >out 2>&1 || fail 'it passes in the debugger'
}

# The lab panics when peer 2 campaigns or votes for the first time.
lab() {
    needs_go
    needs_package delve
    rm -rf lab
    cp -r "$root/tests/course" lab
    sed -i 's/^func (rf \*Raft) persist() {/&\n\tsecret := 40 + rf.me\n\tif secret == 41 { panic("planted") }/' lab/raft/raft.go
    line=$(grep -n planted lab/raft/raft.go | cut -d: -f1)
    steps="break $work/lab/raft/raft.go:$line\ncondition 2 secret == 41\ncontinue\nprint secret * 100\ncontinue\ncontinue\nquit\nn\n"
}

stops_in_lab() {
    says "> .*persist() .*lab/raft/raft.go:$line "
    says '4100'
    says 'sched.Breakpoint'
    says "the run has failed: .*panic at raft.go:$line"
}

# The user answers `y` when delve offers to kill the program.
ends_quietly() {
    debug 'continue\nexit\ny\n' "$@"
    says 'the debugger has ended the run\|the run has failed: .*panic at raft.go'
    never_says 'SIGTRAP\|ended early'
}

course() {
    lab
    debug "$steps" --course lab --part A plan
    stops_in_lab
    ends_quietly --course lab --part A plan
}

tests() {
    lab
    cp -r "$root"/tests/course_tester/* lab
    debug "$steps" --course lab --tests raft/TestCommit --seeds 1
    stops_in_lab
    ends_quietly --course lab --tests raft/TestCommit --seeds 1
}

adapter() {
    needs_go
    needs_package delve
    mkdir adapter
    cat >adapter/main.go <<'END'
package main
import ("time"; "ringside")
type idle struct{}
func (idle) Handle(ringside.Message) {}
func (idle) State() ringside.Body { return nil }
func work(secret int) { time.Sleep(time.Second)
    panic(secret) }
func main() { ringside.Main(nil, func(*ringside.Node) ringside.Adapter { go work(41); return idle{} }) }
END
    debug "break adapter/main.go:7\ncontinue\nprint secret * 100\ncontinue\ncontinue\nquit\nn\n" --go adapter plan
    says 4100
    says 'the run has failed: .*panic at main.go:7'
}

# The debugger holds the node for longer than a turn may take.
node() {
    needs_package gdb
    cat >node.c <<'END'
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
int main(void) {
    char line[4096];
    while (fgets(line, sizeof(line), stdin) != NULL) {
        int secret = strstr(line, "\"tick\"") != NULL ? 41 : 0;
        if (secret != 0) abort();
        puts("{\"src\":\"n1\",\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\",\"in_reply_to\":1,\"ringside\":{\"clock\":\"virtual\"}}}");
        puts("{\"src\":\"n1\",\"dest\":\"ringside\",\"body\":{\"type\":\"idle\",\"wake_ms\":500}}");
        fflush(stdout);
    }
}
END
    cc -g -o node node.c
    printf 'cluster 1\nwait 3s\n' >one.plan
    debug 'break node.c:8\ncontinue\nprint secret * 100\nshell sleep 12\ncontinue\ncontinue\nquit\n' --node ./node one.plan
    says '= 4100'
    says 'the run has failed: .*Abort'
}

# The kit usually runs the library in a fork, which the debugger would not see.
kit() {
    needs_package gdb
    cc -g -I"$root/examples/c" -o kit "$root/examples/c/ringside.c" "$root/tests/host/kit/single.c" -ljansson
    printf 'cluster 1\nput x 1\n' >one.plan
    debug 'continue\nprint applied + 4100\nbacktrace\ncontinue\ncontinue\nquit\n' --node './kit null-write' one.plan
    says '= 410[01]'
    says '#0 .*request '
}

errors() {
    refuses() {
        text=$1
        shift
        ! ringside sim "$@" >out 2>&1 || fail "$* passes"
        says "$text"
    }
    refuses 'requires --node' --debug 1@0 plan
    refuses 'invalid --debug' --debug 0@1s --node cat plan
    refuses 'otherwise PEER@TIME' --debug 1s --node cat plan
    refuses 'single seed' --debug 1@1s --node cat --seeds 1..2
    refuses 'combined with --record' --debug 1@1s --node cat --record a.rec plan
}

[ $# -gt 0 ] || set -- course tests adapter node kit errors
run_tests true "$@"
