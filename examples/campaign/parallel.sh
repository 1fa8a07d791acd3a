#!/usr/bin/env bash
# Usage: parallel.sh OPTION...
# Run `ringside sim OPTION...` with GNU parallel, and exit with the verdict.
# After an interruption, the same command with RESUME=1 runs only the missing shards.
#     PARALLEL='-S host1,host2' parallel.sh --node ./raft.py --seeds 1..10000
# README.md explains the variables WORKERS, SHARDS and FILES.

# shellcheck source-path=SCRIPTDIR disable=SC1091,SC2154 # common.sh sets the variables
source "$(dirname "$(realpath "$0")")/common.sh"

POLL_SECONDS=${POLL_SECONDS:-2}
pid=""

check_engine() { needs parallel; }

# setpriv ends GNU parallel if this script is killed. The shards then get five seconds to delete their files.
submit() {
    setpriv --pdeathsig TERM parallel ${WORKERS:+--jobs "$WORKERS"} --retries 3 --termseq TERM,5000,KILL,25 \
        --basefile "$job/shard.sh" --basefile "$job/inputs.tgz" --cleanup --results "$inbox/{}" \
        exec bash "$job/shard.sh" "{}/$shards" ::: "$@" \
        >/dev/null 2> >(grep -v 'ignored as there are no remote' >"$inbox/parallel.log") &
    pid=$!
}

states() { if kill -0 "$pid" 2>/dev/null; then echo -; fi; }

remove() { if kill "$pid" 2>/dev/null; then wait "$pid" || true; fi; }

run_campaign "$@"
