import subprocess
import time
from pathlib import Path

import submitit


class Squares(submitit.helpers.Checkpointable):
    """Computes one square in each run, so only a resumed run has both."""

    def __init__(self):
        self.done = []

    def __call__(self):
        if self.done:
            return self.done + [4 * 4]
        self.done.append(3 * 3)
        Path("started").touch()
        time.sleep(600)


executor = submitit.AutoExecutor(folder="logs", cluster="slurm")
executor.update_parameters(timeout_min=10, slurm_signal_delay_s=300)
job = executor.submit(Squares())
while not Path("started").exists():
    time.sleep(0.1)
# Brings the warning of the time limit forward to now.
subprocess.run(["scontrol", "update", f"JobId={job.job_id}", "TimeLimit=5"], check=True)
print("squares:", job.result())
assert "timed-out" in job.stdout(), job.stdout()
