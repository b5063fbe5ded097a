# A sweep as a Kubernetes Indexed Job: each pod runs its share of the seeds and leaves its result
# file on a volume that all pods see. The image is that of the Dockerfile beside this file.
#
# completions and LAB_SHARDS are how many shares there are: change both. Then, when the Job is
# done, in a pod with the same volume: lab merge /results
#
# All pods must run the same code, so give each image a tag of its own, and each sweep an empty
# folder. With cgroup v2, a pod that exceeds its memory loses all its processes. A seed that does so
# each time leaves its share incomplete: raise the limit.
apiVersion: batch/v1
kind: Job
metadata:
  name: lab-sweep
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  backoffLimitPerIndex: 5 # a pod that was killed is started again, and goes on where it was
  podFailurePolicy:
    rules:
      # The first rule that matches decides. A drained pod that has a failed seed also exits with
      # 1, but must still run its other seeds.
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
      - action: FailIndex # 1: a seed failed, and will again; 2 and above can be tried again
        onExitCodes:
          containerName: lab
          operator: In
          values: [1]
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: lab
          image: registry.example.com/lab:1
          workingDir: /src
          command: [lab, run, raft, -seeds, "100000", -jobs, "2", -shard, env, -result, /results/$(JOB_COMPLETION_INDEX).jsonl]
          env:
            - name: LAB_SHARDS
              value: "16"
          resources:
            requests: {cpu: "2", memory: 2Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: results, mountPath: /results}
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: lab-results # ReadWriteMany
