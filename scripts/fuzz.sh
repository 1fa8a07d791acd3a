#!/bin/sh
# scripts/fuzz.sh FOLDER JOBS SECONDS TARGET... - run libFuzzer on each target, JOBS at a time, starting with its corpus
# in tests/fuzz/corpus. New inputs are written to FOLDER. Prints one line for each target. If a target fails, prints the
# path of the input and exits with 1.
folder=$1 jobs=$2 seconds=$3
shift 3
[ $# -gt 0 ] || { echo "fuzz: no targets"; exit 1; }
export folder seconds
rm -f "$folder"/*.failed
# Collect a target's keywords from the source code, for libFuzzer's dictionary.
words() { # arguments: the target's name, then its source files
    name=$1
    shift
    grep -ho '"[a-z][a-z. <|_-]*"' "$@" | sort -u >"$folder/$name.dict"
}
words plan fault/command.h fault/plan/plan.h fault/syntax/command_syntax.c fault/selector.h base/text.c fault/syntax/line_parser.c
words control fault/command.h cluster/live/control/control_request.c fault/syntax/command_syntax.c fault/selector.h base/text.c
words history check/history/*.c
printf '%s\n' "$@" | xargs -P "$jobs" -I{} sh -c '
    work=$folder/corpus/{} log=$folder/{}.log words=$folder/{}.dict
    mkdir -p "$work"
    [ -e "$words" ] && words=-dict=$words || words=-use_value_profile=1
    RINGSIDE_FUZZ={} "$folder/ringside-fuzz" -max_total_time="$seconds" -print_final_stats=1 "$words" \
        -timeout=10 -rss_limit_mb=2048 -artifact_prefix="$folder/{}-" "$work" tests/fuzz/corpus/{} >"$log" 2>&1
    code=$?
    runs=$(sed -n "s/^stat::number_of_executed_units: *//p" "$log")
    edges=$(sed -n "s/.* cov: \([0-9]*\) .*/\1/p" "$log" | tail -n 1)
    inputs=$(ls "$work" tests/fuzz/corpus/{} | grep -c .)
    if [ "$code" -eq 0 ] && [ "${runs:-0}" -gt 0 ]; then
        echo "{}: $runs runs, $edges edges, corpus of $inputs, no finding"
    else
        : >"$folder/{}.failed"
        echo "{}: failed after ${runs:-0} runs: $(grep -E "CHECK failed|ERROR:|runtime error|SUMMARY" "$log" | head -n 1)"
        grep "Test unit written to" "$log" | sed "s/.*written to/  input:/"
        echo "  log: $log"
    fi'
[ -z "$(find "$folder" -maxdepth 1 -name '*.failed')" ]
