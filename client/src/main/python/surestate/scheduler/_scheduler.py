"""The loop that runs a scheduler's function on a cluster."""

from __future__ import annotations

import itertools
import logging
import os
import queue
import re
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial

from .._errors import SurestateError
from . import messages
from ._cache import Cache
from ._claims import Claims
from ._clock import Clock
from ._connection import Connection
from ._health import HANG_SECONDS, Health
from ._jobs import PendingJob
from ._lease import Lease
from ._offer import Kind, Offer
from ._proto import enum
from ._readings import Readings
from ._reasons import Reasons
from ._round import Function, run_round
from ._simulation import simulate
from .messages import message

_log = logging.getLogger("surestate.scheduler")

_ROUND_SECONDS = 1.0
_BACKOFF_SECONDS_MIN = 0.1
_BACKOFF_SECONDS_MAX = 10.0
_PERMANENT_SECONDS = 300.0
_EXCLUDED_SECONDS = 10.0
_PLACER_SECONDS = 10.0
_TURN_TASKS_MAX = 1000
_STALLED_REPORTS_MAX = 1000
_PLAN_BYTES = 16 << 10
_CALLS_MAX = 16
_INBOX_MAX = 1024
_TAKEN = enum("CONFLICT_KIND_TAKEN")
_RESERVATION = enum("CONFLICT_KIND_RESERVATION")
_LIMITS = (_RESERVATION, enum("CONFLICT_KIND_QUOTA"), enum("CONFLICT_KIND_CLASS_LIMIT"))

Gangs = list[tuple[PendingJob, messages.GangPlacement]]


def run(name: str, function: Function, *, telemetry: bool = False) -> None:
    """Schedules the jobs that ask for this name: on the trace if ssctl simulate has started the program, and else on
    the cluster that the variables of Connection name, until the program is interrupted.

    telemetry: asks for Node.telemetry, and for a round after new readings.
    """
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
    simulator = os.environ.get("SURESTATE_SIMULATOR")
    if simulator:
        simulate(simulator, _valid(name), function, telemetry)
        return
    with Connection() as connection, suppress(KeyboardInterrupt):
        Scheduler(name, function, connection, telemetry=telemetry).run()


def _valid(name: str) -> str:
    if name == "default" or len(name) > 253 or not re.fullmatch("[a-z0-9]([a-z0-9.-]*[a-z0-9])?", name):
        raise ValueError(f"name: {name} (expected: lower-case letters, digits, '-' and '.', and not default)")
    return name


