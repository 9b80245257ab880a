# Four processes that count up together, publish checkpoints, and begin again where the newest committed one left off.
#   ssctl job submit -f conf/examples/count-up.yaml --wait
name: count-up
type: AI_TRAINING            # AI_TRAINING | HPC | INFERENCE | SERVICE | BATCH
groups:
  - name: worker
    count: 4                 # gang: all four or none
    resources: {cpu: 100m, memory: 16Mi}
    command:
      - sh
      - -c
      - |
        n=0
        if [ -n "$SURESTATE_CHECKPOINT" ]; then n=$(cat "$SURESTATE_CHECKPOINT"); fi
        echo "attempt $SURESTATE_ATTEMPT begins at $n"
        while [ "$n" -lt "$TARGET" ]; do
          sleep 0.5
          n=$((n + 1))
          echo "$n"
          if [ $((n % 4)) -eq 0 ]; then
            echo "$n" >"$SURESTATE_CHECKPOINT_DIR/new-$SURESTATE_ATTEMPT"
            mv "$SURESTATE_CHECKPOINT_DIR/new-$SURESTATE_ATTEMPT" "$SURESTATE_CHECKPOINT_DIR/$n"
          fi
        done
    env: {TARGET: "20"}
retry: {maxAttempts: 5, backoff: 2s}
checkpoint: {interval: 2s}
