# Run ten million seeds in 64 shards, on Kubernetes 1.29 or later. Push the image of the Containerfile to your registry,
# and create the claim `results`, which all pods must be able to mount at once (ReadWriteMany).
#
#     kubectl apply -f examples/kubernetes-job.yaml
#     ringside sim --merge /results/*.json    # afterwards, wherever the volume is mounted
#
# The API server of Kubernetes 1.34 accepts this job, and its command works in the image. It has not run in a cluster.
apiVersion: batch/v1
kind: Job
metadata:
  name: ringside
spec:
  completionMode: Indexed
  completions: 64
  parallelism: 16
  backoffLimitPerIndex: 1 # a failed shard does not cancel the others
  podFailurePolicy:
    rules:
      - action: Ignore # an evicted shard starts again
        onPodConditions: [{ type: DisruptionTarget, status: "True" }]
      - action: FailIndex # the shard has found a bug, and would only find it again
        onExitCodes: { operator: In, values: [2, 3] }
  template:
    spec:
      restartPolicy: Never
      securityContext:
        fsGroup: 1000 # lets the image's user write to the volume
      containers:
        - name: sim
          image: registry.example.com/ringside
          # With exec, SIGTERM reaches Ringside, which then writes its results so far.
          command:
            - sh
            - -c
            - >-
              exec ringside sim --seeds 1..10000000 --strict --shard /64 --jobs 1
              --json /results/$JOB_COMPLETION_INDEX.json --record /results/$JOB_COMPLETION_INDEX.rec
          resources:
            requests: { cpu: 1, memory: 512Mi }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes: [{ name: results, persistentVolumeClaim: { claimName: results } }]
