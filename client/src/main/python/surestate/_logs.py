"""The output of a job's tasks as one text."""

from __future__ import annotations

import codecs
import threading
import time
from collections.abc import Callable, Generator, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from queue import Empty, Full, Queue

from . import _streams, _tasks
from ._closable import Stop
from ._errors import SurestateError
from ._transport import Transport
from ._types import Job, Json, Task

_FOLLOWED_MAX = 256
_LINE_CHARS_MAX = 64 << 10
_POLL_SECONDS_MIN = 0.01
_POLL_SECONDS_MAX = 2.0
# A thread that waits for the queue notices a stop after so long.
_WAKE_SECONDS = 0.2


@dataclass
class Logs:
    """Reads once. `sources` has the query parameters that select the streams."""

    transport: Transport
    get: Callable[[], Job]
    group: str
    index: int | None
    attempt: int
    sources: Json
    # The output of one task that cannot be read must not hide that of the others, so errors are raised at the end.
    _errors: list[SurestateError] = field(default_factory=list)

    def read(self, follow: bool, stop: Stop) -> Generator[str, None, None]:
        yield from self._follow(stop) if follow else self._show(stop)
        if self._errors:
            raise self._errors[0]

    def _select(self, job: Job) -> list[Task]:
        """Leaves out the tasks that have not reached the chosen attempt, unless none has."""
        tasks = _tasks.select(job, self.group, self.index)
        return [task for task in tasks if task["attempt"] >= self.attempt] or tasks

    def _show(self, stop: Stop) -> Iterator[str]:
        job = self.get()
        tasks = self._select(job)
        for task in tasks:
            attempt = self.attempt or _tasks.shown_attempt(task)
            if self.attempt or attempt < task["attempt"] or _tasks.has_started(task):
                yield from self._text(job, task, attempt, len(tasks) > 1, False, stop)

    def _follow(self, stop: Stop) -> Iterator[str]:
        """Each task has a thread, which reads one attempt and then sends its own label."""
        texts: Queue[str | tuple[str] | Exception] = Queue(16)
        readers: dict[str, Stop] = {}
        next_attempts: dict[str, int] = {}
        pause = _POLL_SECONDS_MIN
        try:
            while not stop.requested:
                job = self.get()
                tasks = self._select(job)
                if len(tasks) > _FOLLOWED_MAX:
                    raise ValueError(f"tasks: {len(tasks)} (expected: at most {_FOLLOWED_MAX}; give group or index)")
                for task in tasks:
                    label = _tasks.label(task)
                    attempt = next_attempts.setdefault(label, self.attempt or _tasks.shown_attempt(task))
                    if label not in readers and self.attempt in (0, attempt) and self._is_due(job, task, attempt):
                        readers[label], next_attempts[label] = Stop(), attempt + 1
                        text = self._text(job, task, attempt, len(tasks) > 1, True, readers[label])
                        threading.Thread(target=_copy, args=(text, texts, label, readers[label]), daemon=True).start()
                passed = self.attempt and tasks and self.attempt < min(next_attempts.values())
                if not readers and (passed or _tasks.is_finished(job)):
                    return
                due, pause = time.monotonic() + pause, min(_POLL_SECONDS_MAX, 1.2 * pause)
                while not stop.requested and (left := due - time.monotonic()) > 0:
                    try:
                        item = texts.get(timeout=min(left, _WAKE_SECONDS))
                    except Empty:
                        continue
                    if isinstance(item, Exception):
                        raise item
                    if isinstance(item, str):
                        yield item
                    else:
                        del readers[item[0]]
                        due, pause = min(due, time.monotonic() + _POLL_SECONDS_MIN), _POLL_SECONDS_MIN
        finally:
            for reader in readers.values():
                reader.request()

    def _is_due(self, job: Job, task: Task, attempt: int) -> bool:
        if attempt < task["attempt"] or (self.attempt and _tasks.is_finished(job)):
            return True
        return attempt == task["attempt"] and _tasks.has_started(task)

    def _text(self, job: Job, task: Task, attempt: int, prefixed: bool, follow: bool, stop: Stop) -> Iterator[str]:
        def is_running() -> bool:
            if not follow:
                return False
            now = self.get()
            (current,) = _tasks.select(now, task["group"], task["index"])
            return current["attempt"] == attempt and not _tasks.is_finished(now)

        prefix = f"[{_tasks.label(task)}] " if prefixed else ""
        streams = {False: _Lines(prefix), True: _Lines(prefix)}
        query = {"tenant": job["tenant"], "attempt": attempt, "follow": follow, **self.sources}
        has_output = False
        try:
            for is_stderr, data in _streams.output(self.transport, _tasks.path(job, task), query, is_running, stop):
                has_output = True
                if text := streams[is_stderr].add(data):
                    yield text
        except SurestateError as error:
            # An attempt on the way to the newest one may never have started.
            passed_over = not self.attempt and attempt < task["attempt"] and not has_output
            if not (passed_over and error.code in ("NOT_FOUND", "ILLEGAL_STATE")):
                self._errors = self._errors or [error]
        yield from filter(None, (lines.add(b"", final=True) for lines in streams.values()))


class _Lines:
    """Decodes one stream. With a prefix it returns only whole lines, so that those of several tasks do not mix."""

    def __init__(self, prefix: str) -> None:
        self._prefix = prefix
        self._decoder = codecs.getincrementaldecoder("utf-8")("replace")
        self._rest = ""

    def add(self, data: bytes, final: bool = False) -> str:
        text = self._rest + self._decoder.decode(data, final)
        if not self._prefix:
            return text
        *lines, self._rest = text.split("\n")
        if self._rest and (final or len(self._rest) >= _LINE_CHARS_MAX):
            lines, self._rest = [*lines, self._rest], ""
        return "".join(f"{self._prefix}{line}\n" for line in lines)


def _copy(text: Iterator[str], to: Queue[str | tuple[str] | Exception], label: str, stop: Stop) -> None:
    def put(item: str | tuple[str] | Exception) -> None:
        while not stop.requested:
            with suppress(Full):
                return to.put(item, timeout=_WAKE_SECONDS)

    try:
        for chunk in text:
            put(chunk)
        put((label,))
    except Exception as failure:
        put(failure)
