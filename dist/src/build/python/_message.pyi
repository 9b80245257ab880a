# The build appends an overload for each message. Unless told to skip this file, mypy would compare each pair of them.
# mypy: ignore-errors
import builtins as _b
import typing as _t

from . import messages as _m
