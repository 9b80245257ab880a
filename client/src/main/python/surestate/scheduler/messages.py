"""The classes of the API's messages, such as Job, and the values of its enums, such as JOB_PHASE_PENDING.

The build generates their types for the wheel, in messages.pyi.
"""

from __future__ import annotations

from typing import Any

from ._proto import enum, message_class


def message(name: str, /, **fields: object) -> Any:
    """A message of the API, such as message("GetJobRequest", job="train"). Nested messages may be dictionaries."""
    return message_class(name)(**fields)


def __getattr__(name: str) -> Any:
    try:
        return enum(name) if name.isupper() else message_class(name)
    except KeyError:
        raise AttributeError(f"name: {name} (expected: a message of the API, or a value of an enum)") from None
