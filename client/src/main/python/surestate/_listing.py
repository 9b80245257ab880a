"""Lists of jobs."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import cast

from ._errors import SurestateError
from ._transport import Transport
from ._types import Job, Json


@dataclass(frozen=True)
class NewerFilters:
    """Holds what servers before 0.6.0 do not take. Their lists are filtered here instead."""

    owner: str
    since: datetime | None
    until: datetime | None
    summary: bool

    def query(self) -> Json:
        given: Json = {
            "owners": self.owner,
            "startMillis": self.since and max(0, _millis(self.since)),
            "endMillis": self.until and max(1, _millis(self.until)),
            "summary": self.summary,
        }
        return {name: value for name, value in given.items() if value}

    def passes(self, job: Json) -> bool:
        finished = job["status"].get("finished")
        return (
            self.owner in ("", _owner(job))
            and not (self.since and finished and _parse(finished) < _millis(self.since))
            and not (self.until and _parse(job["created"]) > _millis(self.until))
        )


def jobs(transport: Transport, query: Json, filters: NewerFilters) -> Iterator[Job]:
    """Yields the jobs of all pages, and fetches each page when it is needed."""
    newer = filters.query()
    position: Json = {}
    while True:
        try:
            page = transport.call("GET", "jobs", {**query, **newer, **position})
        except SurestateError as error:
            if not newer or not error.problem.get("detail", "").startswith("query parameter:"):
                raise
            newer = {}
            continue
        yield from (cast(Job, job) for job in page["jobs"] if newer or filters.passes(job))
        if "nextPageToken" not in page:
            return
        position = {"pageToken": page["nextPageToken"]}


def _owner(job: Json) -> str:
    principal: str = job.get("principal") or "anonymous"
    account: str = job.get("annotations", {}).get("slurm/user", principal)
    return account if principal == "anonymous" else principal


def _millis(time: datetime) -> int:
    return round(time.timestamp() * 1000)


def _parse(instant: str) -> int:
    return _millis(datetime.fromisoformat(instant.replace("Z", "+00:00")))
