#!/usr/bin/env bash
# Usage: kubernetes.sh OPTION...
# Run `ringside sim OPTION...` as a job of Kubernetes, and exit with the verdict.
# After an interruption, the same command with RESUME=1 runs only the missing shards.
#     IMAGE=example.com/ringside kubernetes.sh --node ./raft.py --seeds 1..10000
# README.md explains the variables WORKERS, SHARDS and FILES.

# shellcheck source-path=SCRIPTDIR disable=SC1091,SC2154 # common.sh sets the variables
source "$(dirname "$(realpath "$0")")/common.sh"

check_engine() {
    needs kubectl
    [[ -n ${IMAGE:-} ]] || die "expected IMAGE, the name of Ringside's image (docs/install.md)"
}

submit() {
    (($(cat "$job"/* | wc -c) < 1 << 20)) || die "the files exceed 1 MiB; put the large ones into the image's PATH"
    kubectl create configmap "$name" --from-file="$job" >/dev/null || return
    kubectl create -f - >/dev/null <<END
apiVersion: batch/v1
kind: Job
metadata: { name: $name }
spec:
  completionMode: Indexed
  completions: $#
  parallelism: ${WORKERS:-16}
  backoffLimitPerIndex: 2
  podFailurePolicy: # an eviction does not count as an attempt
    rules: [{ action: Ignore, onPodConditions: [{ type: DisruptionTarget, status: "True" }] }]
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1 # an unfinished shard has nothing to save
      volumes: [{ name: job, configMap: { name: $name } }]
      containers:
        - name: shard
          image: "$IMAGE"
          command: [bash, -c, 'missing=($*); exec bash /job/shard.sh \${missing[JOB_COMPLETION_INDEX]}/$shards']
          env: [{ name: MAX_BYTES, value: "4000000" }] # the kubelet keeps only 10 MiB of a log
          volumeMounts: [{ name: job, mountPath: /job }]
          resources: { requests: { cpu: 1, memory: 512Mi } }
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
END
}

pods() { kubectl get pods --selector="job-name=$name" "$@"; }

states() {
    kubectl get job "$name" --ignore-not-found -o json |
        jq -r 'select(any(.status.conditions[]?; .type == "Complete" or .type == "Failed") | not) | "-"' || return
    pods --field-selector=status.phase!=Succeeded,status.phase!=Failed -o json | jq -r '.items[]
        | select(.metadata.deletionTimestamp | not) | .status | .containerStatuses[0].state.waiting.reason // .phase'
}

fetch() {
    local pod
    for pod in $(pods --field-selector=status.phase!=Pending,status.phase!=Running -o name 2>/dev/null); do
        if [[ ! -e $inbox/${pod#*/} ]] && kubectl logs "$pod" >"$scratch/log" 2>"$inbox/kubectl.log"; then
            mv "$scratch/log" "$inbox/${pod#*/}"
        fi
    done
}

remove() { kubectl delete job,configmap "$name" --ignore-not-found >/dev/null; }

run_campaign "$@"
