"""Decides which of several copies of a scheduler is active."""

from __future__ import annotations

import logging
import os
import socket
import threading
import time
import uuid
from collections.abc import Callable

from .._errors import SurestateError
from ._connection import Connection
from .messages import message

_log = logging.getLogger("surestate.scheduler")

_RENEW_SECONDS = 0.5
_CALL_SECONDS = 2.0
_CLOCK_SECONDS = 5.0
_CONFIRM_SECONDS = 3.0


class Lease:
    """One thread keeps it, and others may read it."""

    def __init__(self, name: str, connection: Connection) -> None:
        # Set once the tenant is known to which the credentials are bound; empty = none.
        self.identified = threading.Event()
        self.tenant = ""
        self.holder = f"{socket.gethostname()[:200]}/{os.getpid()}/{uuid.uuid4().hex[:8]}"
        # The nodes that are reserved for some job or tenant, as of the last renewal.
        self.reserved_nodes: frozenset[str] = frozenset()
        self._name = name
        self._connection = connection
        self._renewed = threading.Condition()
        self._granted = False
        self._active_until = 0.0
        self._clock_at = 0.0

    def is_active(self) -> bool:
        return time.monotonic() < self._active_until

    def confirm(self) -> bool:
        """Whether it is active, or becomes so again shortly, as after a slow round during which nobody took over."""
        with self._renewed:
            return self._renewed.wait_for(self.is_active, _CONFIRM_SECONDS)

    def keep(self, stopped: threading.Event, activated: Callable[[], None], healthy: Callable[[], bool]) -> None:
        told = ""
        while not stopped.is_set():
            was_active = self.is_active()
            try:
                state = self._renew() if healthy() else self._lapse()
            except SurestateError as error:
                if not error.retryable:
                    raise
                state = told if self.is_active() else f"waits for the cluster: {error}"
            if state.partition(":")[0] != told.partition(":")[0]:
                _log.info("scheduler %s %s", self._name, state)
                told = state
            if self.is_active() and not was_active:
                with self._renewed:
                    self._renewed.notify_all()
                activated()
            stopped.wait(_RENEW_SECONDS)

    def _lapse(self) -> str:
        self._granted = False
        return "stands by, because its function hangs or keeps failing"

    def _renew(self) -> str:
        if not self.identified.is_set():
            caller = self._connection.call("Access/WhoAmI", message("WhoAmIRequest"), _CALL_SECONDS)
            self.tenant = caller.identity.tenant
            self.identified.set()
        # Cluster time stops during an outage, and goes back with a restore.
        if time.monotonic() >= self._clock_at:
            self._connection.cluster_millis(_CALL_SECONDS, ask=True)
            self._clock_at = time.monotonic() + _CLOCK_SECONDS
        request = message("RenewLeaseRequest", scheduler=self._name, holder=self.holder, active=self._granted)
        request.with_reserved_nodes = True
        lease = self._connection.call("Schedulers/RenewLease", request, _CALL_SECONDS)
        self._granted = lease.granted
        self.reserved_nodes = frozenset(lease.reserved_nodes)
        self._active_until = time.monotonic() + lease.lease_millis / 1000 if lease.granted else 0
        return "is active" if lease.granted else f"stands by for {lease.holder or 'the lease of a new leader'}"
