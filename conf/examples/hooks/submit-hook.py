#!/usr/bin/python3 -I
"""A submit hook with the usual rules of a job_submit.lua. Keep the ones that your site needs."""

import json
import sys
from typing import Any

Json = dict[str, Any]

GPU_PARTITION = "gpu"
CPUS_PER_GPU_MAX = 16
TIME_LIMIT_SECONDS_DEFAULT = 3600
# A job that names no QOS gets the first whose limit, in hours, covers it.
QOS_BY_HOURS = [(6, "short"), (24, "medium"), (168, "long")]
# A job that works in one of these directories needs a node with that label.
LABEL_BY_DIRECTORY = {"/scratch1/": "scratch1", "/scratch2/": "scratch2"}


class Refusal(Exception):
    """Its text is shown to the user."""


def gpus(group: Json) -> int:
    return sum(device["count"] for device in group["devices"] if device["kind"] == "gpu")


def check(job: Json) -> None:
    groups: list[Json] = job["groups"]
    if GPU_PARTITION in job["class"].split(",") and not any(map(gpus, groups)):
        raise Refusal(f"the partition {GPU_PARTITION} is for jobs with GPUs; add --gpus")
    for group in groups:
        if 0 < gpus(group) * CPUS_PER_GPU_MAX * 1000 < group["cpuMillicores"]:
            raise Refusal(f"request at most {CPUS_PER_GPU_MAX} CPUs for each GPU")
        if group["output"].startswith("/home/"):
            raise Refusal("write the job's output to /scratch1 or /scratch2, not to /home")


def amendments(job: Json) -> Json:
    seconds = job["timeLimitSeconds"] or TIME_LIMIT_SECONDS_DEFAULT
    amend: Json = {"timeLimitSeconds": seconds}
    if not job["class"] and any(map(gpus, job["groups"])):
        amend["class"] = GPU_PARTITION
    if not job["qos"]:
        fitting = [qos for hours, qos in QOS_BY_HOURS if seconds <= hours * 3600]
        if not fitting:
            raise Refusal(f"request at most {QOS_BY_HOURS[-1][0]} hours")
        amend["qos"] = fitting[0]
    amend["addNodeSelector"] = [
        label
        for directory, label in LABEL_BY_DIRECTORY.items()
        if any((group["workingDir"] + "/").startswith(directory) for group in job["groups"])
    ]
    return amend


def answer(request: Json) -> Json:
    try:
        check(request["job"])
        return {"allow": True, "amend": amendments(request["job"])}
    except Refusal as refusal:
        return {"allow": False, "message": str(refusal)}


if __name__ == "__main__":
    json.dump(answer(json.load(sys.stdin)), sys.stdout)
