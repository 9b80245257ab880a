#!/bin/sh
#SBATCH --nodes=1
# Exchanges messages over each RDMA adapter. Like scripts written for Slurm, it asks for none.
echo "locked memory: $(grep 'locked memory' /proc/self/limits | awk '{print $4}')"
for rail in 0 1; do
  port=$((18515 + rail))
  ibv_rc_pingpong --ib-dev rxe$rail --gid-idx 1 --iters "${ITERATIONS:-10}" --size "${BYTES:-4096}" --port $port &
  receiver=$!
  until grep -q ":$(printf %04X $port) 0*:0000 0A" /proc/net/tcp /proc/net/tcp6; do
    kill -0 $receiver || exit
    sleep 1
  done
  if ! ibv_rc_pingpong --ib-dev rxe$rail --gid-idx 1 --iters "${ITERATIONS:-10}" --size "${BYTES:-4096}" --port $port 127.0.0.1; then
    kill $receiver
    exit 1
  fi
  wait $receiver || exit
  echo "rxe$rail: exchanged messages"
done
