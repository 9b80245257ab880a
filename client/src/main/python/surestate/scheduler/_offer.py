"""What one round has to decide."""

from __future__ import annotations

import enum
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from . import messages
from ._jobs import PendingJob


class Kind(enum.Enum):
    # The jobs wait, and may claim their turn.
    WAITING = enum.auto()
    # The jobs wait where no queue gives turns, so it is always theirs.
    WITHOUT_QUEUE = enum.auto()
    # The turn of the jobs has come, and they may use what is held for any of them.
    TURN = enum.auto()
    # The one job must leave a draining node, and may use its own resources again.
    MOVE = enum.auto()


@dataclass(frozen=True)
class Offer:
    """leaving: the allocations on draining nodes of a job that moves.
    reserved: the nodes that jobs with their turn must leave to others, unless something is held for them there.
    """

    jobs: Sequence[PendingJob]
    kind: Kind = Kind.WAITING
    leaving: Sequence[messages.Allocation] = ()
    reserved: Collection[str] = ()

    @property
    def is_general(self) -> bool:
        """Whether the round sees all the jobs that wait, and so may preempt and resets the timer."""
        return self.kind in (Kind.WAITING, Kind.WITHOUT_QUEUE)
