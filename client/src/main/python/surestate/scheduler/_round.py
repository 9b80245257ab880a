"""One call of the author's function."""

from __future__ import annotations

import inspect
import math
import warnings
from collections.abc import Callable, Collection, Iterable
from functools import cached_property

from .._errors import SurestateError
from . import _channels, messages
from ._cache import Cache
from ._domains import TopologyDomain, build_tree
from ._jobs import RUNNING, PendingJob, Task
from ._nodes import Node
from ._offer import Kind, Offer
from ._placer import Placer, PlacerSession
from ._reasons import CHARS_MAX, printable
from ._running import RunningJob
from .messages import message

_ASSUMED_MAX = 10_000
_TIMER_MILLIS_MAX = 366 * 24 * 3_600_000


class Round:
    """What a scheduler sees, and where it places tasks. Nothing is sent before the function returns.

    jobs: those that can be placed now, by priority and then by age.
    nodes: those that take tasks, by name.
    now_millis: cluster time.
    """

    def __init__(self, cache: Cache, offer: Offer, now_millis: int, placer: Placer) -> None:
        held_by = cache.bound_to if offer.kind is Kind.MOVE else cache.held_for
        own = [] if offer.is_general else [one for job in offer.jobs for one in held_by(job.uid)]
        closed = set(offer.reserved) - {one.node for one in own}
        nodes = cache.nodes()
        self._nodes = {name: node for name, node in nodes.items() if name not in closed} if closed else nodes
        self.jobs = sorted(offer.jobs, key=lambda job: (-job.priority, job.uid))
        self.nodes = list(self._nodes.values())
        self.now_millis = now_millis
        self._cache = cache
        self._offer = offer
        self._placer = PlacerSession(
            cache.session, placer, self._assumed, lambda job: self._gang(job) if job in self._placed else None
        )
        # This keeps their order, since the function may sort the list.
        self._offered = dict.fromkeys(self.jobs)
        # The jobs whose turn the function has claimed, and those that it has given to the built-in placer, in order.
        self._claimed: set[PendingJob] = set()
        self._delegated: dict[PendingJob, None] = {}
        # The placements and evictions that are not committed.
        self._uncommitted = sum(len(gang.placements) or len(gang.evictions) for gang in cache.assumed.values())
        self._placed: dict[PendingJob, dict[tuple[str, int], messages.Placement]] = {}
        self._reasons: dict[PendingJob, str] = {}
        self._victims: dict[RunningJob, str] = {}
        # The nodes that may still fit a shape of tasks, until resources are given back.
        self._fitting: dict[bytes, list[Node]] = {}
        # The placer's reasons by request, until resources are given back; and its failure.
        self._misfits: dict[object, str] = {}
        self._failure = ""
        self._over = False
        _channels.restrict(cache, self.jobs, self._placed)
        for allocation in own:
            self._add(allocation.node, allocation.claim, 1)

    @property
    def running(self) -> list[messages.Job]:
        """The Job messages of the running jobs of all schedulers."""
        return [
            job for job in self._cache.jobs.values() if job.status.phase == RUNNING and not job.status.HasField("array")
        ]

    @cached_property
    def running_jobs(self) -> list[RunningJob]:
        """The jobs of all schedulers that ran when the round began, by age."""
        return self._cache.running()

    @cached_property
    def preemptible(self) -> list[RunningJob]:
        """Those of them that are this scheduler's. A round in which jobs move or have their turn has none."""
        return list(self._own)

    @cached_property
    def _own(self) -> dict[RunningJob, None]:
        running = self._cache.running() if self._offer.is_general else []
        return {job: None for job in running if self._cache.is_own(job.message)}

    @cached_property
    def domains(self) -> list[TopologyDomain]:
        """The whole cluster and the domains of its nodes, each before those inside it."""
        return list(self._domain_root._walk())

    def domains_of(self, node: Node) -> list[TopologyDomain]:
        """Returns the node's domains from the outermost level down, without the whole cluster."""
        if self._nodes.get(node.name) is not node:
            raise ValueError(f"node: {node.name} (expected: one of this round)")
        return self._domain_root._descend(node)

    @cached_property
    def _domain_root(self) -> TopologyDomain:
        return build_tree(self._nodes.values())

    def nodes_for(self, task: Task) -> list[Node]:
        """The nodes that the task fits now. With many jobs, this is much faster than asking each node."""
        nodes = [node for node in self._fitting.get(task._shape, self._nodes.values()) if node.fits(task)]
        if not task.job._excluded and task.job._channel_allows is None:
            self._fitting[task._shape] = nodes
        return list(nodes)

    def claim_turn(self, job: PendingJob) -> bool:
        """Lets the job wait in the built-in queue, by priority and share, and returns whether its turn has come.

        In that round, what the queue has held for it is free. The claim ends with the first round that omits it.
        """
        self._require_offered(job)
        self._claimed.add(job)
        return self._offer.kind is not Kind.WAITING

    def place(self, task: Task, node: Node, devices: Collection[int] | None = None) -> None:
        """Gives the task cores, memory and devices of a node that it fits, and deducts them.

        devices: the ordinals to choose from; by default all, the fullest first.
        """
        self._require_offered(task.job)
        which = f"task {task.group.name}/{task.index} of job {task.job.name}"
        if (task.group.name, task.index) in self._placed.get(task.job, ()):
            raise ValueError(f"{which}: placed twice (expected: once)")
        current = self._nodes.get(node.name) is node
        claim = node._claim(task, devices) if current else None
        if claim is None and current and node.fits(task):
            raise ValueError(f"{which}: does not fit devices {devices} of {node.name} (expected: ordinals with room)")
        if claim is None:
            raise ValueError(f"{which}: does not fit {node.name} (expected: a node of this round for which fits holds)")
        placement = message("Placement", group=task.group.name, index=task.index, node=node.name, claim=claim)
        placement.node_epoch = node.message.status.epoch
        self._placer.changed(task.job)
        self._take(task.job, placement)

    def unplace(self, task: Task) -> None:
        """Gives back what the task has got in this round, if anything."""
        self._require_offered(task.job)
        placement = self._placed.get(task.job, {}).pop((task.group.name, task.index), None)
        if placement is not None:
            self._give_back(task.job, placement)
            if not self._placed[task.job]:
                del self._placed[task.job]

    def place_builtin(self, job: PendingJob, nodes: Iterable[Node] | None = None) -> bool:
        """Has the built-in placer place the whole job, on any nodes or on these, or leaves it pending with a reason.

        If all jobs that a round leaves pending were passed here without nodes and in the order of `jobs`, they claim
        their turn beside the jobs of the built-in scheduler.
        """
        self.leave_pending(job, "")
        names = None if nodes is None else tuple(dict.fromkeys(node.name for node in nodes))
        if self._offer.kind is Kind.TURN and self._place_as_held(job, names):
            reason = ""
        else:
            request = (job._requirements, names)
            reason = self._failure or self._misfits.get(request) or self._ask_placer(job, names)
            if reason:
                self._reasons[job] = self._misfits[request] = reason
        if names is None:
            self._delegated[job] = None
        return not reason

    def leave_pending(self, job: PendingJob, reason: str) -> None:
        """Gives back what the job's tasks have got in this round, and tells its owner why it waits."""
        self._require_offered(job)
        _require_text(reason)
        self._delegated.pop(job, None)
        for placement in self._placed.pop(job, {}).values():
            self._give_back(job, placement)
        self._reasons[job] = reason

    def preempt(self, job: RunningJob, reason: str = "") -> None:
        """Stops the job, which then waits again, and frees its resources for the rest of this round."""
        _require_text(reason)
        self._require_preemptible(job)
        known = job in self._victims
        self._victims[job] = reason
        if not known:
            self._add_allocations(job, 1)
            self._forget_misfits()
            self._placer.evicted(job.uid, self._eviction(job))
            self._uncommitted += len(job.allocations)

    def reprieve(self, job: RunningJob) -> bool:
        """Takes back preempt, unless this round has placed tasks on the job's resources. Returns whether it runs on."""
        self._require_preemptible(job)
        if job not in self._victims:
            return True
        self._add_allocations(job, -1)
        if any(one.node in self._nodes and self._nodes[one.node]._lacks(one.claim) for one in job.allocations):
            self._add_allocations(job, 1)
            return False
        del self._victims[job]
        self._placer.reprieved(job.uid)
        self._uncommitted -= len(job.allocations)
        return True

    def wake_after(self, millis: float) -> None:
        """Asks for a round in so many milliseconds. The earliest request counts, and the next round cancels it."""
        self._require_open()
        if not hasattr(millis, "__float__") or not 0 <= millis <= _TIMER_MILLIS_MAX:
            raise ValueError(f"millis: {millis!r} (expected: a number, 0 to a year)")
        clock = self._cache.clock
        at = clock.now_millis + max(1, math.ceil(millis))
        clock.wake_millis = min(at, clock.wake_millis or at)

    def _add_allocations(self, job: RunningJob, sign: int) -> None:
        for allocation in job.allocations:
            self._add(allocation.node, allocation.claim, sign)

    def _eviction(self, job: RunningJob) -> messages.GangPlacement:
        reason = printable(self._victims[job])[: CHARS_MAX // 2]
        evictions = [{"allocation": _reference(one), "reason": reason} for one in job.allocations]
        return message("GangPlacement", evictions=evictions)

    def _require_open(self) -> None:
        if self._over:
            raise ValueError("round: over (expected: the round with which the function was called)")

    def _require_preemptible(self, job: object) -> None:
        self._require_open()
        if not isinstance(job, RunningJob) or job not in self._own:
            shown = job.name if isinstance(job, RunningJob) else f"a {type(job).__name__}"
            raise ValueError(f"job: {shown} (expected: one of round.preemptible)")

    def _require_offered(self, job: PendingJob) -> None:
        self._require_open()
        if job not in self._offered:
            raise ValueError(f"job: {job.name} (expected: one of this round)")

    def _take(self, job: PendingJob, placement: messages.Placement) -> None:
        self._placed.setdefault(job, {})[placement.group, placement.index] = placement
        self._add(placement.node, placement.claim, -1)
        self._uncommitted += 1

    def _give_back(self, job: PendingJob, placement: messages.Placement) -> None:
        self._add(placement.node, placement.claim, 1)
        self._uncommitted -= 1
        self._placer.changed(job)
        self._forget_misfits()

    def _forget_misfits(self) -> None:
        self._misfits.clear()
        self._fitting.clear()

    def _place_as_held(self, job: PendingJob, names: tuple[str, ...] | None) -> bool:
        """Takes the placements that the queue has chosen, unless this round has given them to another job."""
        allowed = self._nodes.keys() if names is None else self._nodes.keys() & set(names)
        for held in self._cache.held_for(job.uid):
            if held.node in allowed:
                placement = message("Placement", group=held.task.group, index=held.task.index, claim=held.claim)
                placement.node, placement.node_epoch = held.node, self._nodes[held.node].message.status.epoch
                self._placer.changed(job)
                self._take(job, placement)
            if held.node not in allowed or self._nodes[held.node]._lacks(held.claim):
                self.leave_pending(job, "")
                return False
        return job in self._placed

    def _assumed(self) -> list[messages.GangPlacement]:
        return [*self._cache.assumed.values(), *map(self._eviction, self._victims), *map(self._gang, self._placed)]

    def _add(self, node: str, claim: messages.Claim, sign: int) -> None:
        if node in self._nodes:
            self._nodes[node]._add([claim], sign)
            self._cache.touch(node)

    def _ask_placer(self, job: PendingJob, nodes: tuple[str, ...] | None) -> str:
        """Returns why it does not fit."""
        if nodes == ():
            return "its scheduler offers it no node"
        if self._uncommitted > _ASSUMED_MAX:
            self._failure = "its scheduler first commits the jobs before it"
            return self._failure
        try:
            response = self._placer.place(job, nodes)
        except SurestateError as error:
            self._failure = f"the built-in placer did not answer: {error}"
            return self._failure
        if not response.HasField("gang"):
            return str(response.reason) or "it does not fit"
        for placement in response.gang.placements:
            self._take(job, placement)
        return ""

    def _gang(self, job: PendingJob) -> messages.GangPlacement:
        gang = message("GangPlacement", job_uid=job.uid, placements=self._placed[job].values())
        gang.generation, gang.attempt = job.message.generation, job.message.status.attempt
        return gang

    def _leaves_the_order_to_the_queue(self) -> bool:
        """Turns would overrule a function with an order of its own, and are of no use without built-in jobs."""
        if not self._delegated:
            return False
        delegated = [job for job in self._delegated if job not in self._placed]
        return delegated == [job for job in self._offered if job not in self._placed] and self._cache.has_builtin_jobs()

    def _is_complete(self, job: PendingJob) -> bool:
        """An elastic group may lack its last tasks."""
        placed = self._placed.get(job)
        if not placed:
            return False
        for group in job.message.spec.groups:
            tasks = [index for index in range(group.count) if (group.name, index) in placed]
            if len(tasks) < (group.min_count or group.count) or tasks[-1] >= len(tasks):
                return False
        return True

    def _reason(self, job: PendingJob) -> str:
        if job in self._placed:
            return "its scheduler has placed only some of its tasks"
        reason = self._reasons.get(job, "")
        if reason and job._is_builtin_only and reason not in self._misfits.values():
            return reason + "; it has requests that only the built-in placer assigns"
        return reason


Function = Callable[[Round], object]


def run_round(
    cache: Cache, function: Function, offer: Offer, now_millis: int, placer: Placer
) -> list[tuple[PendingJob, messages.GangPlacement]]:
    """Returns the evictions and the complete gangs, and assumes them."""
    cache.clock.now_millis = now_millis
    if offer.is_general:
        cache.clock.wake_millis = 0
    current, leaving = Round(cache, offer, now_millis, placer), offer.leaving
    narrowed = offer.jobs if offer.kind is Kind.TURN else ()
    for job in narrowed:
        job._narrow_to(cache.held_for(job.uid))
    try:
        _check_result(function(current))
    finally:
        current._over = True
        for job in narrowed:
            job._widen()
        for name, node in current._nodes.items():
            if node._was_changed():
                cache.touch(name)
    freed = {allocation.node for victim in current._victims for allocation in victim.allocations}
    gangs = [(job, current._gang(job)) for job in current._placed if current._is_complete(job)]
    for _, gang in gangs:
        gang.nominate = bool(freed) and any(placement.node in freed for placement in gang.placements)
        for allocation in leaving:
            gang.move = f"node {leaving[0].node} is draining"
            gang.evictions.add(allocation=_reference(allocation))
    gangs[:0] = [(PendingJob(job.message, cache.clock), current._eviction(job)) for job in current._victims]
    for job, gang in gangs:
        cache.assume(job.uid, gang)
    if current._leaves_the_order_to_the_queue():
        current._claimed.update(current._delegated)
    for job in offer.jobs:
        job._claims = not job._moving and job in current._claimed
        # A conflict stays the reason while it keeps the job off some nodes.
        if job.uid not in cache.assumed and not job._excluded:
            job._reason = current._reason(job)
    return gangs


def _require_text(reason: object) -> None:
    if not isinstance(reason, str):
        raise TypeError(f"reason: {type(reason).__name__} (expected: a string)")


def _reference(allocation: messages.Allocation) -> dict[str, object]:
    return {"node": allocation.node, "id": allocation.id, "epoch": allocation.epoch}


def _check_result(result: object) -> None:
    """A lambda may return what the methods of a round do, which is None or a truth value."""
    if inspect.iscoroutine(result) or inspect.isgenerator(result):
        result.close()
        raise TypeError(f"function: returned a {type(result).__name__} (expected: a function without async or yield)")
    values = result if isinstance(result, (list, tuple, set, dict)) else [result]
    if any(value is not None and not isinstance(value, int) for value in values):
        warnings.warn("what the function returns is ignored (expected: it calls round.place)", stacklevel=1)
