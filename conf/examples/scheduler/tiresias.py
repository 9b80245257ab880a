"""Tiresias (Gu et al., NSDI 2019): jobs that have had little GPU time preempt those that have had much.

It needs no estimate of run times. The arguments are the GPU hours after which a job drops to the next queue.
"""

from __future__ import annotations

import sys

from surestate.scheduler import PendingJob, Round, RunningJob, run

HOUR_MILLIS = 3_600_000
LIMITS = sorted(float(hours) for hours in sys.argv[1:]) or [1, 10, 100]


def service(job: PendingJob | RunningJob) -> float:
    """The GPU hours that the job has had."""
    return job.device_milli / 1000 * job.run_millis / HOUR_MILLIS


def queue(job: PendingJob | RunningJob) -> int:
    return sum(service(job) >= limit for limit in LIMITS)


def place(round: Round, job: PendingJob) -> bool:
    """Places all tasks or none, each on the fullest node that it fits."""
    if job.needs_builtin:
        return round.place_builtin(job)
    for task in job.tasks:
        nodes = [node for node in round.nodes if node.fits(task)]
        if not nodes:
            round.leave_pending(job, f"no node has room for a job of queue {queue(job)}")
            return False
        round.place(task, min(nodes, key=lambda node: node.device_milli))
    return True


def schedule(round: Round) -> None:
    # The last one is the first to go: it is the youngest of the lowest queue.
    running = sorted(round.preemptible, key=queue)
    free = sum(node.device_milli for node in round.nodes)
    for level, job in sorted(((queue(job), job) for job in round.jobs), key=lambda ranked: ranked[0]):
        lower = [other for other in running if queue(other) > level]
        if job.device_milli > free + sum(other.device_milli for other in lower):
            round.leave_pending(job, f"the GPUs are used by jobs of queue {level} or above")
            continue
        victims = []
        while not place(round, job) and lower:
            victims.append(lower.pop())
            round.preempt(victims[-1], f"{job.name} has had less GPU time")
        for victim in victims:
            if not round.reprieve(victim):  # the job has taken some of its resources
                running.remove(victim)
        free = sum(node.device_milli for node in round.nodes)
    # The next decision is due when a job that runs, or has just been placed, drops to the next queue.
    candidates: list[PendingJob | RunningJob] = [*running, *round.jobs] if round.jobs else []
    for other in candidates:
        if other.device_milli and queue(other) < len(LIMITS):
            hours = (LIMITS[queue(other)] - service(other)) / (other.device_milli / 1000)
            round.wake_after(hours * HOUR_MILLIS)


run("tiresias", schedule)