class Scheduler:
    """One copy of a scheduler. The thread in run owns the state; the others hand it their results. Single use."""

    def __init__(self, name: str, function: Function, connection: Connection, *, telemetry: bool = False) -> None:
        self._name = _valid(name)
        self._function = function
        self._connection = connection
        self._stopped = threading.Event()
        self._inbox: queue.Queue[Callable[[], object]] = queue.Queue(_INBOX_MAX)
        self._calls = ThreadPoolExecutor(_CALLS_MAX, "surestate-call")
        self._lease = Lease(name, connection)
        self._health = Health()
        self._clock = Clock()
        self._readings = Readings(telemetry)
        self._awaits_readings = telemetry
        self._cache = Cache(name, "", self._clock, self._readings)
        self._reasons = Reasons(connection)
        self._claims = Claims(name, self._lease.holder, connection, self._calls)
        self._round_at = 0.0
        self._paused_until = 0.0

    def run(self) -> None:
        """Returns after stop. Raises SurestateError if the cluster refuses this caller; an outage does not end it."""
        self._start(partial(self._lease.keep, self._stopped, partial(self._post, self._wake), self._is_healthy))
        self._start(self._watch)
        if self._readings.wanted:
            self._start(self._watch_telemetry)
        try:
            while not self._stopped.is_set():
                with suppress(queue.Empty):
                    self._inbox.get(timeout=max(0, max(self._round_at, self._paused_until) - time.monotonic()))()
                for _ in range(self._inbox.qsize()):
                    self._inbox.get()()
                now = time.monotonic()
                if now >= max(self._round_at, self._paused_until):
                    self._round_at = now + _ROUND_SECONDS
                    if self._cache.revision and self._lease.is_active() and not self._awaits_readings:
                        self._decide(now)
                        self._claims.send_changes(self._cache)
                        self._reasons.send_changes(self._cache)
        finally:
            self._stopped.set()
            self._calls.shutdown(wait=False, cancel_futures=True)
            self._reasons.close()

    def stop(self) -> None:
        """From any thread."""
        self._stopped.set()

    def _start(self, work: Callable[[], None]) -> None:
        def fail(error: Exception) -> None:
            raise error

        def guarded() -> None:
            try:
                work()
            except Exception as error:
                self._post(partial(fail, error))

        threading.Thread(target=guarded, name="surestate-scheduler", daemon=True).start()

    def _post(self, work: Callable[[], object]) -> None:
        while not self._stopped.is_set():
            with suppress(queue.Full):
                self._inbox.put(work, timeout=1)
                return

    def _wake(self) -> None:
        self._round_at = 0

    def _is_healthy(self) -> bool:
        """On the lease's thread, which also tells the owners of the jobs if the function hangs."""
        now = time.monotonic()
        for job in self._health.stalled_jobs(now)[:_STALLED_REPORTS_MAX]:
            self._reasons.send(job, f"its scheduler has not decided within {HANG_SECONDS} s")
        return self._health.is_healthy(now)

    def _watch(self) -> None:
        # The lease learns whose jobs these credentials may place.
        self._lease.identified.wait()
        token, offset = "", 0
        while not self._stopped.is_set():
            request = message("WatchRequest", filter={"jobs": True, "nodes": True, "allocations": True})
            request.resume_token, request.initial_list = token, not token
            events: list[messages.WatchEvent] = []
            try:
                for response in self._connection.watch(request):
                    if self._stopped.is_set():
                        return
                    events.extend(response.events)
                    offset = response.wall_offset_millis if response.events else offset
                    if response.last_in_revision:
                        self._post(partial(self._apply, events, response.revision, response.initial, offset))
                        events, token = [], response.resume_token or token
            except SurestateError as error:
                if error.code in ("COMPACTED", "HISTORY_CHANGED"):
                    _log.info("listing the cluster again: %s", error)
                    token = ""
                elif not error.retryable:
                    raise
                self._stopped.wait(0.2)

    def _watch_telemetry(self) -> None:
        while not self._stopped.is_set():
            try:
                for response in self._connection.watch_telemetry():
                    if self._stopped.is_set():
                        return
                    self._post(partial(self._receive, response, int(time.monotonic() * 1000)))
            except SurestateError as error:
                if not error.retryable and error.code != "HISTORY_CHANGED":
                    raise
                self._stopped.wait(0.2)

    def _receive(self, response: messages.WatchTelemetryResponse, millis: int) -> None:
        self._readings.add(response.readings, millis)
        self._awaits_readings = False
        self._wake()

    def _apply(self, events: list[messages.WatchEvent], revision: int, listed: bool, wall_offset_millis: int) -> None:
        self._clock.wall_offset_millis = wall_offset_millis
        if listed:
            self._cache = Cache(self._name, self._lease.tenant, self._clock, self._readings)
        if self._cache.apply(events, revision):
            self._wake()

    def _decide(self, now: float) -> None:
        cache = self._cache
        try:
            millis = self._connection.cluster_millis(_ROUND_SECONDS)
        except SurestateError:
            # The lease reports an outage.
            return
        has_readings = self._readings.advance(int(now * 1000))
        leaving = cache.leaving()
        turns: dict[str, list[PendingJob]] = {}
        for job in cache.waiting.values():
            if job._hold not in ("", job._offered_hold) and job.uid not in cache.assumed:
                turns.setdefault(job.tenant, []).append(job)
        ready = [job for job in cache.waiting.values() if not job._hold and self._is_ready(job, now, millis)]
        for job in ready:
            if job.uid in leaving:
                self._round(Offer([job], Kind.MOVE, leaving[job.uid]), millis)
        # The jobs of a round may exchange what is held for them, so they need one plan, which is of one tenant.
        for jobs in turns.values():
            self._round(Offer(_within_one_plan(jobs), Kind.TURN, reserved=self._lease.reserved_nodes), millis)
        pending = [job for job in ready if not job._moving]
        if pending or has_readings or self._clock.is_due(millis):
            self._round(Offer(pending, Kind.WAITING), millis)
        if self._clock.wake_millis:
            self._round_at = min(self._round_at, now + (self._clock.wake_millis - millis) / 1000)

    def _is_ready(self, job: PendingJob, now: float, millis: int) -> bool:
        if job._excluded and now > job._retry_at + _EXCLUDED_SECONDS:
            job._excluded = frozenset()
        wait = max(job._retry_at - now, (job._not_before_millis - millis) / 1000)
        if wait > 0:
            self._round_at = min(self._round_at, now + max(wait, _BACKOFF_SECONDS_MIN))
        return wait <= 0 and job.uid not in self._cache.assumed and self._cache.revision >= job._retry_revision

    def _round(self, offer: Offer, millis: int) -> None:
        jobs = list(offer.jobs)
        placer = partial(self._connection.call, "Schedulers/PlaceGang", timeout=_PLACER_SECONDS)
        self._health.begin(jobs, time.monotonic())
        try:
            gangs = run_round(self._cache, self._function, offer, millis, placer)
        except Exception as error:
            _log.exception("the function has failed; its placements of this round are dropped")
            self._health.end(True, time.monotonic())
            self._paused_until = time.monotonic() + _ROUND_SECONDS
            if not jobs:
                # Only the timer can have caused this round, and it repeats it.
                self._clock.wake_millis = millis
            for job in jobs:
                job._reason = f"its scheduler has failed with {type(error).__name__}"
            self._end_turns(offer)
            return
        self._health.end(False, time.monotonic())
        if gangs and not self._lease.confirm():
            _log.warning("the lease has expired during a round; its decisions are dropped")
            for job, _ in gangs:
                self._cache.unassume(job.uid)
            return
        revision = self._cache.revision
        self._end_turns(offer)
        if offer.kind is Kind.TURN:
            self._calls.submit(self._commit_in_order, [gangs] if gangs else [], revision)
            return
        evictions = [(job, gang) for job, gang in gangs if not gang.placements]
        if evictions:
            nominated = [(job, gang) for job, gang in gangs if gang.nominate]
            self._calls.submit(self._commit_in_order, [*_plans(evictions), *_plans(nominated)], revision)
        for plan in _plans([(job, gang) for job, gang in gangs if gang.placements and not gang.nominate]):
            self._calls.submit(self._commit, plan, revision)

    def _end_turns(self, offer: Offer) -> None:
        """A turn has one round. What is held for a job that this has not placed goes to others."""
        for job in offer.jobs if offer.kind is Kind.TURN else ():
            job._offered_hold = job._hold
            if job.uid not in self._cache.assumed:
                self._claims.decline(job)

    def _commit_in_order(self, plans: list[Gangs], revision: int) -> None:
        """A plan acts for one tenant, so evictions have plans of their own, before those that need them."""
        for plan in plans:
            self._commit(plan, revision)

    def _commit(self, gangs: Gangs, revision: int) -> None:
        """On a thread of the pool."""
        request = message("CommitPlanRequest", header={"tenant": gangs[0][0].tenant})
        request.plan.CopyFrom(message("Plan", scheduler=self._name, seen_revision=revision, mode="PLAN_MODE_PER_GROUP"))
        request.plan.gangs.extend(gang for _, gang in gangs)
        committed: set[int] = set()
        conflicts: list[messages.PlanConflict] = []
        failure = "its placement was refused"
        try:
            response = self._connection.call("Ledger/CommitPlan", request)
            committed, conflicts = {gang.gang for gang in response.gangs}, list(response.conflicts)
        except Exception as error:
            _log.warning("a plan has failed: %s", error)
            failure = f"its placement has failed: {error}"
        reservations = self._reservations() if any(one.kind == _RESERVATION for one in conflicts) else []
        for position, (job, gang) in enumerate(gangs):
            if position not in committed:
                own = [one for one in conflicts if one.gang == position and one.kind]
                reason = own[0].message if own else failure
                self._post(partial(self._back_off, job, gang, own, reason, _unusable(own, reservations)))

    def _reservations(self) -> list[set[str]]:
        with suppress(SurestateError):
            response = self._connection.call("Scheduling/ListReservations", message("ListReservationsRequest"))
            return [set(reservation.nodes) for reservation in response.reservations]
        return []

    def _back_off(
        self,
        job: PendingJob,
        gang: messages.GangPlacement,
        conflicts: list[messages.PlanConflict],
        reason: str,
        unusable: set[str],
    ) -> None:
        if not gang.placements:
            _log.info("job %s is not preempted: %s", job.name, reason)
            self._cache.unassume(job.uid)
            return
        if self._cache.waiting.get(job.uid) is not job:
            return
        _log.info("job %s is not placed: %s", job.name, reason)
        self._cache.unassume(job.uid)
        job._reason = reason
        job._excluded |= unusable
        job._backoff = min(_BACKOFF_SECONDS_MAX, max(_BACKOFF_SECONDS_MIN, 2 * job._backoff))
        # A job that a limit refuses would otherwise have others preempted in vain again and again.
        permanent = any(one.permanent or (gang.nominate and one.kind in _LIMITS) for one in conflicts)
        job._retry_at = time.monotonic() + (_PERMANENT_SECONDS if permanent else job._backoff)
        if permanent:
            job._claims = False
        job._retry_revision = max((conflict.since_revision for conflict in conflicts), default=0)
        self._wake()


