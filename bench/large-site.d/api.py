"""Calls Surestate's HTTP API, and follows its allocations."""

import json
import threading
import time
from http.client import HTTPConnection

from host import FAILURES, Failed

# A server closes idle connections after about 30 s.
IDLE_SECONDS_MAX = 10


class Api:
    """Calls one server. Each thread keeps a connection of its own."""

    def __init__(self, port: int):
        self.port = port
        self._own = threading.local()

    def text(self, path: str, body: dict | None = None) -> str:
        own = self._own
        if time.monotonic() > getattr(own, "usable_until", 0):
            own.connection = HTTPConnection("127.0.0.1", self.port, timeout=180)
        own.usable_until = 0
        if body is None:
            own.connection.request("GET", path)
        else:
            own.connection.request("POST", path, json.dumps(body).encode(), {"Content-Type": "application/json"})
        answer = own.connection.getresponse()
        text = answer.read().decode()
        own.usable_until = time.monotonic() + IDLE_SECONDS_MAX
        if answer.status >= 300:
            raise Failed(f"{path}: {answer.status} {text[:300]}")
        return text

    def call(self, path: str, body: dict | None = None) -> dict:
        return json.loads(self.text("/v1/" + path, body))

    def metrics(self) -> dict[str, float]:
        series = (line.rpartition(" ") for line in self.text("/metrics").splitlines() if not line.startswith("#"))
        return {name: float(value) for name, _, value in series}


class Allocations:
    """Knows which jobs have resources, from a watch. That costs the server less than polling. Thread-safe."""

    def __init__(self, port: int):
        self._bound: dict[str, set[str]] = {}
        self._started: dict[str, float] = {}
        self._listed = False
        self._end = ""
        self._changed = threading.Condition()
        connection = HTTPConnection("127.0.0.1", port)
        connection.request("GET", "/v1/watch?kinds=allocations&initialList=true")
        threading.Thread(target=self._follow, args=[connection.getresponse()], daemon=True).start()

    def _follow(self, stream) -> None:
        line = b""
        try:
            for line in filter(bytes.strip, stream):
                if line.startswith(b"data:"):
                    self._take(time.monotonic(), json.loads(line.removeprefix(b"data:")))
        except FAILURES as failure:
            line = str(failure).encode()
        with self._changed:
            self._end = f"the watch has ended: {line[:300].decode()}"
            self._changed.notify_all()

    def _take(self, now: float, message: dict) -> None:
        with self._changed:
            for event in message.get("events", ()):
                allocation = event.get("allocation") or event["allocationReleased"]
                job = allocation["task"]["jobUid"]
                if "allocation" in event and allocation["state"] == "BOUND":
                    self._started.setdefault(job, now)
                    self._bound.setdefault(job, set()).add(allocation["id"])
                elif job in self._bound:
                    self._bound[job].discard(allocation["id"])
                    if not self._bound[job]:
                        del self._bound[job]
            self._listed |= message.get("lastInRevision", False)
            self._changed.notify_all()

    def _await(self, condition, seconds: float) -> None:
        self._changed.wait_for(lambda: condition() or self._end, seconds)
        if self._end:
            raise Failed(self._end)

    def jobs(self) -> list[str]:
        with self._changed:
            self._await(lambda: self._listed, 180)
            return list(self._bound)

    def await_start(self, job: str, seconds: float) -> float | None:
        """Returns the monotonic time at which the job first got resources, unless it gets none within these seconds."""
        with self._changed:
            self._await(lambda: job in self._started, seconds)
            return self._started.get(job)
