#!/bin/sh
# scripts/campaign.sh RINGSIDE SECONDS - test for about SECONDS. Run new seeds with Ringside's own Raft, and 10,000 seeds
# per hour with examples/raft.py. Then explore larger clusters, run the plans on real processes, and fuzz. Run by `make
# campaign`. Prints each failure with its seed and a shrunk plan, and exits with 1 if there was any.
ringside=$1
seconds=$2
first=${FIRST:-$(($(date +%s) * 1000))} # each campaign uses new seeds; set FIRST to repeat a campaign
verdict=0
[ "$seconds" -ge 20 ] || { echo "campaign: at least 20 seconds are needed"; exit 1; }
share() { echo $((seconds * $1 / 100)); }
step() { echo "== $1 ($2 s)"; }

step "seeds from $first on" "$(share 25)"
"$ringside" sim --seeds "$first..$((first + 100000000))" --for "$(share 25)s" --all || verdict=1

seeds=$((seconds * 10000 / 3600))
echo "== $seeds seeds with the nodes of examples/raft.py"
"$ringside" sim --node examples/raft.py --seeds "$first..$((first + seeds - 1))" --all || verdict=1

step "exploration" "$(share 20)"
for bounds in "-n 2 --timeouts 4 --proposals 3 --crashes 2" "-n 3 --crash-before-save" "-n 3 --noop --proposals 2" "-n 4 --drops 0 --crashes 0" \
    "-n 3 --pre-vote --drops 0" "-n 3 --changes 1 --timeouts 2 --proposals 0 --drops 0 --pre-vote" \
    "-n 3 --voters 2 --changes 2 --timeouts 2 --snapshots 1 --proposals 0 --drops 0 --duplicates 0"; do
    out=$(timeout "$(($(share 20) / 7 + 1))" "$ringside-explore" $bounds)
    # These searches go as deep as time and memory allow.
    case $?:$out in 0:* | *:*incomplete:*) ;; *) verdict=1 ;; esac
    echo "$out"
done

step "plans on real processes" "$(share 20)"
end=$(($(date +%s) + $(share 20)))
round=0
while [ "$(date +%s)" -lt "$end" ]; do
    round=$((round + 1))
    "$ringside" run --seed "$((first + round))" plans/*.plan >"${TMPDIR:-/tmp}/ringside-campaign.$$" ||
        { verdict=1; cat "${TMPDIR:-/tmp}/ringside-campaign.$$"; }
    rm -f "${TMPDIR:-/tmp}/ringside-campaign.$$"
done
echo "$round rounds of $(ls plans/*.plan | wc -l) plans"

if command -v clang-22 >/dev/null; then
    step "fuzzing" "$(share 10)"
    make -s fuzz FUZZ_TIME="$(($(share 10) / 7 + 1))" || verdict=1
else
    echo "== no fuzzing, because clang-22 is missing"
fi
if command -v clang-tidy-22 >/dev/null; then
    echo "== deep static analysis"
    make -s lint LINT_STEPS=225000 || verdict=1
fi
[ $verdict -eq 0 ] && echo "campaign: no failure" || echo "campaign: failed, see the output above"
exit $verdict
