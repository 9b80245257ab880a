"""A rollout worker: it samples answers from the newest policy, has them rewarded, and sends them to the trainer."""

import time

import peers
import torch
from policy import DIGITS, Policy

PROMPTS, SAMPLES = 64, 16

policy = Policy()
weights = peers.call("trainer", None)
while True:
    policy.load_state_dict({name: torch.tensor(values) for name, values in weights.items()})
    prompts = torch.randint(DIGITS, (PROMPTS, 2)).repeat_interleave(SAMPLES, 0)
    samples = torch.column_stack([prompts, policy(prompts).sample()]).tolist()
    # A real model takes its time here.
    time.sleep(0.1)
    rewards = torch.tensor(peers.call("reward", samples)).view(PROMPTS, SAMPLES)
    weights = peers.call("trainer", {"samples": samples, "rewards": rewards.tolist()})
