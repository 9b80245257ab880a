"""Ends a watch whose server answers pings but sends nothing."""

from __future__ import annotations

import threading
import time
from collections.abc import Iterator
from typing import Any

from .._transport import _SILENCE_SECONDS
from ._proto import Message, grpc


def until_silent(call: Any, seconds: float = _SILENCE_SECONDS) -> Iterator[Message]:
    """Yields the responses of a call. After too long a wait for one, it cancels it and raises TimeoutError."""
    waiting_since: float | None = time.monotonic()
    over = threading.Event()

    def cancel_when_silent() -> None:
        while not over.wait(seconds / 10):
            if (since := waiting_since) is not None and time.monotonic() - since >= seconds:
                over.set()
                call.cancel()

    threading.Thread(target=cancel_when_silent, name="surestate-watch", daemon=True).start()
    try:
        for response in call:
            waiting_since = None
            yield response
            waiting_since = time.monotonic()
    except grpc.RpcError as failure:
        if over.is_set():
            raise TimeoutError(f"the watch was silent for {seconds:g} s") from failure
        raise
    finally:
        over.set()
