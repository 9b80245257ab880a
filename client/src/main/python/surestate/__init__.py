"""Client for Surestate's HTTP API. Uses only the standard library."""

from ._client import Client
from ._closable import Stream
from ._errors import JobFailed, SurestateError
from ._holds import Holds
from ._services import Services
from ._types import Changes, Endpoint, Job, JobEvent, JobStatus, Json, Replica, Service, ServiceStatus, Task

__all__ = [
    "Changes",
    "Client",
    "Endpoint",
    "Holds",
    "Job",
    "JobEvent",
    "JobFailed",
    "JobStatus",
    "Json",
    "Replica",
    "Service",
    "ServiceStatus",
    "Services",
    "Stream",
    "SurestateError",
    "Task",
]
