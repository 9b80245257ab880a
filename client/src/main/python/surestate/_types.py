"""The common keys of the API's JSON. Keys whose value is zero or empty are absent.

Type checkers read _types.pyi instead, which the build generates for the wheel, and which has every key.
"""

from typing import Any, TypedDict

Json = dict[str, Any]


class JobStatus(TypedDict, total=False):
    phase: str
    attempt: int
    checkpoint: Json
    checkpointDir: str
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
    placement: Json
    failureOutputs: list[Json]
    warnings: list[str]
    tasks: list[Task]


class JobEvent(TypedDict, total=False):
    time: str
    kind: str
    attempt: int
    task: str
    node: str
    message: str


class Replica(TypedDict, total=False):
    name: str
    jobUid: str
    version: int
    state: str
    node: str
    endpoint: str
    message: str


class ServiceStatus(TypedDict, total=False):
    version: int
    desired: int
    ready: int
    rollout: str
    waitsFor: str
    message: str
    replicas: list[Replica]
    lastFailure: str
    lastFailedReplica: str


class Service(TypedDict, total=False):
    name: str
    tenant: str
    template: Json
    replicas: int
    minReady: int
    scaling: Json
    status: ServiceStatus
    revision: int


class Endpoint(TypedDict, total=False):
    """A ready replica. `address` is HOST:PORT."""

    replica: str
    version: int
    node: str
    address: str
    metricsAddress: str


class Changes(TypedDict):
    """All changes of one revision, or the initial list."""

    revision: int
    initial: bool
    events: list[Json]
    resumeToken: str
