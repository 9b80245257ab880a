"""The time of a round, the times of jobs at it, and the scheduler's timer."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, overload

from . import messages
from ._proto import enum

_RUNNING = enum("JOB_PHASE_RUNNING")


class AssignableProperty:
    """It is computed at each read, until a scheduler stores a value of its own under that name."""

    def __init__(self, compute: Callable[[Any], int]) -> None:
        self._compute = compute
        self.__doc__ = compute.__doc__

    @overload
    def __get__(self, job: None, owner: type | None = None) -> AssignableProperty: ...

    @overload
    def __get__(self, job: object, owner: type | None = None) -> int: ...

    def __get__(self, job: object, owner: type | None = None) -> AssignableProperty | int:
        return self if job is None else self._compute(job)


class Clock:
    """It is not thread-safe.

    now_millis: cluster time of the round. wall_offset_millis: what makes a timestamp of it.
    wake_millis: cluster time at which the timer is due, or 0.
    """

    def __init__(self) -> None:
        self.now_millis = 0
        self.wall_offset_millis = 0
        self.wake_millis = 0

    def is_due(self, millis: int) -> bool:
        return 0 < self.wake_millis <= millis

    def run_millis(self, job: messages.Job) -> int:
        status = job.status
        # A job that an earlier release has retried records only the runs whose work was kept.
        earlier = int(status.earlier_attempts_millis or status.productive_millis)
        if status.phase != _RUNNING:
            return earlier
        since = status.allocated_cluster_millis or status.allocated_millis - self.wall_offset_millis
        return earlier + max(0, self.now_millis - int(since))

    def waited_millis(self, job: messages.Job) -> int:
        return max(0, self.now_millis + self.wall_offset_millis - int(job.created_millis) - self.run_millis(job))
