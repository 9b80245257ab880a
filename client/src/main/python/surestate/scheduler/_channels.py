"""Keeps the jobs that name an IMEX channel to that channel's NVLink domain, as the ledger does."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from functools import partial

from . import messages
from ._cache import Cache
from ._jobs import PendingJob
from ._proto import enum

_RELEASING = enum("ALLOCATION_STATE_RELEASING")
_LOST = enum("NODE_STATE_LOST")

_Placed = Mapping[PendingJob, Mapping[tuple[str, int], messages.Placement]]


def restrict(cache: Cache, jobs: Iterable[PendingJob], placed: _Placed) -> None:
    """placed: what the round has placed so far, which chooses the domain of a channel that has none."""
    by_channel: dict[tuple[str, str], list[PendingJob]] = defaultdict(list)
    for job in jobs:
        if job.message.spec.imex_channel:
            by_channel[job.tenant, job.message.spec.imex_channel].append(job)
    members: dict[tuple[str, str], list[tuple[str, str]]] = defaultdict(list)
    for one in cache.channel_members() if by_channel else ():
        node = cache.message(one.node)
        if one.state != _RELEASING and node.status.state != _LOST and not node.status.cordon.drain and _domain(node):
            members[one.tenant, one.imex_channel.name].append((one.task.job_uid, _domain(node)))
    for channel, sharing in by_channel.items():
        for job in sharing:
            counts = Counter(domain for uid, domain in members[channel] if uid != job.uid)
            committed = max(sorted(counts), key=counts.__getitem__, default="")
            job._channel_allows = partial(_allows, cache, committed, sharing, placed)


def _allows(cache: Cache, committed: str, sharing: list[PendingJob], placed: _Placed, node: messages.Node) -> bool:
    chosen = (_domain(cache.message(one.node)) for job in sharing for one in placed.get(job, {}).values())
    return bool(node.spec.imex_channels > 1) and (committed or next(chosen, "")) in ("", _domain(node))


def _domain(node: messages.Node) -> str:
    return next((str(domain.name) for domain in node.spec.domains if domain.level == "nvlink"), "")
