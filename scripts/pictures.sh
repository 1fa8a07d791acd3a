#!/bin/sh
# scripts/pictures.sh PROGRAM FOLDER - draw the README's pictures with Ringside itself.
set -e
export LC_ALL=C.UTF-8 # otherwise, Ringside draws in ASCII
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
plans=$(dirname "$0")/../docs
"$1" sim --lanes "$2/lanes.svg" "$plans/lanes.plan" >/dev/null
"$1" sim --record "$work/run.rec" "$plans/pictures.plan" >/dev/null

# The first picture shows these moments one after the other, each for the given tenths of a second. The first election is
# in slow motion, as in `ringside up`. Viewers without animations show only the moment `still`.
moments="999ms:10 1003ms:7 1006ms:7 1011ms:7 1015ms:7 1020ms:7 1026ms:15 1209ms:25 2700ms:25 2905ms:25 5013ms:25 6s:25 7146ms:25"
still=1011ms
total=0
for moment in $moments; do total=$((total + ${moment#*:})); done

show() { "$1" play "$work/run.rec" --at "$2" --svg cluster --size 120x40 >"$work/frame.svg"; }
{
    show "$1" 0
    head -n 3 "$work/frame.svg" # the <svg> element, its style and the background
    echo "<style>g{visibility:hidden;animation:${total}00ms step-end infinite}"
    echo "@media(prefers-reduced-motion){g{animation:none!important}}.still{visibility:visible}</style>"
    start=0
    for moment in $moments; do
        time=${moment%:*} end=$((start + ${moment#*:}))
        echo "<style>@keyframes at$time{0%{visibility:hidden}$((100 * start / total))%{visibility:visible}"
        echo "$((100 * end / total))%,100%{visibility:hidden}}</style>"
        echo "<g class=\"$([ "$time" != "$still" ] || echo still)\" style=\"animation-name:at$time\">"
        show "$1" "$time"
        sed '1,3d;$d' "$work/frame.svg"
        echo "</g>"
        start=$end
    done
    echo "</svg>"
} >"$2/dashboard.svg"
