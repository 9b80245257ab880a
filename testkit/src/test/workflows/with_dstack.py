"""Submits, follows and cancels a job on two nodes with the client of dstack's Slurm back end, whose sources are the argument."""

import subprocess
import sys
import time
from pathlib import Path
from unittest.mock import MagicMock

sys.path.insert(0, str(Path(sys.argv[1], "src")))
# Only the transport and the models of offers need these.
for name in ["paramiko", "gpuhunt", "typing_extensions", "dstack._internal.utils.ssh"] + [
    f"dstack._internal.core.models.{model}" for model in ["instances", "resources"]
]:
    sys.modules[name] = MagicMock()

from dstack._internal.core.backends.slurm.client import SlurmClient  # noqa: E402


class LocalClient(SlurmClient):
    _client = object()

    def _exec(self, script, timeout):
        done = subprocess.run(["bash"], input=script.encode(), capture_output=True, check=False)
        return done.returncode, done.stdout, done.stderr


client = LocalClient(hostname="", port=0, user="", private_key="")
client.ping()
print(*(f"{node.name}:{node.cpus}" for node in client.get_nodes()))
job = client.submit_batch_script(f"""#!/bin/sh
#SBATCH --no-requeue --partition={",".join(client.get_partitions())} --nodes=2 --ntasks-per-node=1 --cpus-per-task=1 --mem=512M
srun --cpus-per-task=1 --container-image=./tiny.sqsh --container-name=run --container-remap-root --container-writable \\
    --no-container-mount-home sh -c 'echo started; sleep 600'""")
output = Path(f"slurm-{job}.out")
while not (output.exists() and output.read_text().count("started") == 2):
    assert client.get_job_state(job) in ("PENDING", "RUNNING")
    time.sleep(0.2)
print(client.get_job_state(job), client.get_job_partition(job), *(node.name for node in client.get_job_nodes(job)))
client.cancel_job(job)
while client.get_job_state(job):
    time.sleep(0.2)
print(client.get_job_state("999999"))
