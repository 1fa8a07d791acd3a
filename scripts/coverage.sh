#!/bin/sh
# scripts/coverage.sh BUILD FOLDER... - print how many lines of the product each size of tests executes.
# Needs gcovr. SUITES names the targets to run, and BUILD/TARGET.csv gets the figures for each file. Run by `make coverage`.
#
# The figures are lower bounds. A process loses its counts if it is killed, or if its sandbox hides the folder BUILD.
set -eu
build=$1
shift
suites=${SUITES:-test test-all} # test-long takes most of an hour
command -v gcovr >/dev/null || { echo "make coverage needs gcovr; type: sudo apt-get install gcovr" >&2; exit 1; }
for suite in $suites; do
    case $suite in
    test | test-all | test-long) ;;
    *) echo "SUITES has '$suite'; it can have test, test-all and test-long" >&2 && exit 1 ;;
    esac
done

verdict=0
for suite in $suites; do
    [ ! -d "$build" ] || find "$build" -name '*.gcda' -delete
    # environment_test limits the size of files, which would cut off gcov's own.
    make -s $suite VARIANT=coverage SKIP="environment ${SKIP:-}" || verdict=1
    # shellcheck disable=SC2046 # one word for each folder
    gcovr --exclude tests/ --csv "$build/$suite.csv" $(printf "$build/%s " "$@")
done

# sum SUITE COLUMN PREFIX: add up a column over the files whose paths begin with PREFIX.
sum() {
    awk -F , -v column="$2" -v prefix="^$3" 'NR > 1 && $1 ~ prefix { sum += $column } END { print sum + 0 }' \
        "$build/$1.csv"
}
LINES=2 EXECUTED=3

# row TITLE PREFIX: print the folder's lines, and how many of them each suite has executed.
row() {
    lines=$(sum "${suites##* }" $LINES "$2")
    [ "$lines" != 0 ] || return 0 # with TESTS, a folder may not have run at all
    printf '%-14s %7d' "$1" "$lines"
    for suite in $suites; do
        executed=$(sum $suite $EXECUTED "$2")
        printf ' %10d %3d%%' "$executed" $((100 * executed / lines))
    done
    echo
}

printf '%-14s %7s' folder lines
for suite in $suites; do printf ' %15s' "make $suite"; done
echo
for folder in "$@" check/safety; do row "$folder" "$folder/"; done
row total ""
exit $verdict
