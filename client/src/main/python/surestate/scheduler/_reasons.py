"""Tells the owners of jobs why these wait."""

from __future__ import annotations

import math
import re
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from .._errors import SurestateError
from . import messages
from ._cache import Cache
from ._connection import Connection
from ._jobs import PendingJob
from .messages import message

CHARS_MAX = 500
_INTERVAL_SECONDS = 5.0
_PER_SECOND = 100
_OPEN_MAX = 100
_THREADS = 8


def printable(reason: str) -> str:
    return re.sub("[\x00-\x1f\x7f-\x9f\ud800-\udfff]", " ", reason[:CHARS_MAX])


class Reasons:
    """Each reason is a log entry, so only changes are sent, and at a limited rate.

    It has threads of its own, since a plan must never wait behind a reason.
    """

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._threads = ThreadPoolExecutor(_THREADS, "surestate-reason")
        self._lock = threading.Lock()
        self._open = 0
        self._spent_until = 0.0

    def send_changes(self, cache: Cache) -> None:
        """Sends some of the reasons that the cluster does not have. Only the scheduler's thread calls this."""
        now = time.monotonic()
        self._spent_until = max(self._spent_until, now - 1)
        for job in cache.waiting.values():
            if self._spent_until >= now or self._open >= _OPEN_MAX:
                return
            if now < job._report_at or job._reason == job._known_reason or job.moving or job.uid in cache.assumed:
                continue
            reason = printable(job._reason)
            if reason != job._known_reason:
                self._spent_until += 1 / _PER_SECOND
                self.send(job, reason)

    def send(self, job: PendingJob, reason: str) -> None:
        """Any thread may call this."""
        request = message("SetPendingReasonRequest", header={"tenant": job.tenant}, job=job.uid, reason=reason)
        job._report_at = math.inf
        with self._lock:
            self._open += 1
        self._threads.submit(self._call, job, request)

    def close(self) -> None:
        self._threads.shutdown(wait=False, cancel_futures=True)

    def _call(self, job: PendingJob, request: messages.SetPendingReasonRequest) -> None:
        try:
            # If it fails, the job is no longer pending, or the reason is sent again.
            with suppress(SurestateError):
                self._connection.call("Jobs/SetPendingReason", request, _INTERVAL_SECONDS)
        finally:
            job._report_at = time.monotonic() + _INTERVAL_SECONDS
            with self._lock:
                self._open -= 1
