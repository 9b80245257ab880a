"""The jobs that wait for a scheduler, and their tasks."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import cached_property

from . import messages
from ._clock import AssignableProperty, Clock
from ._proto import enum
from .messages import message

WHOLE = 1000
PENDING = enum("JOB_PHASE_PENDING")
RUNNING = enum("JOB_PHASE_RUNNING")
_TYPES = {
    enum("JOB_TYPE_AI_TRAINING"): "training",
    enum("JOB_TYPE_HPC"): "hpc",
    enum("JOB_TYPE_BATCH"): "batch",
    enum("JOB_TYPE_SERVICE"): "service",
    enum("JOB_TYPE_INFERENCE"): "inference",
}

# Fields of Resources and of DeviceRequest that only the built-in placer assigns.
_BUILTIN_RESOURCES = (
    "network_bits_per_second",
    "countables",
    "storage_bytes",
    "numa_aligned",
    "device_link_bits_per_second",
    "pooled_memory_bytes",
    "pooled_storage_bytes",
    "expansion_memory_bytes",
)
_BUILTIN_DEVICES = ("units", "device_class")


class Task:
    """One task of a job.

    group: its TaskGroup message. index: its place in that group.
    cpu_milli, memory_bytes: what it requests. device_milli: all its devices, in thousandths.
    optional: whether its elastic group can start without it.
    """

    def __init__(self, job: PendingJob, group: messages.TaskGroup, index: int, shape: bytes) -> None:
        self.job = job
        self.group = group
        self.index = index
        self.optional: bool = 0 < group.min_count <= index
        self.cpu_milli: int = group.resources.cpu_millicores
        self.memory_bytes: int = group.resources.memory_bytes
        self.device_milli: int = sum(one.count * (one.share_milli or WHOLE) for one in group.resources.devices)
        # Equal for tasks that fit the same nodes.
        self._shape = shape

    @cached_property
    def required_levels(self) -> frozenset[str]:
        """The topology levels of which one domain must hold its whole group, by the group's own constraints."""
        return _required_levels(self.group.topology)