def _within_one_plan(jobs: list[PendingJob]) -> list[PendingJob]:
    tasks = itertools.accumulate(len(job.tasks) for job in jobs)
    return jobs[: max(1, sum(total <= _TURN_TASKS_MAX for total in tasks))]


def _plans(gangs: Gangs) -> Iterator[Gangs]:
    """A plan has the gangs of one tenant, and is small enough for the stream unless one gang alone is not."""
    for tenant in dict.fromkeys(job.tenant for job, _ in gangs):
        plan: Gangs = []
        size = 0
        for job, gang in gangs:
            if job.tenant == tenant:
                if plan and size + gang.ByteSize() > _PLAN_BYTES:
                    yield plan
                    plan, size = [], 0
                plan.append((job, gang))
                size += gang.ByteSize()
        yield plan


def _unusable(conflicts: list[messages.PlanConflict], reservations: list[set[str]]) -> set[str]:
    """The nodes that look free but are not, because of a reservation, a power budget or a fabric pool."""
    nodes: set[str] = set()
    for conflict in conflicts:
        if conflict.node and (conflict.kind == _RESERVATION or (conflict.kind == _TAKEN and not conflict.holder)):
            # Whichever of the node's reservations it was, it has the nodes that they all have.
            around = [one for one in reservations if conflict.kind == _RESERVATION and conflict.node in one]
            nodes |= set.intersection(*around) if around else {conflict.node}
    return nodes
