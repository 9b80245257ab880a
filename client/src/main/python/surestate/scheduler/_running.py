"""A job that has resources."""

from __future__ import annotations

from collections.abc import Iterable

from . import messages
from ._clock import AssignableProperty, Clock
from ._jobs import type_of


class RunningJob:
    """A job that runs.

    message, allocations: its Job message, and the Allocation messages of its tasks. type: as for a PendingJob.
    cpu_milli, memory_bytes, device_milli: what those hold together.
    """

    def __init__(self, job: messages.Job, allocations: Iterable[messages.Allocation], clock: Clock) -> None:
        self.message = job
        self.type: str = type_of(job)
        self.uid: str = job.uid
        self.name: str = job.name
        self.tenant: str = job.tenant
        self.priority: int = job.spec.priority
        self.allocations = tuple(allocations)
        claims = [one.claim for one in self.allocations]
        self.cpu_milli: int = sum(core.milli for claim in claims for core in claim.cores)
        self.memory_bytes: int = sum(claim.memory_bytes for claim in claims)
        self.device_milli: int = sum(device.milli for claim in claims for device in claim.devices)
        self._clock = clock

    @AssignableProperty
    def run_millis(self) -> int:
        """For how long it has had resources, in all its attempts."""
        return self._clock.run_millis(self.message)

    @AssignableProperty
    def waited_millis(self) -> int:
        """The rest of the time since it was submitted."""
        return self._clock.waited_millis(self.message)
