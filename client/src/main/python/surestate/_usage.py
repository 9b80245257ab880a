"""The report of ssctl usage."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from ._transport import Transport
from ._types import Json

_OF_SUMS = ("tenant", "user", "class", "model", "month")
_OF_JOBS = ("tenant", "user", "job", "uid", "service")
_LABEL = "label:"
# Each figure has its field in the usage of a job and in a sum, and the divisors of both.
_FIGURES = {
    "deviceHoursHeld": ("deviceSecondsHeld", 3600, "deviceMillisHeld", 3_600_000),
    "deviceHoursMeasured": ("deviceSecondsMeasured", 3600, "deviceMillisMeasured", 3_600_000),
    "deviceHoursUsed": ("deviceSecondsUsed", 3600, "deviceMillisUsed", 3_600_000),
    "cpuHours": ("cpuSeconds", 3600, "cpuMillisUsed", 3_600_000),
    "energyKwh": ("energyJoules", 3_600_000, "energyJoules", 3_600_000),
    "cpuEnergyKwh": ("cpuEnergyJoules", 3_600_000, "cpuEnergyJoules", 3_600_000),
    "cpuHoursHeld": ("cpuSecondsHeld", 3600, "cpuMillisHeld", 3_600_000),
}


def report(transport: Transport, window: Json, by: Sequence[str]) -> Json:
    keys = ["job", "tenant", "user", "uid"] if list(by) == ["job"] else list(by)
    if "service" in keys and "tenant" not in keys:
        keys.append("tenant")
    labels = [key.removeprefix(_LABEL) for key in keys if key.startswith(_LABEL)]
    if all(key in _OF_SUMS for key in keys):
        pages = transport.pages("usage", {**window, "by": [key.upper() for key in keys]})
    elif all(key in _OF_JOBS or key.startswith(_LABEL) for key in keys):
        pages = transport.pages("usage/jobs", {**window, "labels": labels})
    else:
        expected = "job; any of tenant, user, class, model and month; or any of tenant, user, service and label:KEY"
        raise ValueError(f"by: {', '.join(by)} (expected: {expected})")
    rows: dict[tuple[str, ...], Json] = {}
    incomplete = False
    for page in pages:
        incomplete = incomplete or _is_incomplete(page, window["startMillis"])
        for names, figures in _items(page):
            shown = {key: names.get(key, "") for key in keys}
            row = rows.setdefault(tuple(shown.values()), shown)
            row.update({name: row.get(name, 0) + value for name, value in figures.items()})
    ordered = sorted(rows.values(), key=lambda row: (row.get("month"), -row["deviceHoursHeld"], -row["cpuHoursHeld"]))
    return {"usage": ordered, "incomplete": incomplete}


def _is_incomplete(page: Json, start_millis: int) -> bool:
    complete_from = datetime.fromisoformat(page.get("completeFrom", "1970-01-01T00:00:00")[:19] + "+00:00")
    return "incomplete" in page or "approximate" in page or start_millis < complete_from.timestamp() * 1000


def _items(page: Json) -> Iterator[tuple[Json, dict[str, float]]]:
    for job in page.get("jobs", []):
        names = {**job, "job": job["name"], "user": job.get("owner", "")}
        names.update((_LABEL + key, value) for key, value in job.get("labels", {}).items())
        yield names, {name: job.get(key, 0) / unit for name, (key, unit, _, _) in _FIGURES.items()}
    for total in page.get("sums", []):
        amounts = total.get("amounts", {})
        yield total.get("key", {}), {name: amounts.get(key, 0) / unit for name, (_, _, key, unit) in _FIGURES.items()}
