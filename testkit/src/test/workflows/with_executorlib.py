import os
import subprocess
import sys
from pathlib import Path

from executorlib import SlurmClusterExecutor, SlurmJobExecutor


def square(x):
    import os

    assert "SLURM_JOB_ID" in os.environ
    return x * x


if "SLURM_JOB_ID" in os.environ:
    with SlurmJobExecutor(max_workers=1, hostname_localhost=True) as steps:
        Path("step").write_text(str(steps.submit(square, 4).result()))
else:
    with SlurmClusterExecutor(cache_directory="cache") as jobs:
        first = jobs.submit(square, 3).result()
    subprocess.run(["sbatch", "--wait", "--mem=2G", "--wrap", f"{sys.executable} {__file__}"], check=True)
    print("squares:", [first, int(Path("step").read_text())])
