# A job for the example schedulers; needs a cluster with GPUs, or: ssctl dev --fake-nodes 20x8
name: train
scheduler: best-fit
groups:
  - name: worker
    count: 4
    resources:
      cpu: 4
      memory: 16Gi
      devices: [{kind: GPU, count: 2}]
    command: ["python3", "train.py"]
