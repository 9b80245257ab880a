"""The client."""

from __future__ import annotations

import copy
import os
import ssl
import time
import uuid
import warnings
from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING, cast
from urllib.parse import quote

from . import _files, _streams, _tasks, _uploads, _usage
from ._closable import Stream
from ._errors import JobFailed, SurestateError
from ._holds import Holds
from ._logs import Logs
from ._services import Services
from ._settings import Identity, resolve
from ._token import Token
from ._transport import Transport
from ._types import Changes, Job, JobEvent, Json

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from ._types import JobKeywords


class Client:
    """Calls a cluster. A job is named by its name, its uid, or what another method returned.

    What is not given comes from the variables of ssctl, and then from its config.yaml. Inside a task it falls back
    to the job's token, which a job with maxChildren prefers to that file.

    url: one or more servers; default SURESTATE_URL, separated by commas, else port 7302 of the servers of ssctl.
    token: sent only over https. A token file is read again for each request.
    ca: the cluster's certificate authority; without any, those of the system.
    cert, key: a client certificate, instead of a token.
    timeout: seconds for which a failed request is retried.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        token: str | None = None,
        ca: str | Path | None = None,
        cert: str | Path | None = None,
        key: str | Path | None = None,
        tenant: str = "",
        timeout: float = 30,
    ) -> None:
        if timeout <= 0:
            raise ValueError(f"timeout: {timeout} (expected: seconds above 0)")
        given = Identity(token or "", "", str(cert or ""), str(key or "")) if cert or token is not None else None
        urls, authority, identity, find_urls = resolve(url, str(ca or ""), given)
        try:
            tls = ssl.create_default_context(cafile=authority or None)
            if identity.cert:
                tls.load_cert_chain(identity.cert, identity.key or None)
        except OSError as error:
            raise ValueError(f"ca, cert or key: {error} (expected: paths of PEM files; cert with its key)") from error
        self._transport = Transport(urls, Token(identity.token, identity.token_file), tls, timeout, find_urls)
        self._tenant = tenant

    @property
    def services(self) -> Services:
        """The calls about services."""
        return Services(self._transport, self._tenant)

    @property
    def holds(self) -> Holds:
        """The calls about holds."""
        return cast(Holds, self.__dict__.get("holds", Holds(self._transport, self._tenant)))

    @holds.setter
    def holds(self, value: Holds) -> None:
        # A program may have used this attribute before the property existed.
        self.__dict__["holds"] = value

    def on_behalf_of(self, person: str, *, tenant: str | None = None) -> Client:
        """Returns a client with which a portal acts for one person, and optionally in another tenant."""
        if not str(person).isascii():
            raise ValueError(f"person: {person!r} (expected: a name in ASCII)")
        acting = copy.copy(self)
        acting._transport = copy.copy(self._transport)
        acting._transport.person = str(person) if person else ""
        acting._tenant = self._tenant if tenant is None else tenant
        return acting

    def submit(
        self,
        manifest: Mapping[str, object] | str | os.PathLike[str] | None = None,
        /,
        *,
        request_id: str = "",
        allow_future: bool = False,
        **fields: Unpack[JobKeywords],
    ) -> Job:
        """Submits a job in the short or full form, given as a file or a mapping, as keywords, or both.

        It sends each directory that `upload` names. One in a file is relative to that file; the keyword wins over it.
        """
        base = Path()
        if isinstance(manifest, (str, os.PathLike)):
            base = Path(manifest).parent
            manifest = self._transport.call("POST", "jobs:parse", {}, Path(manifest).read_bytes())
        body: Json = {**(manifest or {}), **fields}
        tenant = body.get("tenant", self._tenant)
        if "upload" in fields:
            base = Path()
            if "groups" in body and "groups" not in fields:
                body["groups"] = [{**group, "upload": ""} for group in body["groups"]]
        body = _uploads.with_digests(self._transport, tenant, body, base)
        query = {"tenant": tenant, "allowFuture": allow_future}
        job = cast(Job, self._transport.call("POST", "jobs", query, body, request_id or str(uuid.uuid4())))
        for warning in job.get("warnings", []):
            warnings.warn(warning, stacklevel=2)
        return job

    def upload(self, directory: str | os.PathLike[str], *, exclude: Sequence[str] = (), gitignore: bool = True) -> str:
        """Sends a directory, and returns its digest, which `upload` of a job can name for ten minutes.

        It leaves out .git, what .gitignore files name, and what `exclude` names in the same syntax.
        """
        patterns = [exclude] if isinstance(exclude, str) else exclude
        return _uploads.send(self._transport, self._tenant, Path(directory), patterns, gitignore)

    def get(self, job: str | Job) -> Job:
        """Returns a job with its tasks and, if it waits, the reason."""
        return cast(Job, self._transport.call("GET", *self._address(job)))

    def cancel(self, job: str | Job, *, reason: str = "", request_id: str = "") -> Job:
        """Asks a job to stop; `wait` returns once it has."""
        return self._change(job, "cancel", {"reason": reason}, request_id)

    def resize(self, job: str | Job, count: int, *, group: str = "", request_id: str = "") -> Job:
        """Sets how many tasks of an elastic group are wanted. `group` is needed if the job has several."""
        return self._change(job, "resize", {"group": group, "count": count}, request_id)

    def update(
        self, job: str | Job, *, time_limit: str | None = None, priority: int | None = None, request_id: str = ""
    ) -> Job:
        """Changes what is given. `time_limit` is a duration such as "2h", or "0s" for none."""
        given: Json = {"timeLimit": time_limit, "priority": priority}
        body = {key: value for key, value in given.items() if value is not None}
        return self._change(job, "update", body, request_id)

    def requeue(
        self,
        job: str | Job,
        *,
        hold: bool = False,
        finished: bool = False,
        from_step: int | None = None,
        request_id: str = "",
    ) -> Job:
        """Stops a running job and queues it again; with `finished`, also one that has ended.

        It resumes from the checkpoint `from_step`, which must still be kept, or with 0 from the beginning.
        """
        body: Json = {"hold": hold}
        if finished:
            body["includeFinished"] = True
        if from_step is not None:
            body["fromStep"] = from_step
        return self._change(job, "requeue", body, request_id)

    def signal(
        self,
        job: str | Job,
        signal: str | int,
        *,
        target: str = "",
        group: str = "",
        index: int | None = None,
        request_id: str = "",
    ) -> Job:
        """Sends a signal to the job's running tasks, or to some of them. `target` may be "SCRIPT" or "ALL"."""
        name = signal if isinstance(signal, str) else str(int(signal))
        given: Json = {"signal": name, "target": target, "group": group, "index": index}
        body = {key: value for key, value in given.items() if value not in ("", None)}
        return self._change(job, "signal", body, request_id)

    def _change(self, job: str | Job, verb: str, body: Json, request_id: str) -> Job:
        path, query = self._address(job)
        return cast(Job, self._transport.call("POST", f"{path}:{verb}", query, body, request_id or str(uuid.uuid4())))

    def wait(self, job: str | Job, *, timeout: float | None = None, check: bool = False) -> Job:
        """Returns the finished job. Raises TimeoutError, and with `check` JobFailed unless it succeeded."""
        finished = self._poll(job, timeout)
        if check and finished["status"]["phase"] != "SUCCEEDED":
            raise JobFailed(finished)
        return finished

    def list(
        self,
        *,
        finished: bool = False,
        phases: Sequence[str] = (),
        prefix: str = "",
        owner: str = "",
        since: datetime | None = None,
        until: datetime | None = None,
        summary: bool = False,
    ) -> Iterator[Job]:
        """Yields live jobs, oldest first; with `finished`, `phases` or `since`, then finished ones, newest first.

        `since` and `until` select the jobs that waited or ran in that time. With `summary`, a job may lack its
        environment, script and arguments.
        """
        query: Json = {
            "tenant": self._tenant,
            "includeFinished": finished or bool(phases) or since is not None,
            "phases": phases,
            "namePrefix": prefix,
        }
        query.update(_window(since, until), owners=owner, summary=summary)
        yield from self._transport.items("jobs", query)

    def logs(
        self,
        job: str | Job,
        *,
        group: str = "",
        index: int | None = None,
        attempt: int = 0,
        stdout: bool = False,
        stderr: bool = False,
        follow: bool = False,
    ) -> Stream[str]:
        """Yields both outputs of all tasks in chunks. With several tasks, each line begins with [GROUP/INDEX].

        `stdout` or `stderr` selects one output, and `attempt` another than the newest. `follow` waits for the start,
        and goes on until the job or that attempt has ended. Raises SurestateError after the last chunk if a part of
        the output could not be read.
        """
        sources: Json = {"interleave": True} if stdout == stderr else {"source": "STDERR" if stderr else "STDOUT"}
        known = job

        def get() -> Job:
            # A name may later mean another job.
            nonlocal known
            known = self.get(known)
            return known

        return Stream(lambda stop: Logs(self._transport, get, group, index, attempt, sources).read(follow, stop))

    def fetch(
        self,
        job: str | Job,
        path: str = "",
        *,
        to: str | os.PathLike[str] | None = None,
        group: str = "",
        index: int | None = None,
        attempt: int = 0,
        overwrite: bool = False,
    ) -> Sequence[Path]:
        """Copies a file or directory out of the tasks' own directories, by default everything. Returns the files.

        `to` is by default the current directory with `path`, and else one named after the job. With several tasks,
        each gets a subdirectory GROUP-INDEX. Links are skipped.
        """
        found = self.get(job)
        root = Path(to or ("." if path else found["name"]))
        tasks = _tasks.select(found, group, index)
        query = {"tenant": found["tenant"], "attempt": attempt, "path": path}
        files = []
        for task in tasks:
            if attempt or len(tasks) == 1 or "node" in task:
                archive = _streams.files(self._transport, _tasks.path(found, task), query)
                prefix = "" if len(tasks) == 1 else f"{task['group']}-{task['index']}"
                files += _files.extract(archive, root, prefix, overwrite)
        if not files:
            detail = f"{path or 'files'}: not found or empty (expected: in the task directories of {found['name']})"
            raise SurestateError({"code": "NOT_FOUND", "detail": detail})
        return files

    def events(self, job: str | Job) -> Iterator[JobEvent]:
        """Yields a job's events, oldest first."""
        path, query = self._address(job)
        yield from self._transport.items(path + "/events", query)

    def usage(self, by: str | Sequence[str] = "tenant", *, since: datetime, until: datetime | None = None) -> Json:
        """Returns what `ssctl usage -o json` prints: the rows in "usage", and whether they are "incomplete".

        `by` is "job"; any of "tenant", "user", "class", "model" and "month", in UTC; or any of "tenant", "user",
        "service" and "label:KEY".
        """
        window = {"tenant": self._tenant, **_window(since, until)}
        return _usage.report(self._transport, window, by.split(",") if isinstance(by, str) else by)

    def watch(
        self, kinds: Sequence[str] = (), *, initial: bool = False, resume: str = "", stale: bool = False
    ) -> Stream[Changes]:
        """Yields each revision's changes of jobs, nodes, allocations or holds, from the first iteration on.

        `initial` starts with everything that exists; `resume` continues after an earlier resumeToken.
        `stale` accepts what one server has, however old, and so outlasts the loss of the quorum.
        Any thread may end the watch with `close`.
        """
        query = {"kinds": kinds, "tenant": self._tenant, "initialList": initial and not resume, "resumeToken": resume}
        return Stream(lambda stop: _streams.watch(self._transport, {**query, "stale": stale}, stop))

    def _address(self, job: str | Job) -> tuple[str, Json]:
        name, tenant = (job, self._tenant) if isinstance(job, str) else (job["uid"], job["tenant"])
        return "jobs/" + quote(name, safe=""), {"tenant": tenant}

    def _poll(self, job: str | Job, timeout: float | None) -> Job:
        deadline = float("inf") if timeout is None else time.monotonic() + timeout
        pause = 0.05
        current = self.get(job)
        while not _tasks.is_finished(current):
            left = deadline - time.monotonic()
            if left <= 0:
                state = current.get("pendingReason", current["status"]["phase"])
                raise TimeoutError(f"job {current['name']} has not finished after {timeout} s: {state}")
            time.sleep(min(pause, left))
            pause = min(2.0, 1.5 * pause)
            current = self.get(current)
        return current


def _window(since: datetime | None, until: datetime | None) -> Json:
    return {
        "startMillis": since and max(0, round(since.timestamp() * 1000)),
        "endMillis": until and max(1, round(until.timestamp() * 1000)),
    }
