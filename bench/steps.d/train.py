"""Trains with gloo, saves every ten steps, and hangs in Python once the file spin-RANK exists."""

import os
import sys
import threading
import time
from pathlib import Path

import torch
import torch.distributed as dist

shared, rank = Path(os.environ["SHARED"]), os.environ["RANK"]
checkpoints = Path(os.environ.get("SURESTATE_CHECKPOINT_DIR") or shared / f"saved-{rank}")
checkpoints.mkdir(exist_ok=True)
resumed = os.environ.get("SURESTATE_CHECKPOINT", max(checkpoints.glob("[0-9]*"), key=lambda saved: int(saved.name), default=""))


def warn() -> None:
    while True:
        print("warning: a request is still pending", file=sys.stderr)
        time.sleep(1)


def load_batch() -> torch.Tensor:
    if (shared / f"spin-{rank}").exists():
        (shared / f"spin-{rank}").unlink()
        while True:
            pass
    time.sleep(0.1)
    return torch.randn(8, 16)


if "WARN" in os.environ:
    threading.Thread(target=warn, daemon=True).start()
dist.init_process_group("gloo")
model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(16, 1))
step = 0
if resumed:
    model.load_state_dict(torch.load(resumed))
    step = int(Path(resumed).name)
(shared / f"pid-{rank}").write_text(f"{os.getpid()} {os.environ['SURESTATE_NODE']}\n")
while True:
    model(load_batch()).sum().backward()
    step += 1
    if rank == "0":
        print("step", step)
        with (shared / f"attempt-{os.environ['SURESTATE_ATTEMPT']}").open("a") as steps:
            print(step, file=steps)
    if step % 10 == 0:
        torch.save(model.state_dict(), checkpoints / "part")
        (checkpoints / "part").rename(checkpoints / str(step))
