"""An iterator that another thread can end while it waits for the server."""

from __future__ import annotations

import threading
from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager, suppress
from typing import Any, TypeVar

_T = TypeVar("_T")


class Stop:
    """Tells the producer of a stream to end, and interrupts what it waits for. Thread-safe."""

    def __init__(self) -> None:
        self.requested = False
        self._interrupt: Callable[[], object] | None = None
        # A signal handler may close the stream in the thread that holds the lock.
        self._lock = threading.RLock()

    def request(self) -> None:
        with self._lock:
            self.requested = True
            if self._interrupt:
                self._interrupt()

    @contextmanager
    def interrupting(self, interrupt: Callable[[], object]) -> Iterator[None]:
        """Calls the function if a stop is requested before the block ends."""
        with self._lock:
            self._interrupt = interrupt
            if self.requested:
                interrupt()
        try:
            yield
        finally:
            with self._lock:
                self._interrupt = None


class Stream(Generator[_T, None, None]):
    """A generator whose `close` any thread may call. The reader's loop then ends without an error."""

    def __init__(self, produce: Callable[[Stop], Generator[_T, None, None]]) -> None:
        self._stop = Stop()
        self._items = produce(self._stop)

    def send(self, value: None, /) -> _T:
        try:
            if not self._stop.requested:
                return self._items.send(value)
        except Exception:
            if not self._stop.requested:
                raise
        self.close()
        raise StopIteration

    def throw(self, *error: Any) -> _T:
        return self._items.throw(*error)

    def close(self) -> None:
        self._stop.request()
        # A generator that is running refuses. Its reader closes it when it wakes up.
        with suppress(ValueError):
            self._items.close()

    def __enter__(self) -> Stream[_T]:
        return self

    def __exit__(self, *failure: object) -> None:
        self.close()
