# A trainer, rollout workers and a reward server that teach a small policy to add. See docs/start/reinforcement-learning.md.
name: adder
upload: .
ports: [http]
checkpoint: {interval: 10s}
setup:
  command: python3 -m venv --system-site-packages "$SURESTATE_SETUP_DIR" && pip install --disable-pip-version-check -r requirements.txt
  files: [requirements.txt]
groups:
  - name: trainer
    command: [python3, -u, trainer.py]
    resources: {cpu: 500m, memory: 1Gi}
  - name: rollout
    count: 3
    minCount: 1
    restart: TASK
    command: [python3, -u, rollout.py]
    resources: {cpu: 300m, memory: 512Mi}
  - name: reward
    restart: TASK
    command: [python3, -u, reward.py]
    resources: {cpu: 200m, memory: 512Mi}
