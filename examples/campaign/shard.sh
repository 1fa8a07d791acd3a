#!/usr/bin/env bash
# shard.sh I/N [OPTION...] - run one shard on a worker, in a copy of the user's files from inputs.tgz.
# Every engine can bring a job's output back, so the result is printed, as an archive in base64.
# Exits with 0 after any verdict, because a retry would only find the same bug again.
set -euo pipefail
shard=${1%/*}
work=$(mktemp -d)

# Ringside caches a program for each folder of Go code, and this copy's folder is never used again.
clean_up() {
    local stamp
    rm -rf "$work"
    while IFS= read -r stamp; do
        rm -rf "${stamp%.stamp}"{,-files,.stamp}
    done < <(grep -lsF "/${work##*/}/files/" "${XDG_CACHE_HOME:-${HOME:-}/.cache}"/ringside/go-*/*.stamp)
}
trap clean_up EXIT
trap 'exit 1' HUP INT TERM # the signal may also have killed a node, which is not the node's fault

tar -xzf "$(dirname "$0")/inputs.tgz" -C "$work" --no-same-owner
mapfile -d '' settings <"$work/settings"
directory=$work/files${settings[0]} results=${settings[1]} first_run_passes=${settings[2]} options=("${settings[@]:3}")
mkdir -p "$directory" "$work/$shard"

sim() { (cd "$directory" && exec ringside sim --jobs 1 "${options[@]}" "$@" </dev/null 2>&1); }
give_up() { echo "shard $shard on $HOSTNAME: $1" >&2; exit 1; }

code=0
cd "$work/$shard"
TMPDIR=$PWD sim --shard "$@" --json "$PWD/result.json" >output.txt || code=$?

# Code 1 can also mean that these seeds have tested too little, which only the sum of all shards can tell.
has_ended() { grep -qs '"fingerprint"' result.json && ! grep -qE '"stopped_by":"(signal|error)"' result.json; }
if ((code > 3)) || { ((code == 1)) && ! has_ended; }; then give_up "exit code $code: $(tail -n 1 output.txt)"; fi

# A node also crashes if this worker lacks its interpreter or a library, but then even in a run that is known to pass.
if [[ $first_run_passes == true ]] && grep -q '"invariant":"crash"' result.json; then
    TMPDIR=$work sim --for 0s --jobs 1 --no-shrink --no-blame --json "$work/first.json" >/dev/null || true
    if grep -q '"invariant":"crash"' "$work/first.json"; then
        give_up "the node does not work here: $(grep -oP '"failure":"\K(\\.|[^"])*' "$work/first.json" | sed -n 1p)"
    fi
fi

sed -i "s|$work/$shard/|$results/$shard/|g" output.txt result.json
if [[ -v MAX_BYTES ]] && (($(tar -cz . | wc -c) > MAX_BYTES)); then
    rm -f ./*.rec ./*.log
    echo "the recordings and logs were too large to send; run the plans to get them" >>output.txt
fi
tar -cz -C "$work" "$shard" | base64 | sed 's/^/result: /'
echo "result ends"
