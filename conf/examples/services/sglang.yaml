# SGLang. Its flags, probe and gauges were checked against SGLang's source, but this file has not been run on GPUs.
#   ssctl apply -f sglang.yaml
service:
  name: sglang
  minReady: 1
  template:
    ports: [http]
    resources: {gpu: 2, cpu: 8, memory: 64Gi}
    image: lmsysorg/sglang:latest
    command: >-
      exec python3 -m sglang.launch_server --model-path Qwen/Qwen3-8B --tp-size 2
      --host 0.0.0.0 --port $SURESTATE_PORT_HTTP --enable-metrics
    # By default /health generates a token, which can take 20 s on a busy replica.
    env: {SGLANG_ENABLE_HEALTH_ENDPOINT_GENERATION: "0"}
    # After SIGTERM, SGLang waits for its requests without a limit of its own.
    stopGrace: 2m
  readiness: {path: /health}
  rollout: {stableAfter: 1m}
  scaling:
    min: 1
    max: 4
    # With priority scheduling, each gauge has a series for the total and one for each priority.
    metrics: ['sglang:num_running_reqs{priority=""}', 'sglang:num_queue_reqs{priority=""}']
    target: 32
