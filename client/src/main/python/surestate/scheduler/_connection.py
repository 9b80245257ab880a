"""gRPC calls that fail over between servers and take effect once."""

from __future__ import annotations

import os
import random
import re
import threading
import time
import uuid
from collections.abc import Generator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, TypeVar

from .._closable import Stop, Stream
from .._errors import SurestateError
from .._transport import _NO_VERDICT
from . import messages
from ._proto import Message, check_request, grpc
from ._server import Metadata, Server
from ._silence import until_silent
from ._stream import FIELDS, REQUEST_BYTES_MAX, CommandStream
from .messages import message

_ATTEMPT_SECONDS = 6.0
_REQUEST_MILLIS = 600_000
_ACKNOWLEDGED_TOGETHER = 64

_Response = TypeVar("_Response")


class Connection:
    """Calls the gRPC API of a cluster. Thread-safe; commands of several threads share one stream.

    servers: one or more HOST:PORT; default SSCTL_SERVER, separated by commas, else 127.0.0.1:7300.
    ca: the cluster's certificate authority, which turns TLS on; default SSCTL_CA.
    token: default SSCTL_TOKEN or the content of SSCTL_TOKEN_FILE, which is read again for each call. Needs TLS.
    cert, key: a client certificate, instead of a token; default SSCTL_CERT and SSCTL_KEY.
    on_behalf_of: the person for whom a portal acts.
    """

    def __init__(
        self,
        servers: str | Sequence[str] | None = None,
        *,
        token: str | None = None,
        ca: str | Path | None = None,
        cert: str | Path | None = None,
        key: str | Path | None = None,
        on_behalf_of: str | None = None,
    ) -> None:
        if on_behalf_of is not None and not re.fullmatch("[!-~]+", on_behalf_of):
            raise ValueError(f"on_behalf_of: {on_behalf_of!r} (expected: a name of printable ASCII without spaces)")
        self._person: Metadata = () if on_behalf_of is None else (("surestate-on-behalf-of", on_behalf_of),)
        servers = servers or os.environ.get("SSCTL_SERVER") or "127.0.0.1:7300"
        addresses = [part.strip() for part in servers.split(",")] if isinstance(servers, str) else servers
        for address in addresses:
            if not re.fullmatch(r"([\w.-]+|\[[0-9A-Fa-f:.]+\]):[0-9]{1,5}", address):
                raise ValueError(f"servers: {address} (expected: HOST:7300)")
        ca = ca or os.environ.get("SSCTL_CA")
        if token is None and not cert:
            cert, key = os.environ.get("SSCTL_CERT"), os.environ.get("SSCTL_KEY")
        self._token = "" if cert and token is None else token
        if not ca and (cert or self._metadata()):
            raise ValueError("token or cert: given without TLS (expected: the cluster's ca.pem as ca or SSCTL_CA)")
        if bool(cert) != bool(key):
            raise ValueError("cert, key: only one is given (expected: both)")
        try:
            files = [Path(file).read_bytes() if file else None for file in (ca, key, cert)]
        except OSError as error:
            raise ValueError(f"ca, cert or key: {error} (expected: paths of PEM files)") from error
        credentials = grpc.ssl_channel_credentials(*files) if ca else None
        self._servers = [Server(address, credentials) for address in addresses]
        self._closed = threading.Event()
        self._lock = threading.Lock()
        # The lock guards these.
        self._server = self._servers[0]
        self._stream: CommandStream | None = None
        self._watches: set[Any] = set()
        self._in_flight = 0
        self._answered: dict[str, list[str]] = {}
        # Cluster time minus the monotonic clock, in milliseconds.
        self._clock_offset: float | None = None

    def call(self, method: str, request: messages._Request[_Response], timeout: float = 30) -> _Response:
        """Calls a unary method, such as Ledger/HoldPlan, and retries for timeout seconds. Raises SurestateError.

        A change gets an expiry, and a request id unless it has one. Its outcome is acknowledged if the id is made here.
        """
        response: _Response = self._call(method, request, timeout)
        return response

    def _call(self, method: str, request: Message, timeout: float) -> Message:
        check_request(method, request)
        if "header" not in request.DESCRIPTOR.fields_by_name:
            return self._retry(method, request, timeout)
        stamped = type(request)()
        stamped.CopyFrom(request)
        header = stamped.header
        kept = not header.request_id and not header.validate_only
        header.request_id = header.request_id or uuid.uuid4().hex
        header.expires_millis = header.expires_millis or self.cluster_millis(timeout) + _REQUEST_MILLIS
        try:
            response = self._retry(method, stamped, timeout, header.request_id)
        except SurestateError as error:
            if error.code in ("REQUEST_EXPIRED", "HISTORY_CHANGED"):
                self._clock_offset = None
            if kept and error.problem.get("revision") and not error.problem.get("outcomeUnknown"):
                self._acknowledge(header)
            raise
        if kept:
            self._acknowledge(header)
        return response

    def cluster_millis(self, timeout: float = 30, *, ask: bool = False) -> int:
        """An estimate of cluster time. It asks a server the first time, and with ask."""
        offset = self._clock_offset
        if ask or offset is None:
            status = self._retry("Cluster/GetStatus", message("GetStatusRequest"), timeout)
            offset = self._clock_offset = (status.time_millis or status.meta.time_millis) - time.monotonic() * 1000
        return int(offset + time.monotonic() * 1000)

    def watch(self, request: messages.WatchRequest) -> Stream[messages.WatchResponse]:
        """The responses of one call of Watch/WatchChanges.

        It ends with SurestateError, as after a failover, unless a thread ends it with `close`.
        """
        return Stream(lambda stop: self._watch("Watch/WatchChanges", request, stop))

    def watch_telemetry(self) -> Stream[messages.WatchTelemetryResponse]:
        """The responses of one call of Schedulers/WatchTelemetry, which ends as a watch does."""
        return Stream(lambda stop: self._watch("Schedulers/WatchTelemetry", message("WatchTelemetryRequest"), stop))

    def _watch(self, method: str, request: Message, stop: Stop) -> Generator[Message, None, None]:
        with self._lock:
            server = self._server
            call = server.start("unary_stream", method, request, self._metadata())
            self._watches.add(call)
        try:
            with stop.interrupting(call.cancel):
                yield from until_silent(call)
            error = server.unavailable("the watch has ended")
        except TimeoutError as silence:
            error = server.unavailable(str(silence))
        except grpc.RpcError as failure:
            error = server.error(failure)
        finally:
            call.cancel()
            with self._lock:
                self._watches.discard(call)
        if not stop.requested:
            self._fail_over(server, error)
            raise error

    def close(self) -> None:
        """Acknowledges what remains, if a server answers soon, and ends all calls."""
        with self._lock:
            answered, self._answered = self._answered, {}
        for tenant, ids in answered.items():
            if not self._send_acknowledgements(tenant, ids, 1):
                break
        self._closed.set()
        for server in self._servers:
            server.close()

    def __enter__(self) -> Connection:
        return self

    def __exit__(self, *failure: object) -> None:
        self.close()

    def _metadata(self) -> Metadata:
        try:
            token = (_default_token() if self._token is None else self._token).strip()
        except OSError as error:
            raise SurestateError({"code": "UNAUTHENTICATED", "detail": f"SSCTL_TOKEN_FILE: {error}"}) from error
        if not re.fullmatch("[!-~]*", token):
            raise ValueError("token: has spaces or other invalid characters (expected: the token alone)")
        return (("authorization", "Bearer " + token), *self._person) if token else self._person

    def _retry(self, method: str, request: Message, timeout: float, request_id: str = "") -> Message:
        deadline = time.monotonic() + timeout
        pause = 0.02
        unknown = False
        while True:
            server = self._server
            try:
                seconds = min(_ATTEMPT_SECONDS, max(0.001, deadline - time.monotonic()))
                return self._attempt(server, method, request, seconds)
            except SurestateError as error:
                unknown = unknown or bool(error.problem.get("outcomeUnknown") or error.problem.get("unanswered"))
                if request_id and unknown and (error.retryable or error.code in _NO_VERDICT):
                    error.problem.update(outcomeUnknown=True, requestId=request_id)
                self._fail_over(server, error)
                wait = max(pause * random.uniform(0.5, 1), error.problem.get("retryAfterMillis", 0) / 1000)
                if not error.retryable or time.monotonic() + wait >= deadline or self._closed.wait(wait):
                    raise
                pause = min(0.5, 2 * pause)

    def _attempt(self, server: Server, method: str, request: Message, timeout: float) -> Message:
        metadata = self._metadata()
        if request.DESCRIPTOR.name not in FIELDS or request.ByteSize() > REQUEST_BYTES_MAX:
            return server.call(method, request, metadata, timeout)
        with self._lock:
            stream = self._ready_stream(metadata) if self._in_flight and server is self._server else None
            self._in_flight += 1
        try:
            return stream.call(request, timeout) if stream else server.call(method, request, metadata, timeout)
        finally:
            with self._lock:
                self._in_flight -= 1

    def _ready_stream(self, metadata: Metadata) -> CommandStream | None:
        if self._stream and (self._stream.metadata != metadata or self._stream.is_due_to_reopen()):
            self._stream.finish()
            self._stream = None
        self._stream = self._stream or CommandStream(self._server, metadata)
        return self._stream if self._stream.ready else None

    def _fail_over(self, failed: Server, error: SurestateError) -> None:
        """A server that hangs ends no stream, so those are cancelled with the first call that it fails."""
        if not error.retryable or error.code == "RESOURCE_EXHAUSTED" or len(self._servers) == 1:
            return
        with self._lock:
            if failed is self._server:
                self._server = self._servers[(self._servers.index(failed) + 1) % len(self._servers)]
                for call in (*self._watches, self._stream):
                    if call:
                        call.cancel()
                self._stream = None

    def _acknowledge(self, header: messages.RequestHeader) -> None:
        with self._lock:
            ids = self._answered.setdefault(header.tenant, [])
            ids.append(header.request_id)
            if len(ids) < _ACKNOWLEDGED_TOGETHER:
                return
            del self._answered[header.tenant]
        self._send_acknowledgements(header.tenant, ids, _ATTEMPT_SECONDS)

    def _send_acknowledgements(self, tenant: str, ids: list[str], timeout: float) -> bool:
        """Best effort: outcomes also expire."""
        with suppress(SurestateError):
            request = message("AcknowledgeOutcomesRequest", tenant=tenant, request_ids=ids)
            self._attempt(self._server, "Requests/AcknowledgeOutcomes", request, timeout)
            return True
        return False


def _default_token() -> str:
    file = os.environ.get("SSCTL_TOKEN_FILE")
    return os.environ.get("SSCTL_TOKEN") or (Path(file).read_text("utf-8-sig") if file else "")
