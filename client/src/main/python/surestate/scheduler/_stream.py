"""Sends concurrent commands on one stream of Commands.StreamCommands."""

from __future__ import annotations

import itertools
import queue
import threading
import time
from collections.abc import Iterator

from . import messages
from ._proto import Message, grpc, message_class
from ._server import Metadata, Server, refusal
from .messages import message

REQUEST_BYTES_MAX = 32 << 10
# With the last command, a message stays below the server's 256 KiB.
_MESSAGE_BYTES = 200 << 10
_MESSAGE_COMMANDS = 1000
_REOPEN_SECONDS = 1

# The field of each request that a stream can carry.
FIELDS: dict[str, str] = {
    field.message_type.name: field.name
    for field in message_class("StreamedCommand").DESCRIPTOR.oneofs_by_name["request"].fields
}


class CommandStream:
    """Opens in the background, and is ready from the server's first response until it ends. Thread-safe."""

    def __init__(self, server: Server, metadata: Metadata) -> None:
        self.metadata = metadata
        self.ready = False
        self._server = server
        self._lock = threading.Lock()
        self._reopen_at: float | None = None
        self._sequence = itertools.count(1)
        self._waiting: dict[int, queue.SimpleQueue[Message]] = {}
        self._outbox: queue.SimpleQueue[Message] = queue.SimpleQueue()
        self._call = server.start("stream_stream", "Commands/StreamCommands", self._messages(), metadata)
        threading.Thread(target=self._receive, name="surestate-commands", daemon=True).start()

    def is_due_to_reopen(self) -> bool:
        return self._reopen_at is not None and time.monotonic() >= self._reopen_at

    def call(self, request: Message, timeout: float) -> Message:
        field = FIELDS[request.DESCRIPTOR.name]
        answer: queue.SimpleQueue[Message] = queue.SimpleQueue()
        with self._lock:
            if self._reopen_at is not None:
                raise self._server.unavailable("the stream of commands has ended")
            sequence = next(self._sequence)
            self._waiting[sequence] = answer
        millis = max(1, int(timeout * 1000))
        self._outbox.put(messages.StreamedCommand(sequence=sequence, timeout_millis=millis, **{field: request}))
        try:
            result = answer.get(timeout=timeout)
        except queue.Empty:
            # A server that has stopped reading must not make the outbox grow.
            self.cancel()
            raise self._server.unavailable("no answer in time") from None
        if result is None:
            raise self._server.unavailable("the stream of commands has ended")
        if result.HasField("error"):
            raise refusal(result.error)
        return getattr(result, field)

    def cancel(self) -> None:
        self._call.cancel()

    def finish(self) -> None:
        """The server still answers what has been sent."""
        self._outbox.put(None)

    def _messages(self) -> Iterator[Message]:
        """Each message takes all that has piled up while the last one was sent."""
        batch, size = message("StreamCommandsRequest"), 0
        while (command := self._outbox.get()) is not None:
            batch.commands.append(command)
            size += command.ByteSize()
            if self._outbox.empty() or size >= _MESSAGE_BYTES or len(batch.commands) == _MESSAGE_COMMANDS:
                yield batch
                batch, size = message("StreamCommandsRequest"), 0
        if batch.commands:
            yield batch

    def _receive(self) -> None:
        try:
            for response in self._call:
                self.ready = True
                for result in response.results:
                    with self._lock:
                        answer = self._waiting.pop(result.sequence, None)
                    if answer:
                        answer.put(result)
        except grpc.RpcError:
            # The callers repeat their commands as unary calls, which report the error.
            pass
        finally:
            self.ready = False
            self.finish()
            with self._lock:
                self._reopen_at = time.monotonic() + _REOPEN_SECONDS
                for answer in self._waiting.values():
                    answer.put(None)
                self._waiting.clear()
