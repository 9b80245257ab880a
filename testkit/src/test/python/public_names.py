"""Prints what callers of the surestate package can use, or with "required" what they must pass."""

import inspect
import sys
import typing
from collections.abc import Iterator

import scheduler_names
import surestate

# Attributes that a constructor sets are found on an instance.
SAMPLES = {
    "SurestateError": surestate.SurestateError({"code": "INTERNAL"}),
    "JobFailed": surestate.JobFailed({}),
}


def parameters(where, function, required) -> Iterator[str]:
    yield f"{where}:"
    for position, parameter in enumerate(list(inspect.signature(function).parameters.values())[1:], 1):
        if required:
            if parameter.default is parameter.empty:
                yield f"{where}: {parameter.name}"
            continue
        yield f"{where}: keyword {parameter.name}"
        if parameter.kind is not parameter.KEYWORD_ONLY:
            yield f"{where}: argument {position} is {parameter.name}"
        if parameter.default is not parameter.empty:
            yield f"{where}: {parameter.name} is {parameter.default!r} by default"


def members(name, value) -> Iterator[str]:
    yield name
    if typing.is_typeddict(value):
        yield from (f"{name}[{key}]" for key in value.__annotations__)
    elif name in SAMPLES:
        yield from (f"{name}.{attribute}" for attribute in vars(SAMPLES[name]))
        yield from (f"{name} is a {base.__name__}" for base in value.__mro__[1:-1])


def lines(required) -> Iterator[str]:
    for name in surestate.__all__:
        value = getattr(surestate, name)
        if not required:
            yield from members(name, value)
        for method, function in inspect.getmembers(value, inspect.isfunction):
            if method == "__init__" or not method.startswith("_"):
                yield from parameters(f"{name}.{method}", function, required)
    yield from scheduler_names.lines(required)


print("\n".join(lines(sys.argv[1:] == ["required"])))
