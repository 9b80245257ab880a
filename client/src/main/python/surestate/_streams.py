"""Streams that resume after a break without losing or repeating anything."""

import base64
import json
from collections.abc import Callable, Generator, Iterator
from http.client import HTTPResponse
from typing import Any

from ._closable import Stop
from ._errors import SurestateError
from ._transport import Retries, Transport
from ._types import Changes, Json

# A server that is frozen or powered off looks like a quiet task, so the stream is opened again after so long.
_SILENCE_SECONDS = 60.0


def watch(transport: Transport, query: Json, stop: Stop) -> Generator[Changes, None, None]:
    retries = Retries(transport)
    while not stop.requested:
        try:
            with transport.open("GET", "watch", query, stop=stop) as response:
                for changes in _revisions(response):
                    retries.reset()
                    query = {**query, "initialList": False, "resumeToken": changes["resumeToken"]}
                    if changes["events"] or changes["initial"]:
                        yield changes
        except SurestateError as error:
            if not stop.requested:
                retries.after(error)


def _revisions(response: HTTPResponse) -> Iterator[Changes]:
    events: list[Any] = []
    for data in _events(response):
        events += data.get("events", [])
        if token := data.get("resumeToken"):
            yield Changes(revision=data["revision"], initial="initial" in data, events=events, resumeToken=token)
            events = []
    raise ConnectionError("the event stream broke off")


def _events(response: HTTPResponse) -> Iterator[Json]:
    """Yields the data of server-sent events. Unlike readline, read1 raises whenever the body breaks off."""
    rest = b""
    while chunk := response.read1(1 << 20):
        *lines, rest = (rest + chunk).split(b"\n")
        for data in (json.loads(line[6:]) for line in lines if line.startswith(b"data: ")):
            if "code" in data:
                raise SurestateError(data)
            yield data


def output(
    transport: Transport, task: str, query: Json, is_running: Callable[[], bool], stop: Stop
) -> Iterator[tuple[bool, bytes]]:
    """Yields whether each chunk is interleaved standard error, and its bytes. It waits for a running task's node."""
    retries = Retries(transport)
    offsets = {False: 0, True: 0}
    missing = 0
    while not stop.requested:
        try:
            rest = {**query, "offset": offsets[False], "stderrOffset": offsets[True]}
            with transport.open("GET", task + "/output/chunks", rest, silence=_SILENCE_SECONDS, stop=stop) as response:
                retries.reset()
                for chunk in _events(response):
                    is_stderr, start = chunk.get("source") == "STDERR", chunk.get("offset", 0)
                    data = base64.b64decode(chunk.get("data", ""))
                    missing += max(0, start - offsets[is_stderr])
                    offsets[is_stderr] = max(offsets[is_stderr], start + len(data))
                    yield is_stderr, data
            break
        except SurestateError as error:
            if stop.requested:
                return
            try:
                retries.after(error)
            except SurestateError:
                if not error.retryable or not is_running():
                    raise
                retries.reset()
    if missing and not stop.requested:
        detail = f"{missing} bytes of the output are missing (expected: within the node's retention.streamSize)"
        raise SurestateError({"code": "NOT_FOUND", "detail": detail})


def files(transport: Transport, task: str, query: Json) -> Generator[bytes, None, None]:
    """Yields the parts of an archive, which cannot be resumed once it has begun."""
    retries = Retries(transport)
    begun = False
    while True:
        try:
            with transport.open("GET", task + "/files", query, silence=_SILENCE_SECONDS) as response:
                while chunk := response.read1(1 << 16):
                    begun = True
                    yield chunk
                return
        except SurestateError as error:
            if begun:
                raise
            retries.after(error)
