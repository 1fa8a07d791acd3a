#!/bin/sh
# scripts/pictures.sh PROGRAM FOLDER - draw the README's pictures with Ringside itself.
set -e
export LC_ALL=C.UTF-8 # otherwise, Ringside draws in ASCII
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
plans=$(dirname "$0")/../docs
"$1" sim --lanes "$2/lanes.svg" "$plans/lanes.plan" >/dev/null
"$1" sim --record "$work/run.rec" "$plans/pictures.plan" >/dev/null

# The first picture shows these moments one after the other, for three seconds each. Viewers without
# animations show only the moment `still`.
moments="1008ms 1016ms 1209ms 2700ms 2905ms 5013ms 6s 7146ms"
still=2905ms
count=$(echo "$moments" | wc -w)
show() { "$1" play "$work/run.rec" --at "$2" --svg cluster --size 120x40 >"$work/frame.svg"; }
{
    show "$1" 0
    head -n 3 "$work/frame.svg" # the <svg> element, its style and the background
    echo "<style>@keyframes turn{0%{visibility:visible}$((100 / count))%,100%{visibility:hidden}}"
    echo "g{visibility:hidden;animation:turn $((3 * count))s step-end infinite}"
    echo "@media(prefers-reduced-motion){g{animation:none}}.still{visibility:visible}</style>"
    start=$((-3 * count)) # with negative delays, all animations run from the beginning
    for moment in $moments; do
        class=$([ "$moment" != "$still" ] || echo still)
        echo "<g class=\"$class\" style=\"animation-delay:${start}s\">"
        show "$1" "$moment"
        sed '1,3d;$d' "$work/frame.svg"
        echo "</g>"
        start=$((start + 3))
    done
    echo "</svg>"
} >"$2/dashboard.svg"
