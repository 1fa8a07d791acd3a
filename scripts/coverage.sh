#!/bin/sh
# scripts/coverage.sh BUILD FOLDER... - print how many lines of the product `make test` and `make test-all` execute.
# Needs gcovr. BUILD/test.csv and BUILD/test-all.csv get the figures for each file. Run by `make coverage`.
#
# The figures are lower bounds. A process loses its counts if it is killed, or if its sandbox hides the folder BUILD.
set -eu
build=$1
shift
command -v gcovr >/dev/null || { echo "make coverage needs gcovr; type: sudo apt-get install gcovr" >&2; exit 1; }

verdict=0
for suite in test test-all; do
    [ ! -d "$build" ] || find "$build" -name '*.gcda' -delete
    # environment_test limits the size of files, which would cut off gcov's own.
    make -s $suite VARIANT=coverage SKIP=environment || verdict=1
    gcovr --exclude tests/ --csv "$build/$suite.csv" $(printf "$build/%s " "$@")
done

# sum SUITE COLUMN PREFIX: add up a column over the files whose paths begin with PREFIX.
sum() {
    awk -F , -v column="$2" -v prefix="^$3" 'NR > 1 && $1 ~ prefix { sum += $column } END { print sum + 0 }' \
        "$build/$1.csv"
}
LINES=2 EXECUTED=3

# row TITLE PREFIX
row() {
    short=$(sum test $EXECUTED "$2") all=$(sum test-all $EXECUTED "$2")
    [ "$all" != 0 ] || return 0 # with TESTS, a folder may not have run at all
    printf '%-14s %7d %10d %14d %6d%%\n' "$1" "$(sum test-all $LINES "$2")" "$short" "$all" $((100 * short / all))
}

printf '%-14s %7s %10s %14s %7s\n' folder lines 'make test' 'make test-all' ratio
for folder in "$@" check/safety; do row "$folder" "$folder/"; done
row total ""
exit $verdict
