"""Decides whether a copy of a scheduler is fit to keep its lease."""

from __future__ import annotations

import logging
import threading
from collections.abc import Sequence

from ._jobs import PendingJob

_log = logging.getLogger("surestate.scheduler")

HANG_SECONDS = 60
_FAILURES_MAX = 10
# This is longer than a lease lasts, so that another copy gets it.
_YIELD_SECONDS = 4.5


class Health:
    """The scheduler's thread reports the calls of the function, and the lease's thread asks about them."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._hangs_at: float | None = None
        self._unreported: Sequence[PendingJob] = ()
        self._failures = 0
        self._yield_until = 0.0

    def begin(self, jobs: Sequence[PendingJob], now: float) -> None:
        with self._lock:
            self._hangs_at, self._unreported = now + HANG_SECONDS, jobs

    def end(self, failed: bool, now: float) -> None:
        with self._lock:
            self._hangs_at, self._unreported = None, ()
            self._failures = self._failures + 1 if failed else 0
            if self._failures == _FAILURES_MAX:
                _log.error("the function has failed %d times in a row; another copy may take over", _FAILURES_MAX)
                self._failures, self._yield_until = 0, now + _YIELD_SECONDS

    def is_healthy(self, now: float) -> bool:
        with self._lock:
            return now >= self._yield_until and not self._hangs(now)

    def stalled_jobs(self, now: float) -> Sequence[PendingJob]:
        """Returns the jobs of a call that hangs, once."""
        with self._lock:
            if not self._hangs(now):
                return ()
            jobs, self._unreported = self._unreported, ()
            return jobs

    def _hangs(self, now: float) -> bool:
        return self._hangs_at is not None and now >= self._hangs_at
