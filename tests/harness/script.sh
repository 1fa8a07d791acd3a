# tests/harness/script.sh - lets a shell script report its tests to scripts/run_tests.py. Each test is a function.
# Source this file in the top folder, which becomes $root. $work is a temporary directory, and $work/out a test's output.
# $bin is the folder of the `ringside` to test.
# shellcheck shell=sh disable=SC2034 # the scripts use the variables
set -eu
root=$PWD
bin=$(realpath "${TEST_BUILD:-build/release}")
work=$(realpath "$(mktemp -d)")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' HUP INT TERM
export LC_ALL=C.UTF-8 TMPDIR="$work"
unset HARNESS_ACTIVE # the tests read what users read, even under `prove`
SKIPPED=77

fail() { cat "$work/out"; echo "${0##*/}: $1" >&2; exit 1; }
says() { grep -q -e "$1" "$work/out" || fail "expected '$1'"; }
never_says() { ! grep -q -e "$1" "$work/out" || fail "did not expect '$1'"; }

# These take facts from the result that a run has written with --json "$work/result.json".
# holds FILTER: jq's filter must give true.
holds() {
    command -v jq >/dev/null || skip_for package jq
    jq -e "$1" "$work/result.json" >/dev/null || fail "expected a result with $1"
}
# has_failure ID: the ID of a failure begins like this.
has_failure() { holds "any(.distinct_failures[]; .id | startswith(\"$1\"))"; }
# knows_state: no rule is unchecked for lack of a peer's term, role, vote, log, commit index or applied index.
knows_state() { holds 'all(.unchecked[].needs[]?; IN("term", "role", "voted_for", "log", "entries", "last", "commit", "applied") | not)'; }

# skip_for package|feature NAME: see tests/harness/skip.h.
skip_for() { echo "# needs $1: $2"; exit $SKIPPED; }
needs_go() { command -v go >/dev/null || skip_for package golang-go; }
needs_namespaces() { unshare --map-root-user --net true || skip_for feature 'user namespaces'; }
needs_package() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>&1)" = installed ] || skip_for package "$1"; }

# Other versions have other interfaces and other bugs.
needs_version() {
    needs_package "$1"
    case $(dpkg-query -W -f '${Version}' "$1") in "$2"[.-]*) ;; *) skip_for feature "version $2 of $1" ;; esac
}

# run_tests SETUP TEST...: run the function SETUP and then a test, in one subshell for each test. Print TAP.
run_tests() {
    setup=$1 number=0 verdict=0
    shift
    echo "1..$#"
    set +e # inside a condition, the subshell would ignore its `set -e`
    for test; do
        number=$((number + 1))
        (set -e; "$setup"; "$test") >"$work/test.log" 2>&1
        case $? in
        0) echo "ok $number - $test" ;;
        "$SKIPPED") tail -n 1 "$work/test.log"; echo "ok $number # SKIP $test" ;;
        *) sed 's/^/# /' "$work/test.log"; echo "not ok $number - $test"; verdict=1 ;;
        esac
    done
    exit $verdict
}
