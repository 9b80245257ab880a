"""The patterns of .gitignore files. The standard library has no reader for them."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import NamedTuple

_TOKEN = re.compile(
    r"(?<![^/])\*\*+/|/\*\*+$|\*+|\\.|\[[!^]?(?:\[:\w+:\]|\\.|.)(?:\[:\w+:\]|\\.|[^\]])*\]|.", re.DOTALL
)
_CLASSES = {
    "[:alnum:]": "a-zA-Z0-9",
    "[:alpha:]": "a-zA-Z",
    "[:blank:]": r" \t",
    "[:cntrl:]": r"\x00-\x1f\x7f",
    "[:digit:]": "0-9",
    "[:graph:]": "!-~",
    "[:lower:]": "a-z",
    "[:print:]": " -~",
    "[:punct:]": r"!-/:-@\[-`{-~",
    "[:space:]": r"\s",
    "[:upper:]": "A-Z",
    "[:xdigit:]": "0-9a-fA-F",
    "-": "-",
}


class Rule(NamedTuple):
    paths: re.Pattern[str]
    only_directories: bool
    ignores: bool


def rules(lines: Iterable[str], prefix: str) -> list[Rule]:
    """Returns the rules of the directory with this path in the upload, the last line first."""
    found = []
    for line in lines:
        line = re.sub(r"(?<!\\) +$", "", line)
        if line and not line.startswith("#"):
            pattern = line.removeprefix("!").removesuffix("/")
            anywhere = "" if "/" in pattern else "(?:.*/)?"
            expression = "".join(map(_translate, _TOKEN.findall(pattern.removeprefix("/"))))
            try:
                paths = re.compile(re.escape(prefix) + anywhere + expression, re.DOTALL)
            except re.error as error:
                raise ValueError(f"pattern: {line!r} (expected: a line of a .gitignore file)") from error
            found.append(Rule(paths, line.endswith("/"), not line.startswith("!")))
    return found[::-1]


def is_ignored(ordered: Iterable[Rule], path: str, is_directory: bool) -> bool:
    """The first rule that matches decides."""
    matching = (rule for rule in ordered if (is_directory or not rule.only_directories) and rule.paths.fullmatch(path))
    return next((rule.ignores for rule in matching), False)


def _translate(token: str) -> str:
    if token.startswith("/*"):
        return "/.+"
    if token.startswith("*"):
        return "(?:.*/)?" if token.endswith("/") else "[^/]*"
    if token.startswith("[") and len(token) > 1:
        negated = token[1] in "!^"
        members = re.findall(r"\[:\w+:\]|\\.|.", token[1 + negated : -1])
        return "(?!/)[" + "^" * negated + "".join(_CLASSES.get(each, re.escape(each[-1])) for each in members) + "]"
    return "[^/]" if token == "?" else re.escape(token[-1])
