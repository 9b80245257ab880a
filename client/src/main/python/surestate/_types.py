"""The common keys of the API's JSON. Keys whose value is zero or empty are absent."""

from typing import Any, TypedDict

Json = dict[str, Any]


class JobStatus(TypedDict, total=False):
    phase: str
    attempt: int
    reason: str
    started: str
    finished: str


class Task(TypedDict, total=False):
    group: str
    index: int
    attempt: int
    state: str
    node: str
    exitCode: int
    reason: str


class Job(TypedDict, total=False):
    name: str
    tenant: str
    uid: str
    principal: str
    created: str
    labels: dict[str, str]
    groups: list[Json]
    status: JobStatus
    pendingReason: str
    waitReason: Json
    tasks: list[Task]


class Changes(TypedDict):
    """All changes of one revision, or the initial list."""

    revision: int
    initial: bool
    events: list[Json]
    resumeToken: str
