"""Submits jobs from several threads, and prints how the commands travelled and what became of their outcomes."""

import collections
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from surestate import SurestateError
from surestate.scheduler import Connection, message
from surestate.scheduler._stream import CommandStream

streamed = collections.Counter()
request_ids = []
stream_call, attempt = CommandStream.call, Connection._attempt


def counted(stream, request, timeout):
    streamed[request.DESCRIPTOR.name] += 1
    return stream_call(stream, request, timeout)


def noted(connection, server, method, request, timeout):
    if method == "Jobs/SubmitJob":
        request_ids.append(request.header.request_id)
    return attempt(connection, server, method, request, timeout)


CommandStream.call, Connection._attempt = counted, noted


def submit(number):
    group = {"name": "main", "count": 1, "command": ["true"]}
    job = {"name": f"held-{number // 2}", "spec": {"scheduler": "nobody", "held": True, "groups": [group]}}
    try:
        return connection.call("Jobs/SubmitJob", message("SubmitJobRequest", job=job), 120).job.name == job["name"]
    except SurestateError as error:
        return error.code


def misuse(method):
    try:
        return connection.call(method, message("SubmitJobRequest"))
    except (TypeError, ValueError) as error:
        return str(error)


# Each name comes twice. Goes on until the stream has carried everything, if the servers have it.
with Connection() as connection, ThreadPoolExecutor(16) as threads:
    assert misuse("Jobs/Submit").startswith("method: 'Jobs/Submit' (expected:")
    assert misuse("Jobs/CancelJob") == "request: SubmitJobRequest (expected: CancelJobRequest for Jobs/CancelJob)"
    outcomes = collections.Counter()
    deadline = time.monotonic() + 120
    while not outcomes or (sys.argv[1] == "stream" and len(streamed) < 2 and time.monotonic() < deadline):
        first = sum(outcomes.values())
        outcomes.update(threads.map(submit, range(first, first + 256)))
    assert set(outcomes) == {True, "ALREADY_EXISTS"} and outcomes[True] == outcomes["ALREADY_EXISTS"], outcomes
    states = [
        connection.call("Requests/GetOutcome", message("GetOutcomeRequest", request_id=one)).state
        for one in request_ids[:32]
    ]
    print("streamed:", sorted(streamed), "acknowledged:", 5 in states)

    watch = connection.watch(message("WatchRequest", filter={"holds": True}))
    next(watch)
    rest = threads.submit(list, watch)
    while not rest.done() and not watch._items.gi_running:
        os.sched_yield()
    watch.close()
    assert not any(response.events for response in rest.result())
