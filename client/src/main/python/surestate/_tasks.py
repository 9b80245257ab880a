"""What a job's JSON says about its tasks."""

from __future__ import annotations

from ._types import Job, Task


def is_finished(job: Job) -> bool:
    return job["status"]["phase"] in ("SUCCEEDED", "FAILED", "CANCELLED")


def has_started(task: Task) -> bool:
    return "node" in task and task["state"] not in ("PENDING", "ALLOCATED", "STARTING")


def shown_attempt(task: Task) -> int:
    """Returns the newest attempt, or the failed one before it if the newest has not come beyond its backoff."""
    waited = "failures" in task and "started" not in task and task["state"] not in ("STARTING", "FAILED")
    return task["attempt"] - waited


def label(task: Task) -> str:
    return f"{task['group']}/{task['index']}"


def path(job: Job, task: Task) -> str:
    return f"jobs/{job['uid']}/tasks/{label(task)}"


def select(job: Job, group: str, index: int | None) -> list[Task]:
    """A job that waits as an element of an array, or for another region, has no tasks yet."""
    if "array" in job["status"]:
        raise ValueError(f"job: {job['name']} is an array (expected: one of its elements, {job['name']}_INDEX)")
    tasks = job.get("tasks", [])
    chosen = [task for task in tasks if group in ("", task["group"]) and index in (None, task["index"])]
    if tasks and not chosen:
        raise ValueError(f"task: {group or '*'}/{'*' if index is None else index} (expected: a task of {job['name']})")
    return chosen
