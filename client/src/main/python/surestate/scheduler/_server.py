"""The channel to one server, and the errors of calls on it."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .._errors import SurestateError, refuse_in_simulation
from . import messages
from ._proto import Message, error_code, grpc, message_class, rpc

Metadata = Sequence[tuple[str, str]]

_OPTIONS = (
    ("grpc.enable_http_proxy", 0),
    ("grpc.max_receive_message_length", 64 << 20),
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1000),
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 5000),
    ("grpc.http2.max_pings_without_data", 0),
)
# What a status without details means. Any other is a connection that broke, here or at a proxy.
_BARE = {
    "UNIMPLEMENTED": "UNSUPPORTED",
    "UNAUTHENTICATED": "UNAUTHENTICATED",
    "PERMISSION_DENIED": "PERMISSION_DENIED",
    "INVALID_ARGUMENT": "INVALID_ARGUMENT",
    "RESOURCE_EXHAUSTED": "TOO_LARGE",
}


class Server:
    """Thread-safe."""

    def __init__(self, address: str, credentials: Any) -> None:
        self.address = address
        target = "dns:///" + address
        if credentials is None:
            self._channel = grpc.insecure_channel(target, _OPTIONS)
        else:
            self._channel = grpc.secure_channel(target, credentials, _OPTIONS)

    def call(self, method: str, request: Message, metadata: Metadata, timeout: float) -> Message:
        try:
            return self.start("unary_unary", method, request, metadata, timeout)
        except grpc.RpcError as failure:
            raise self.error(failure) from None

    def start(self, form: str, method: str, request: object, metadata: Metadata, timeout: float | None = None) -> Any:
        refuse_in_simulation()
        path, response = rpc(method)
        try:
            call = getattr(self._channel, form)(path, lambda sent: sent.SerializeToString(), response.FromString)
            return call(request, metadata=metadata, timeout=timeout)
        except ValueError as closed:
            raise self.unavailable(str(closed)) from None

    def error(self, failure: Any) -> SurestateError:
        for key, value in failure.trailing_metadata() or ():
            if key == "grpc-status-details-bin":
                for attached in message_class("google.rpc.Status").FromString(value).details:
                    if attached.type_url.endswith(".ErrorDetail"):
                        return refusal(message_class("ErrorDetail").FromString(attached.value))
        code = _BARE.get(failure.code().name)
        if code is None:
            return self.unavailable(failure.details())
        return SurestateError({"code": code, "detail": f"{self.address}: {failure.details()}"})

    def unavailable(self, why: str) -> SurestateError:
        problem = {"code": "UNAVAILABLE", "detail": f"{self.address}: {why}", "retryable": True, "unanswered": True}
        return SurestateError(problem)

    def close(self) -> None:
        self._channel.close()


def refusal(detail: messages.ErrorDetail) -> SurestateError:
    return SurestateError(
        {
            "code": error_code(detail.code),
            "detail": detail.message,
            "retryable": detail.retryable,
            "outcomeUnknown": detail.outcome_unknown,
            "revision": detail.revision,
            "retryAfterMillis": detail.retry_after_millis,
        }
    )
