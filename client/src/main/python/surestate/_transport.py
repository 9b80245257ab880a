"""HTTP requests that fail over between servers. Follows no redirects and uses no proxies."""

from __future__ import annotations

import json
import random
import re
import ssl
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection, HTTPException, HTTPResponse, HTTPSConnection
from socket import SHUT_RDWR
from socket import socket as Socket
from typing import Any
from urllib.parse import urlencode, urlsplit

from ._closable import Stop
from ._errors import SurestateError, refuse_in_simulation
from ._token import Token
from ._types import Json

_PORT = 7302
_BODY_BYTES_MAX = 1 << 20
_CONNECT_SECONDS = 5.0
# Servers answer within 5 s, and a watch has an event every 5 s.
_SILENCE_SECONDS = 15.0
# Refusals that say nothing about an earlier attempt.
_NO_VERDICT = ("INTERNAL", "UNAVAILABLE", "UNAUTHENTICATED", "PERMISSION_DENIED", "HISTORY_CHANGED", "REQUEST_EXPIRED")


class Transport:
    def __init__(
        self,
        urls: Sequence[str],
        token: Token,
        tls: ssl.SSLContext,
        timeout: float,
        find_urls: Callable[[], Sequence[str]] | None = None,
    ) -> None:
        self._find_urls = find_urls
        self._servers = [urlsplit(url if "://" in url else "https://" + url) for url in urls]
        if not self._servers:
            raise ValueError("url: absent (expected: https://HOST:7302, SURESTATE_URL, or server in config.yaml)")
        for server in self._servers:
            if server.scheme not in ("http", "https") or not server.hostname or server.path.strip("/"):
                raise ValueError(f"url: {server.geturl()} (expected: https://HOST:7302)")
        self._token = token
        self._tls = tls
        self._current = 0
        self.timeout = timeout
        self.person: str | None = None

    @contextmanager
    def open(
        self,
        method: str,
        path: str,
        query: Mapping[str, object],
        body: Mapping[str, object] | bytes | None = None,
        request_id: str = "",
        silence: float = _SILENCE_SECONDS,
        stop: Stop | None = None,
    ) -> Iterator[HTTPResponse]:
        """One attempt. Failures, also while the response is read, become SurestateError."""
        refuse_in_simulation()
        servers = self._servers
        server = servers[self._current % len(servers)]
        host, port = server.hostname or "", server.port or _PORT
        patience = min(_CONNECT_SECONDS, self.timeout)
        headers = {"Idempotency-Key": request_id} if request_id else {}
        if self.person is not None:
            headers["Surestate-On-Behalf-Of"] = self.person
        connection = HTTPConnection(host, port, timeout=patience)
        if server.scheme == "https":
            connection = HTTPSConnection(host, port, timeout=patience, context=self._tls)
            if token := self._token.current():
                headers["Authorization"] = "Bearer " + token
        target = f"/v1/{path}?" + urlencode({key: value for key, value in query.items() if value}, doseq=True)
        payload = json.dumps(dict(body), ensure_ascii=False).encode() if isinstance(body, Mapping) else body
        if payload and len(payload) > _BODY_BYTES_MAX:
            detail = f"body: {len(payload)} bytes (expected: at most {_BODY_BYTES_MAX})"
            raise SurestateError({"code": "TOO_LARGE", "detail": detail})
        sent = False
        try:
            with closing(connection):
                connection.connect()
                socket = connection.sock
                socket.settimeout(min(_SILENCE_SECONDS, self.timeout))
                sent = True
                with (stop or Stop()).interrupting(lambda: _shut_down(socket)):
                    connection.request(method, target, payload, headers)
                    with connection.getresponse() as response:
                        if response.status >= 300:
                            raise _refusal(response, bool(request_id))
                        socket.settimeout(silence)
                        yield response
        except (OSError, HTTPException) as failure:
            if isinstance(failure, ssl.SSLError) and re.search("ALERT_.*(CERTIFICATE|UNKNOWN_CA)", str(failure)):
                detail = f"{host}:{port} rejected the client certificate (expected: a valid one of this cluster)"
                raise SurestateError({"code": "UNAUTHENTICATED", "detail": detail}) from failure
            untrusted = isinstance(failure, ssl.SSLCertVerificationError)
            hint = " (expected: the cluster's ca.pem as ca or SSCTL_CA)" if untrusted else ""
            problem = {
                "code": "UNAVAILABLE",
                "detail": f"{host}:{port}: {failure!r}{hint}",
                "retryable": not untrusted,
                "outcomeUnknown": sent and bool(request_id),
            }
            raise SurestateError(problem) from failure

    def items(self, collection: str, query: Json) -> Iterator[Any]:
        """Yields the items of a list, and fetches each page when it is needed."""
        for page in self.pages(collection, query):
            yield from page[collection.rpartition("/")[2]]

    def pages(self, path: str, query: Json) -> Iterator[Json]:
        while True:
            page = self.call("GET", path, query)
            yield page
            if not (token := page.get("page", page).get("nextPageToken")):
                return
            query = {**query, "pageToken": token}

    def call(
        self,
        method: str,
        path: str,
        query: Mapping[str, object],
        body: Mapping[str, object] | bytes | None = None,
        request_id: str = "",
    ) -> Json:
        """Retries under the same request id, so that a change takes effect once."""
        retries = Retries(self)
        unknown = False
        while True:
            try:
                with self.open(method, path, query, body, request_id) as response:
                    reply: Json = json.load(response)
                    return reply
            except SurestateError as error:
                unknown = unknown or error.problem.get("outcomeUnknown", False)
                if unknown and (error.retryable or error.code in _NO_VERDICT):
                    error.problem.update(outcomeUnknown=True, requestId=request_id)
                retries.after(error)

    def next_server(self) -> None:
        if self._find_urls:
            self._servers = [urlsplit(url) for url in self._find_urls()] or self._servers
        self._current = (self._current + 1) % len(self._servers)


class Retries:
    """Backs off and changes servers, until the timeout has passed since the first failure."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self.reset()

    def reset(self) -> None:
        self._deadline: float | None = None
        self._pause = 0.05

    def after(self, error: SurestateError) -> None:
        """Returns when the next attempt is due, or raises the error."""
        self._deadline = self._deadline or time.monotonic() + self._transport.timeout
        if not error.retryable or time.monotonic() + self._pause > self._deadline:
            raise error
        if error.code != "RESOURCE_EXHAUSTED":
            self._transport.next_server()
        time.sleep(self._pause * random.uniform(0.5, 1))
        self._pause = min(1.0, 2 * self._pause)


def _shut_down(socket: Socket) -> None:
    """Wakes the thread that reads. The method of SSLSocket would also take the TLS state away from that thread."""
    with suppress(OSError):
        Socket.shutdown(socket, SHUT_RDWR)


def _refusal(response: HTTPResponse, is_change: bool) -> SurestateError:
    if response.getheader("Content-Type") == "application/problem+json":
        return SurestateError(json.load(response))
    detail = f"HTTP {response.status} {response.reason} (expected: the HTTP API of a Surestate server)"
    # A proxy may have lost the server after passing the request on.
    lost = response.status >= 500
    problem = {"code": "UNAVAILABLE", "detail": detail, "retryable": lost, "outcomeUnknown": lost and is_change}
    return SurestateError(problem)
