"""Prints the batch script of NeMo Run's Ray template, whose sources are the argument, with the options that NeMo Run gives it."""

import os
import sys
from pathlib import Path

from jinja2 import Template

here = os.getcwd()
# The image has only a stand-in for Ray, and takes its shell from the node.
mounts = ",".join(f"{path}:{path}" for path in [here, "/usr", "/lib", "/lib64"] if os.path.exists(path))
print(
    Template(Path(sys.argv[1], "nemo_run/run/ray/templates/ray.sub.j2").read_text()).render(
        sbatch_flags=["#SBATCH --nodes=2 --ntasks-per-node=1 --cpus-per-task=2 --mem=1G --output=job.out"],
        env_vars=["export CPUS_PER_WORKER=2"],
        cluster_dir=here,
        log_dir=here,
        ray_log_prefix="ray-",
        num_retries=1,
        common_srun_args="--container-image=./tiny.sqsh --no-container-mount-home --mpi=pmix -A=research -p=all "
        f"--container-mounts={mounts} --container-workdir={here}",
        command="pwd",
    )
)
