"""Uses TorchX in the way that the argument names."""

import json
import subprocess
import sys
import time

from torchx import specs
from torchx.runner import get_runner
from torchx.schedulers.api import Stream

runner = get_runner()


def role(name, replicas, script, retries=0):
    return specs.Role(
        name=name,
        image="",
        entrypoint="sh",
        args=["-c", script],
        env={"WHO": f"{name} {specs.macros.replica_id}"},
        num_replicas=replicas,
        max_retries=retries,
        resource=specs.Resource(cpu=1, gpu=0, memMB=512),
    )


def submit(*roles):
    return runner.run(specs.AppDef("test", list(roles)), "slurm", {"time": "4"})


def log(handle, name, replica, stream):
    return [line.strip() for line in runner.log_lines(handle, name, replica, streams=stream)]


def logs():
    greet = "echo out of $WHO; echo err of $WHO >&2"
    job = submit(role("leader", 1, greet), role("worker", 2, greet))
    status = runner.wait(job, wait_interval=1)
    replicas = {each.role: [replica.id for replica in each.replicas] for each in status.roles}
    print(status.state, replicas)
    for name, ids in replicas.items():
        for replica in ids:
            print(f"{name} {replica}:", log(job, name, replica, Stream.STDOUT), log(job, name, replica, Stream.STDERR))


def cancel():
    job = submit(role("leader", 1, "sleep 600"), role("worker", 1, "sleep 600"))
    while runner.status(job).state != specs.AppState.RUNNING:
        time.sleep(1)
    # Newer versions of TorchX read these fields.
    for part in json.loads(subprocess.check_output(["squeue", "--json", "-j", job.rpartition("/")[2]]))["jobs"]:
        for node in part["job_resources"]["nodes"]["allocation"]:
            print(part["name"], part["het_job_offset"]["number"], node["cpus"]["used"])
    runner.cancel(job)
    number = job.rpartition("/")[2]
    while subprocess.check_output(["squeue", "-h", "-j", number]):
        time.sleep(1)
    # TorchX 0.7 knows neither "CANCELLED by UID" nor a state that is a list, both of which Slurm 24.11 prints.
    listed = json.loads(subprocess.check_output(["sacct", "--json", "-S1970-01-01-00:00:01"]))["jobs"]
    print([each["state"]["current"] for each in listed if str(each["job_id"]) == number])


def retry():
    job = submit(role("retry", 1, 'test "$SLURM_RESTART_COUNT" = 1', retries=1))
    print(runner.wait(job, wait_interval=1).state)


{"logs": logs, "cancel": cancel, "retry": retry}[sys.argv[1]]()
