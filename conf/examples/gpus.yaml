# Two groups placed in one atomic plan; needs a cluster with GPUs, or: ssctl dev --fake-nodes 100x8
name: train
type: AI_TRAINING
groups:
  - name: worker
    count: 16
    resources:
      cpu: 8
      memory: 64Gi
      devices: [{kind: GPU, count: 8}]
    command: ["python3", "train.py"]
  - name: logger
    count: 1
    resources: {cpu: 500m, memory: 1Gi}
    command: ["python3", "log.py"]
retry: {maxAttempts: 10, backoff: 10s}
checkpoint: {interval: 10m, where: /shared/checkpoints}
