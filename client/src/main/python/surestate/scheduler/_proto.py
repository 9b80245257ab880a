"""Makes the API's message classes from the descriptors in the wheel, which suits every version of protobuf."""

from __future__ import annotations

import pkgutil
from functools import cache
from importlib import import_module
from typing import Any

# A protobuf message of any class. The module messages names each class.
Message = Any

_PACKAGE = "surestate.api.v1."

try:
    grpc: Any = import_module("grpc")
    _descriptors: Any = import_module("google.protobuf.descriptor_pb2")
    _factory: Any = import_module("google.protobuf.message_factory")
    # A pool of its own, so that a program may also have generated stubs.
    _pool: Any = import_module("google.protobuf.descriptor_pool").DescriptorPool()
except ImportError as missing:
    raise ImportError(
        f"surestate.scheduler needs grpcio and protobuf: {missing} (expected: pip install 'surestate[scheduler]')"
    ) from missing

try:
    _files = pkgutil.get_data(__name__, "api.binpb")
except OSError as missing:
    raise ImportError("surestate.scheduler: api.binpb is absent (expected: the package from its wheel)") from missing

_pool.AddSerializedFile(_descriptors.DESCRIPTOR.serialized_pb)
_protos = _descriptors.FileDescriptorSet.FromString(_files).file
for _file in _protos:
    _pool.AddSerializedFile(_file.SerializeToString())

_make = getattr(_factory, "GetMessageClass", None) or _factory.MessageFactory(_pool).GetPrototype


@cache
def message_class(name: str) -> Any:
    return _make(_pool.FindMessageTypeByName(name if "." in name else _PACKAGE + name))


def enum(name: str) -> int:
    """The number of an enum value, such as JOB_PHASE_PENDING."""
    return _ENUMS[name]


def error_code(number: int) -> str:
    value = _pool.FindEnumTypeByName(_PACKAGE + "ErrorCode").values_by_number.get(number)
    return str(value.name).removeprefix("ERROR_CODE_") if value else "INTERNAL"


@cache
def _method(method: str) -> Any:
    service, _, name = method.partition("/")
    try:
        return _pool.FindServiceByName(_PACKAGE + service).methods_by_name[name]
    except KeyError:
        raise ValueError(f"method: {method!r} (expected: a service and its method, such as Jobs/GetJob)") from None


@cache
def rpc(method: str) -> tuple[str, Any]:
    """The path and the response class of a method such as Jobs/GetJob."""
    return f"/{_PACKAGE}{method}", message_class(_method(method).output_type.full_name)


def check_request(method: str, request: Message) -> None:
    """A server would read the bytes of any other message as the method's request."""
    expected = _method(method).input_type
    if request.DESCRIPTOR.full_name != expected.full_name:
        raise TypeError(f"request: {request.DESCRIPTOR.name} (expected: {expected.name} for {method})")


_ENUMS: dict[str, int] = {
    value.name: value.number for file in _protos for declared in file.enum_type for value in declared.value
}
