# Two services scale independently, and move their caches over NVLink. Both name the same imexChannel, so all their replicas run in one
# NVLink domain and have the same IMEX channel. Put your engine's commands in place of these; the file has not been run on GPUs.
# FAKE_RUN_MILLIS keeps simulated replicas running for a day.
#   ssctl dev --fake-nodes 2xnvl72
#   ssctl apply -f prefill-decode.yaml
#   ssctl service scale decode --replicas 6
#   ssctl get job decode-1
service:
  name: prefill
  replicas: 2
  template:
    imexChannel: kv-cache
    ports: [http]
    env: {FAKE_RUN_MILLIS: "86400000"}
    resources: {gpu: 4, cpu: 16, memory: 128Gi}
    command: exec ./serve --role prefill --port $SURESTATE_PORT_HTTP
  readiness: {path: /health}
---
service:
  name: decode
  replicas: 3
  template:
    imexChannel: kv-cache
    ports: [http]
    env: {FAKE_RUN_MILLIS: "86400000"}
    resources: {gpu: 1, cpu: 8, memory: 64Gi}
    command: exec ./serve --role decode --port $SURESTATE_PORT_HTTP
  readiness: {path: /health}
