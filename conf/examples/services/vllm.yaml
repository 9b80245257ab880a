# vLLM 0.18 or later. Its flags, probe and gauges were checked against vLLM's source, but this file has not been run on GPUs.
#   ssctl apply -f vllm.yaml
service:
  name: vllm
  minReady: 1
  template:
    ports: [http]
    resources: {gpu: 2, cpu: 8, memory: 64Gi}
    image: vllm/vllm-openai:v0.18.0
    # Without --shutdown-timeout, SIGTERM aborts the answers in progress.
    command: >-
      exec vllm serve Qwen/Qwen3-8B --tensor-parallel-size 2
      --host 0.0.0.0 --port $SURESTATE_PORT_HTTP --shutdown-timeout 110
    stopGrace: 2m
  readiness: {path: /health}
  rollout: {stableAfter: 1m}
  scaling:
    min: 1
    max: 4
    metrics: ["vllm:num_requests_running", "vllm:num_requests_waiting"]
    target: 32
