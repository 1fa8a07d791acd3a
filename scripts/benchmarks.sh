#!/bin/sh
# scripts/benchmarks.sh PROGRAM DOCUMENT - run all benchmarks, which takes a few minutes, and write the results to the table in
# DOCUMENT. Run by `make benchmarks`.
set -e
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$1" >"$work/results"
awk '
function cell(from, to) { text = substr($0, from, to - from + 1); gsub(/^ +| +$/, "", text); return text }
function short(number) { return sprintf(number >= 100 ? "%.0f" : "%.3g", number) }
function rate(number) {
    if (number == "") return ""
    number += 0
    return (number >= 1000000 ? sprintf("%.1f M", number / 1000000) : short(number)) "/s"
}
function time(us) {
    if (us == "") return ""
    us += 0
    if (us >= 1000000) return short(us / 1000000) " s"
    return us >= 10000 ? short(us / 1000) " ms" : short(us) " µs"
}
NR > 1 {
    printf "| `%s` | %s | %s | %s | %s | %s | %s | %s |\n", cell(1, 13), cell(102, 999), rate(cell(15, 25)),
        time(cell(27, 37)), time(cell(39, 49)), cell(51, 56) (cell(51, 56) != "" ? " x" : ""), cell(59, 80),
        cell(82, 100)
}' "$work/results" >"$work/rows"
sed -i -e "/^| --- | --- | ---/r $work/rows" -e '/^| `/d' "$2"
