#!/usr/bin/env bash
# Usage: slurm.sh OPTION...
# Run `ringside sim OPTION...` as a job array of Slurm, and exit with the verdict.
# After an interruption, the same command with RESUME=1 runs only the missing shards.
#     SBATCH_PARTITION=short slurm.sh --node ./raft.py --seeds 1..10000
# README.md explains the variables WORKERS, SHARDS and FILES.

# shellcheck source-path=SCRIPTDIR disable=SC1091,SC2154 # common.sh sets the variables
source "$(dirname "$(realpath "$0")")/common.sh"

check_engine() { needs sbatch squeue scancel; }

# Slurm requeues the tasks of a dead node by itself. After any other accident, a task must ask for that.
submit() {
    local IFS=,
    sbatch --job-name="$name" --array="$*${WORKERS:+%$WORKERS}" --requeue \
        --output="$inbox/%a" --open-mode=truncate >/dev/null <<END
#!/bin/sh
bash $job/shard.sh \$SLURM_ARRAY_TASK_ID/$shards && exit
[ \${SLURM_RESTART_COUNT:-0} -ge 2 ] || scontrol requeue \${SLURM_ARRAY_JOB_ID}_\$SLURM_ARRAY_TASK_ID
exit 1
END
}

states() { squeue --me --all --name="$name" --array --noheader --format=%T | tr '[:upper:]' '[:lower:]'; }

remove() { scancel --user="$UID" --name="$name"; }

run_campaign "$@"
