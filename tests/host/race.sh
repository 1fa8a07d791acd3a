#!/bin/sh
# tests/host/race.sh - test --race with the programs in tests/host/go-races, and with tests/course. Needs Go.
# Run by `make test-long`. Arguments select tests.
cd "$(dirname "$0")/../.." && . tests/harness/script.sh
GOCACHE=$(go env GOCACHE) || true # without Go, the tests skip themselves
export GOCACHE XDG_CACHE_HOME="$work/cache"
PATH=$bin:$PATH
cd "$work"
printf 'cluster 1\nexpect leader within 1s\nwait 2s\n' >plan

exits() {
    expected=$1 code=0
    shift
    "$@" >out 2>&1 || code=$?
    [ $code = "$expected" ] || fail "$* exits with $code"
}
program() { ringside sim --go programs --race --jobs 1 --no-shrink plan --go-args "$@"; }
lab() { ringside sim --course lab --race --jobs 1 "$@"; }

# Each build takes seconds. So the lab has all its races at once, and a file says which precautions it takes.
create_programs() {
    cp -r "$root/tests/host/go-races" programs
    (cd programs && go mod init programs 2>../out)

    cp -r "$root/tests/course" lab
    cp -r "$root"/tests/course_tester/* lab
    sed -i -e 's/"sort"/&; "os"/' \
        -e '/^func (rf \*Raft) GetState/s/$/ if !has("lock") { return rf.Term, rf.role == leader }/' \
        -e '/entries := append/s/$/; if !has("copy") { entries = rf.Log[prev+1-rf.First:] }/' \
        -e '/^\trf.Log = append(rf.Log, /s/$/; for i := range rf.Log { rf.Log[i].Term += zero }/' lab/raft/raft.go
    cat >>lab/raft/raft.go <<END

var zero int
var precautions, _ = os.ReadFile("$work/precautions")

func has(precaution string) bool { return bytes.Contains(precautions, []byte(precaution)) }
END
    cat >lab/raft/state_test.go <<'END'
package raft

import "testing"
import "time"

func TestState(t *testing.T) {
	c := newCluster(t)
	time.Sleep(time.Second)
	c.peers[0].GetState()

	// Ringside reads the peers' state in the instant of the race, and the test goes on.
	for _, peer := range c.peers {
		peer.Start(1)
	}
	time.Sleep(time.Second)
}
END
}

set_up() {
    needs_go
    [ -e lab ] || create_programs
}

# The sandbox hides the file with the precautions.
race_in_grade() {
    needs_namespaces
    exits 3 ringside grade --course lab --race --jobs 1 "$root"/plans/course/a1-*.plan
    says 'has a data race'
    says 'writes memory that GetState (raft.go:89) reads'
}

correct_programs() {
    exits 0 program "correct $work/finished" --seeds 1..8
    [ -e finished ] || fail 'a program is stuck'
}

racy_programs() {
    for name in $(sed -n 's/^func \(.*\)(.*\*int) {$/\1/p' programs/racy.go); do
        exits 3 program "$name"
        grep -n "// $name " programs/racy.go | sed 's/:.* / /' >accesses
        [ "$(wc -l <accesses)" = 2 ] || fail "$name needs two marked lines"
        while read -r line verb; do
            says "$name (racy.go:${line}[,)][^(]* $verb"
        done <accesses
    done
}

correct_lab() {
    echo lock copy >precautions
    exits 0 lab --seeds 1..2
    exits 0 lab --tests raft/ --seeds 1
}

# One process may serve many seeds, and each of them must show the race.
race_in_plans() {
    echo copy >precautions
    exits 3 lab --part A --seeds 1..3 --all --twice --json result.json
    race='startElection (raft.go:169) writes memory that GetState (raft.go:89) reads'
    [ "$(grep -c "$race" out)" = 1 ] || fail 'the race is not listed once'
    says 'at startElection (raft.go:169), from watchTimer (raft.go:123)'
    says '^ *data-race/data-race: 3 runs$'
    says 'to run it again: .* --race '
    never_says 'smallest plan\|deterministic'

    id=$(jq -r --arg race "$race" '.races[] | select(.text == $race).id' result.json)
    exits 3 ringside sim --merge result.json
    says "$id: $race"

    exits 3 lab --part A --seeds 1 --ignore "$id"
    never_says "$race"
    says 'enterTerm (raft.go:[0-9]*) writes memory that GetState'
    exits 0 lab --part A --seeds 1 --ignore data-race
}

failure_after_race() {
    echo copy >precautions
    printf 'cluster 3\nwait leader\nwait 1s\nexpect no leader\n' >late.plan
    exits 3 lab --part A --no-shrink --no-blame late.plan
    says '^FAIL .*expect no leader'
    says 'writes memory that GetState'
    exits 2 lab --part A --no-shrink --no-blame late.plan --ignore data-race
}

# Call encodes the arguments after the lock is released.
race_in_arguments() {
    echo lock >precautions
    exits 3 lab --seeds 1..20 --no-shrink
    says 'Start (raft.go:[0-9]*) writes memory that call (raft.go:[0-9]*) reads'
}

# Only Ringside calls GetState in TestCommit.
race_in_tests() {
    echo copy >precautions
    exits 0 lab --tests raft/TestCommit --seeds 1
    exits 3 lab --tests raft/TestState --seeds 2 # even seeds hold no goroutine up
    says 'writes memory that GetState (raft.go:89) reads'
    says 'at GetState (raft.go:89), from TestState (state_test.go:9)'
    exits 0 lab --tests raft/TestState --seeds 2 --ignore data-race
}

refusals() {
    exits 1 ringside sim --race --seeds 1
    says 'race requires --course or --go'

    mkdir -p bin with-c
    printf '#!/bin/sh\nexit 127\n' >bin/cc && chmod +x bin/cc
    cp -r "$root"/tests/course/* with-c
    exits 1 env PATH="$work/bin:$PATH" ringside grade --no-sandbox --course with-c --race
    says 'race needs a C compiler'

    printf 'package raft\n\nimport "C"\n' >with-c/raft/foreign.go
    exits 1 ringside sim --course with-c --race --seeds 1
    says 'imports "C"'

    sed -i '1i //go:build cgo\n' with-c/raft/foreign.go
    touch with-c/raft/foreign.swig with-c/raft/foreign.syso
    for name in foreign.go foreign.swig foreign.syso; do
        printf '%s\n' 'package raft' 'import _ "embed"' "//go:embed $name" 'var text string' >with-c/raft/embeds.go
        exits 1 ringside sim --course with-c --race --seeds 1
        says "raft/$name is embedded, but Go would also compile it"
    done
}

[ $# -gt 0 ] || set -- race_in_grade correct_programs racy_programs correct_lab race_in_plans race_in_arguments \
    failure_after_race race_in_tests refusals
run_tests set_up "$@"
