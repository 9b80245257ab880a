"""Runs as a task of a job with maxChildren, without any configuration."""

import os
import time
from pathlib import Path

import surestate

client, me = surestate.Client(timeout=120), os.environ["SURESTATE_JOB_UID"]
small = {"resources": {"cpu": "10m", "memory": "64Mi"}}

steps = Path(os.environ["SURESTATE_CHECKPOINT_DIR"])
(steps / "new").mkdir()
(steps / "new/weights").write_text("weights of step 7\n")
(steps / "new").rename(steps / "7")
while "checkpoint" not in client.get(me)["status"]:
    time.sleep(0.1)

child = client.submit(
    small,
    name="eval-7",
    command="cat note $SURESTATE_DATA_MODEL/weights; id -un",
    upload=os.environ["SURESTATE_UPLOAD"],
    dataSets=[{"name": "model", "checkpoint": f"{me}@7"}],
)
client.wait(child)
print("".join(client.logs(child)), end="")
client.wait(child, check=True)

client.submit(small, name="running", command="sleep 600")
client.submit(small, name="sweep", command="true", array={"indices": "0-9"}, held=True)
print("jobs:", *(job["name"] for job in client.list()), flush=True)

# The test replaces the leader, and then cancels this child.
client.wait(client.submit(small, name="gate", command="true", held=True))
print("workers:", client.resize(me, 2, group="workers")["groups"][1]["targetCount"])
