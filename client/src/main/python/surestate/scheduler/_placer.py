"""The calls of the built-in placer in one round."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from . import messages
from ._jobs import PendingJob
from .messages import message

# Answers a PlaceGangRequest.
Placer = Callable[[messages.PlaceGangRequest], messages.PlaceGangResponse]


class PlacerSession:
    """The first call sends all that is not committed, and the others only what has changed. Not thread-safe."""

    def __init__(
        self,
        name: str,
        placer: Placer,
        everything: Callable[[], list[messages.GangPlacement]],
        gang_of: Callable[[PendingJob], messages.GangPlacement | None],
    ) -> None:
        self._name = name
        self._placer = placer
        self._everything = everything
        self._gang_of = gang_of
        self._changed: dict[PendingJob, None] = {}
        self._evictions: dict[str, messages.GangPlacement] = {}
        self._step = 0

    def changed(self, job: PendingJob) -> None:
        """Notes that a job's placements are no longer those that the placer knows."""
        self._changed[job] = None

    def evicted(self, uid: str, victim: messages.GangPlacement) -> None:
        self._evictions[uid] = victim

    def reprieved(self, uid: str) -> None:
        """Takes an eviction back, which needs a new session if the placer knows it."""
        if self._evictions.pop(uid, None) is None:
            self._step = 0

    def place(self, job: PendingJob, nodes: Sequence[str] | None) -> messages.PlaceGangResponse:
        response = self._placer(self._request(job, nodes))
        if response.session_lost:
            self._step = 0
            response = self._placer(self._request(job, nodes))
        self._step = response.next_step
        self._changed.clear()
        self._evictions.clear()
        return response

    def _request(self, job: PendingJob, nodes: Sequence[str] | None) -> messages.PlaceGangRequest:
        request = message("PlaceGangRequest", tenant=job.tenant, job_uid=job.uid, session=self._name, step=self._step)
        request.nodes.extend(nodes or ())
        if not self._step:
            request.assumed.extend(self._everything())
            return request
        request.assumed.extend(self._evictions.values())
        for other in self._changed:
            gang = self._gang_of(other)
            if gang is None:
                request.withdrawn.append(other.uid)
            else:
                request.assumed.append(gang)
        return request
