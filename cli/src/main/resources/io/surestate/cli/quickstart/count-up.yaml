name: count-up
type: AI_TRAINING
groups:
  - name: worker
    count: 4                # a gang: all four run or none
    resources: {cpu: 100m, memory: 16Mi}
    command: ["sh", "@DIRECTORY@/count.sh"]
    env: {TARGET: "24", EVERY: "4"}
retry: {maxAttempts: 3, backoff: 1s}
checkpoint: {interval: 2s}