class PendingJob:
    """A job that waits for a placement.

    message: its Job message. type: one of "training", "hpc", "batch", "service" and "inference", or empty.
    """

    def __init__(self, job: messages.Job, clock: Clock | None = None) -> None:
        self.message = job
        self.type: str = type_of(job)
        self.uid: str = job.uid
        self.name: str = job.name
        self.tenant: str = job.tenant
        self.priority: int = job.spec.priority
        self._clock = clock or Clock()
        # What the library remembers, until the job has another version.
        self._reason: str = job.status.scheduler_reason
        self._report_at = 0.0
        self._backoff = 0.0
        self._retry_at = 0.0
        self._retry_revision = 0
        self._excluded: frozenset[str] = frozenset()
        # Each round sets the test of the nodes that its imexChannel allows, if it has one.
        self._channel_allows: Callable[[messages.Node], bool] | None = None
        # Whether the function has claimed its turn, once a round has had the job.
        self._claims: bool | None = None
        # The hold of the last turn for which it has had a round.
        self._offered_hold = ""
        self._update(job)

    def _update(self, job: messages.Job) -> None:
        """Takes a newer message. Each round reads these of every job, and reading messages is slow."""
        status = job.status
        self.message = job
        self._known_reason: str = status.scheduler_reason
        self._is_claimed: bool = status.HasField("turn")
        self._hold: str = status.turn.hold
        self._not_before_millis: int = status.not_before_millis
        self._moving: bool = status.phase == RUNNING
        vars(self).pop("_requirements", None)

    def _narrow_to(self, held: Iterable[messages.Allocation]) -> None:
        """Drops the optional tasks for which its turn has nothing, since they could exceed a quota."""
        slots = {(one.task.group, one.task.index) for one in held}
        tasks = [task for task in self.tasks if not task.optional or (task.group.name, task.index) in slots]
        self._widen()
        self.tasks = tasks

    def _widen(self) -> None:
        for name in "tasks", "cpu_milli", "memory_bytes", "device_milli":
            vars(self).pop(name, None)

    @property
    def moving(self) -> bool:
        """Whether it runs, and must leave a draining node."""
        return self._moving

    @AssignableProperty
    def run_millis(self) -> int:
        """For how long it has had resources, in all its attempts."""
        return self._clock.run_millis(self.message)

    @AssignableProperty
    def waited_millis(self) -> int:
        """The rest of the time since it was submitted."""
        return self._clock.waited_millis(self.message)

    @cached_property
    def cpu_milli(self) -> int:
        """What its tasks request together."""
        return sum(task.cpu_milli for task in self.tasks)

    @cached_property
    def memory_bytes(self) -> int:
        """What its tasks request together."""
        return sum(task.memory_bytes for task in self.tasks)

    @cached_property
    def device_milli(self) -> int:
        """What its tasks request together."""
        return sum(task.device_milli for task in self.tasks)

    @cached_property
    def tasks(self) -> list[Task]:
        """The tasks that it wants, group after group. In its turn, only as many as the queue allows."""
        return [
            Task(self, group, index, shape)
            for group, shape in zip(self.message.spec.groups, self._shapes)
            for index in range(group.target_count or group.count)
        ]

    @cached_property
    def required_levels(self) -> frozenset[str]:
        """The topology levels of which one domain must hold all its groups together."""
        return _required_levels(self.message.spec.topology)

    @cached_property
    def needs_builtin(self) -> bool:
        """Whether it has topology rules, spares, or requests beyond cores, memory and devices."""
        spec = self.message.spec
        return bool(spec.topology.ByteSize()) or any(
            group.topology.ByteSize() or group.spares or is_builtin_only(group) for group in spec.groups
        )

    @cached_property
    def _is_builtin_only(self) -> bool:
        return any(map(is_builtin_only, self.message.spec.groups))

    @cached_property
    def _requirements(self) -> object:
        """Equal for jobs that the built-in placer treats alike."""
        spec = self.message.spec
        sizes = [(g.count, g.min_count, g.target_count, g.spares, g.topology.SerializeToString()) for g in spec.groups]
        kind = (spec.type, spec.classification.type, spec.topology.SerializeToString(), spec.imex_channel)
        return (self.tenant, spec.time_limit_millis, *kind, *sizes, *self._shapes)

    @cached_property
    def _shapes(self) -> list[bytes]:
        return [_shape(group) for group in self.message.spec.groups]


def type_of(job: messages.Job) -> str:
    """The type that a job states, or else the one that the cluster has detected."""
    return _TYPES.get(job.spec.classification.type) or _TYPES.get(job.spec.type, "")


def is_builtin_only(group: messages.TaskGroup) -> bool:
    return bool(
        group.exclusive
        or group.resources.shared_volume.pool
        or any(getattr(group.resources, name) for name in _BUILTIN_RESOURCES)
        or any(getattr(request, name) for request in group.resources.devices for name in _BUILTIN_DEVICES)
    )


def is_schedulable(job: messages.Job) -> bool:
    """As JobGates in Java. A job of an external scheduler names no regions."""
    status, waiting = job.status, job.status.waiting_for
    return status.phase == PENDING and not (
        status.HasField("array")
        or job.spec.held
        or status.deferred
        or status.throttled
        or waiting.after
        or waiting.after_ok
        or waiting.after_any
        or waiting.after_not_ok
    )


def version(job: messages.Job) -> tuple[int, int, int]:
    return job.generation, job.status.attempt, job.status.phase


def _required_levels(topology: messages.Topology) -> frozenset[str]:
    return frozenset({topology.within, topology.pack if topology.required else ""} - {""})


def _shape(group: messages.TaskGroup) -> bytes:
    shape = message(
        "TaskGroup",
        resources=group.resources,
        node_selector=group.node_selector,
        pools=group.pools,
        job_class=group.job_class,
        trusted=group.trusted,
        exclusive=group.exclusive,
        all_devices=group.all_devices,
        image=group.image[:1],
    )
    return bytes(shape.SerializeToString())


def can_move(job: messages.Job) -> bool:
    """Whether it runs, and loses no work when it is stopped."""
    spec = job.spec
    saves = spec.HasField("saves_state") or bool(spec.checkpoint.signal)
    return job.status.phase == RUNNING and (saves or _TYPES.get(spec.type) == "service")
