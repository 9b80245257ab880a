"""Brings the cluster's claims of turns in line with those of the last rounds."""

from __future__ import annotations

import itertools
import logging
import math
import time
from concurrent.futures import Executor

from .._errors import SurestateError
from . import messages
from ._cache import Cache
from ._connection import Connection
from ._jobs import PendingJob
from .messages import message

_log = logging.getLogger("surestate.scheduler")

_JOBS_MAX = 1000
_CALL_SECONDS = 5.0
_RETRY_SECONDS = 0.5


class Claims:
    """It sends one request at a time. Only the scheduler's thread calls it."""

    def __init__(self, scheduler: str, holder: str, connection: Connection, threads: Executor) -> None:
        self._scheduler = scheduler
        self._holder = holder
        self._connection = connection
        self._threads = threads
        # The next request follows when the cache has this revision, or at this time.
        self._due_revision: float = 0
        self._due_at = 0.0

    def send_changes(self, cache: Cache) -> None:
        if cache.revision < self._due_revision and time.monotonic() < self._due_at:
            return
        differing = (
            job
            for job in cache.waiting.values()
            if job._claims not in (None, job._is_claimed) and job.uid not in cache.assumed
        )
        request = message("ClaimTurnsRequest", scheduler=self._scheduler, holder=self._holder)
        for job in itertools.islice(differing, _JOBS_MAX):
            (request.claim if job._claims else request.withdraw).append(job.uid)
        if request.claim or request.withdraw:
            self._due_revision = self._due_at = math.inf
            self._threads.submit(self._send, request)

    def decline(self, job: PendingJob) -> None:
        """Gives back what is held for a job that its turn has not placed. If that fails, the hold expires."""
        request = message("ReleaseHoldRequest", header={"tenant": job.tenant}, hold=job._hold)
        self._threads.submit(self._connection.call, "Ledger/ReleaseHold", request, _CALL_SECONDS)

    def _send(self, request: messages.ClaimTurnsRequest) -> None:
        try:
            self._due_revision = self._connection.call("Schedulers/ClaimTurns", request, _CALL_SECONDS).revision
        except SurestateError as error:
            _log.info("no turns are claimed: %s", error)
        finally:
            self._due_at = time.monotonic() + _RETRY_SECONDS
