#!/bin/sh
# scripts/benchmarks.sh RESULTS FOLDER - put the JSON lines of ringside-bench into the table in FOLDER/benchmarks.md, and draw
# FOLDER/pictures/growth.svg. Needs jq and gnuplot. Run by `make benchmarks`.
set -eu
results=$1 folder=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

jq -r '
    def short: if . >= 100 then round elif . >= 10 then (. * 10 | round) / 10 else (. * 100 | round) / 100 end;
    def rate: if . >= 1e6 then "\(. / 1e6 | short) M" elif . >= 1e4 then "\(. / 1e3 | short) k" else short end;
    def time: if . >= 1e6 then "\(. / 1e6 | short) s" elif . >= 1e3 then "\(. / 1e3 | short) ms" else "\(short) µs" end;
    def cell(format): if . > 0 then format else "" end;
    def costs: [(.cpu_percent | select(. > 0) | "\(short)% CPU"), (.rss_kib | select(. > 0) | "\(. / 1024 | short) MiB")];
    (if .floor then " `\(.floor)`" else "" end) as $reference |
    ["`\(.bench)`", .help, (.ops_per_s | cell(rate)), (.p50_us | cell(time)), (.p99_us | cell(time)),
     (.ratio | cell("\(short) ×\($reference)")), (.ratio_to_libraft | cell("\(short) ×")), (costs | join(", "))] |
    "| \(map(tostring) | join(" | ")) |"' "$results" >"$work/rows"

# The page has other tables, so insert the rows only below this one's heading.
sed -i -e "/^| benchmark | /{n;r $work/rows" -e '}' -e '/^| `/d' "$folder/benchmarks.md"

jq -r 'select(.bench | test("^(commit-1024|peers-)")) | "\(.peers) \(1e6 / .ops_per_s)"' "$results" >"$work/peers"
jq -r 'select(.operations > 0 and .keys > 1) | "\(.operations) \(.p50_us / 1e6)"' "$results" >"$work/check"

# Each dashed line begins at the first measurement, and shows a cost that grows in proportion.
gnuplot >"$folder/pictures/growth.svg" <<END
set terminal svg size 720,260 font "sans-serif,12" background "white"
stats "$work/peers" name "peers" nooutput
stats "$work/check" name "check" nooutput
set multiplot layout 1,2
set logscale xy
set key left top reverse Left samplen 2
set style line 1 linecolor "#0072b2" linewidth 2 pointtype 7 pointsize 0.6
set style line 2 linecolor "gray50" dashtype 2

set title "Time for each commit, in µs"
set xlabel "peers"
set xtics (3, 5, 9, 15, 63)
plot [2.5:75] "$work/peers" with linespoints linestyle 1 title "measured", \
    peers_min_y * x / peers_min_x linestyle 2 title "proportional"

set title "Time for ringside check, in seconds"
set xlabel "operations in the history"
set xtics ("10,000" 1e4, "100,000" 1e5, "1,000,000" 1e6)
plot [7e3:1.5e6] "$work/check" with linespoints linestyle 1 title "measured", \
    check_min_y * x / check_min_x linestyle 2 title "proportional"
END
