"""The latest telemetry of the nodes."""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass

from . import messages


@dataclass(frozen=True)
class Reading:
    """The latest telemetry of a node. A figure that the node does not measure is 0.

    age_millis: infinite if the node has sent no reading yet.
    temperature_celsius: that of its hottest device or processor.
    load_milli: the threads that run or want to, for each core, in thousandths.
    power_milli: what its devices draw, in thousandths of their limit.
    free_bits_per_second: the bandwidth of its network adapters that is neither used nor allocated.
    """

    age_millis: float = math.inf
    temperature_celsius: int = 0
    load_milli: int = 0
    power_milli: int = 0
    free_bits_per_second: int = 0


_UNKNOWN = Reading()


class Readings:
    """Times are milliseconds of any one clock. Not thread-safe."""

    def __init__(self, wanted: bool = False) -> None:
        self.wanted = wanted
        self._received: dict[str, tuple[messages.NodeReading, int]] = {}
        # A round reads each node many times, and reading messages is slow.
        self._read: dict[str, Reading] = {}
        self._fresh = False
        self._now_millis = 0

    def add(self, readings: Iterable[messages.NodeReading], millis: int) -> None:
        for reading in readings:
            self._received[reading.node] = reading, millis
            self._fresh = True

    def advance(self, millis: int) -> bool:
        """Sets the time of the next rounds, and returns whether a reading has come since the last ones."""
        fresh, self._fresh, self._now_millis = self._fresh, False, millis
        self._read.clear()
        return fresh

    def of(self, node: str) -> Reading:
        if node in self._read:
            return self._read[node]
        if not self.wanted:
            raise ValueError("telemetry: not asked for (expected: run(name, function, telemetry=True))")
        if node not in self._received:
            return _UNKNOWN
        last, millis = self._received[node]
        age = last.age_millis + max(0, self._now_millis - millis)
        reading = Reading(age, last.temperature_celsius, last.load_milli, last.power_milli, last.free_bits_per_second)
        self._read[node] = reading
        return reading
