"""What is free on a node, and which part of it a task gets."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable

from . import _filters, messages
from ._jobs import WHOLE, Task, is_builtin_only
from ._proto import enum
from ._readings import Reading, Readings
from .messages import message

_RELEASING = enum("ALLOCATION_STATE_RELEASING")
_NOMINATED = enum("ALLOCATION_STATE_NOMINATED")
_SHAPES_MAX = 256

# The ordinals that can serve a device request, how many of them it needs, and how much of each.
_Option = tuple[list[int], int, int]


class Hardware:
    """What a Node message offers while nothing runs. Reading messages is slow, so this outlives allocations."""

    def __init__(self, node: messages.Node) -> None:
        self.message = node
        self.cores: dict[int, int] = {core: WHOLE for numa in node.spec.numa for core in numa.core_ids}
        self.devices = _filters.usable_devices(node)
        self._options: dict[bytes, list[_Option] | None] = {}

    def options(self, task: Task) -> list[_Option] | None:
        """None if the task cannot run here. The request with the fewest candidates comes first."""
        if task._shape not in self._options:
            if len(self._options) >= _SHAPES_MAX:
                self._options.clear()
            self._options[task._shape] = None
            if not is_builtin_only(task.group) and _filters.admits(self.message, task.group):
                options = [
                    (
                        [ordinal for ordinal, device in self.devices.items() if _filters.serves(device, request)],
                        request.count,
                        request.share_milli or WHOLE,
                    )
                    for request in task.group.resources.devices
                ]
                self._options[task._shape] = sorted(options, key=lambda option: len(option[0]))
        return self._options[task._shape]


class Node:
    """A node that takes tasks, with what is free on it after the placements so far. A change of it ends with the round.

    cpu_milli, device_milli: of all cores and devices, in thousandths. memory_bytes: of its memory.
    cores, devices: the free thousandths of each, by id and by ordinal.
    message, allocations: its Node message, and the Allocation messages that the ledger has for it.
    """

    __slots__ = (
        "name",
        "message",
        "allocations",
        "cpu_milli",
        "memory_bytes",
        "device_milli",
        "devices",
        "_cores",
        "_cores_read",
        "_counted",
        "_hardware",
        "_readings",
        "_whole_cores",
        "_fraction_max",
        "_fits",
    )

    def __init__(self, hardware: Hardware, allocations: Iterable[messages.Allocation], readings: Readings) -> None:
        self._readings = readings
        self.message = hardware.message
        self.name: str = self.message.name
        self.allocations = list(allocations)
        self.cpu_milli = 0
        self.device_milli = 0
        self.memory_bytes: int = self.message.spec.memory_bytes
        self._cores = dict(hardware.cores)
        self._cores_read = False
        self.devices = dict.fromkeys(hardware.devices, WHOLE)
        self._hardware = hardware
        self._whole_cores = 0
        self._fraction_max = 0
        self._fits: dict[bytes, bool] = {}
        claims = [one.claim for one in self.allocations if one.state not in (_RELEASING, _NOMINATED)]
        if len(claims) < len(self.allocations):
            claims.append(_in_transition(self.allocations))
        self._add(claims, -1)

    @property
    def cores(self) -> dict[int, int]:
        self._cores_read = True
        return self._cores

    @cores.setter
    def cores(self, cores: dict[int, int]) -> None:
        self._cores, self._cores_read = cores, True

    @property
    def telemetry(self) -> Reading:
        """Its latest reading. The scheduler must have asked for telemetry."""
        return self._readings.of(self.name)

    def fits(self, task: Task) -> bool:
        """Whether Round.place can put the task here. It heeds selectors, pools, classes and channels, not topology."""
        if task.device_milli > self.device_milli or task.cpu_milli > self.cpu_milli:
            return False
        fits = self._fits.get(task._shape)
        if fits is None:
            if len(self._fits) >= _SHAPES_MAX:
                self._fits.clear()
            fits = self._fits[task._shape] = self._has_room(task) and self._choose_devices(task) is not None
        allows = task.job._channel_allows
        return fits and self.name not in task.job._excluded and (allows is None or allows(self.message))

    def _has_room(self, task: Task) -> bool:
        count, fraction = divmod(task.cpu_milli, WHOLE)
        return count + (fraction > self._fraction_max) <= self._whole_cores and task.memory_bytes <= max(
            0, self.memory_bytes
        )

    def _claim(self, task: Task, among: Collection[int] | None) -> messages.Claim | None:
        devices = self._choose_devices(task, among) if self.fits(task) else None
        return None if devices is None else _to_claim(self._choose_cores(task.cpu_milli), task.memory_bytes, devices)

    def _choose_cores(self, milli: int) -> dict[int, int]:
        """A fraction goes to the fullest core that has room, so that whole cores stay whole."""
        count, fraction = divmod(milli, WHOLE)
        chosen = dict.fromkeys(sorted(core for core, free in self._cores.items() if free == WHOLE)[:count], WHOLE)
        if fraction:
            room = [(free, core) for core, free in self._cores.items() if free >= fraction and core not in chosen]
            chosen[min(room)[1]] = fraction
        return chosen

    def _choose_devices(self, task: Task, among: Collection[int] | None = None) -> dict[int, int] | None:
        """Shares go to the fullest devices that have room."""
        options = self._hardware.options(task)
        if options is None:
            return None
        chosen: dict[int, int] = {}
        for ordinals, count, milli in options:
            room = [
                one
                for one in ordinals
                if self.devices[one] >= milli and one not in chosen and (among is None or one in among)
            ]
            if len(room) < count:
                return None
            chosen.update(dict.fromkeys(sorted(room, key=self.devices.__getitem__)[:count], milli))
        return chosen

    def _add(self, claims: Iterable[messages.Claim], sign: int) -> None:
        """Amounts may fall below 0, as after a loss of hardware."""
        for claim in claims:
            self.memory_bytes += sign * claim.memory_bytes
            for core in claim.cores:
                if core.core_id in self._cores:
                    self._cores[core.core_id] += sign * core.milli
            for device in claim.devices:
                if device.ordinal in self.devices:
                    self.devices[device.ordinal] += sign * device.milli
        cores = [free for free in self._cores.values() if free > 0]
        self.cpu_milli = sum(cores)
        self._whole_cores = cores.count(WHOLE)
        self._fraction_max = max([free for free in cores if free < WHOLE], default=0)
        self.device_milli = sum([free for free in self.devices.values() if free > 0])
        self._fits.clear()
        amounts = self.name, self.cpu_milli, self.memory_bytes, self.device_milli
        self._counted = (*amounts, dict(self.devices), list(self.allocations)), dict(self._cores)

    def _was_changed(self) -> bool:
        """Whether the function has written to it. Cores are many, so they are compared only after a read."""
        fields, cores = self._counted
        read, self._cores_read = self._cores_read, False
        now = self.name, self.cpu_milli, self.memory_bytes, self.device_milli, self.devices, self.allocations
        return now != fields or (read and self._cores != cores)

    def _lacks(self, claim: messages.Claim) -> bool:
        """Whether more is taken of something in the claim than the node has."""
        return (
            (claim.memory_bytes > 0 and self.memory_bytes < 0)
            or any(self._cores.get(core.core_id, 0) < 0 for core in claim.cores)
            or any(self.devices.get(device.ordinal, 0) < 0 for device in claim.devices)
        )


def _in_transition(allocations: list[messages.Allocation]) -> messages.Claim:
    """Nominations claim what is being released first, so only the larger of the two amounts counts."""
    cores: Counter[int] = Counter()
    devices: Counter[int] = Counter()
    memory = 0
    for state in (_RELEASING, _NOMINATED):
        claims = [one.claim for one in allocations if one.state == state]
        cores |= sum((Counter({one.core_id: one.milli for one in claim.cores}) for claim in claims), Counter())
        devices |= sum((Counter({one.ordinal: one.milli for one in claim.devices}) for claim in claims), Counter())
        memory = max(memory, sum(claim.memory_bytes for claim in claims))
    return _to_claim(cores, memory, devices)


def _to_claim(cores: dict[int, int], memory_bytes: int, devices: dict[int, int]) -> messages.Claim:
    claim = message("Claim", memory_bytes=memory_bytes)
    for core, milli in sorted(cores.items()):
        claim.cores.add(core_id=core, milli=milli)
    for ordinal, milli in sorted(devices.items()):
        claim.devices.add(ordinal=ordinal, milli=milli)
    return claim
