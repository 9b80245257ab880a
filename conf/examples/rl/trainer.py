"""The trainer: it makes one policy-gradient step for each batch that a worker sends, and answers with the new weights."""

import os
from pathlib import Path
from queue import Queue
from threading import Thread
from typing import Any

import peers
import torch
from policy import Policy

STEPS = 600

policy = Policy()
optimizer = torch.optim.Adam(policy.parameters(), lr=0.005)
batches: Queue[Any] = Queue(1)
first = 1

if resumed := os.environ["SURESTATE_CHECKPOINT"]:
    saved = torch.load(resumed)
    policy.load_state_dict(saved["policy"])
    optimizer.load_state_dict(saved["optimizer"])
    first = int(Path(resumed).name) + 1
    print(f"resuming from step {first - 1}")


def receive(batch: Any) -> Any:
    if batch:
        batches.put(batch)
    return {name: values.tolist() for name, values in policy.state_dict().items()}


def save(step: int) -> None:
    """A step counts once it has its number as its name."""
    directory = Path(os.environ["SURESTATE_CHECKPOINT_DIR"])
    torch.save({"policy": policy.state_dict(), "optimizer": optimizer.state_dict()}, directory / "new")
    (directory / "new").rename(directory / str(step))


Thread(target=peers.server(receive).serve_forever, daemon=True).start()
for step in range(first, STEPS + 1):
    batch = batches.get()
    samples, rewards = torch.tensor(batch["samples"]), torch.tensor(batch["rewards"])
    # An answer is compared with the others to the same prompt, as in GRPO.
    advantages = ((rewards - rewards.mean(1, keepdim=True)) / (rewards.std(1, keepdim=True) + 1e-6)).flatten()
    answers = policy(samples[:, :2])
    loss = -(advantages * answers.log_prob(samples[:, 2])).mean() - 0.3 * answers.entropy().mean()
    optimizer.zero_grad()
    loss.backward()
    optimizer.step()
    if step % 100 == 0:
        save(step)
        print(f"step {step}: mean reward {rewards.mean():.2f}")
