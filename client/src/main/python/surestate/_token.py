"""The bearer token of a client."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path


class Token:
    """A given token, or else that of a file."""

    def __init__(self, given: str, file: str = "") -> None:
        self._file = Path(file).absolute() if file and not given else None
        self._last = _checked(self._file.read_text("utf-8-sig") if self._file else given)

    def current(self) -> str:
        """Reads the file again. While that is missing, empty or invalid, as during a rotation, the last token holds."""
        with suppress(OSError, ValueError):
            # A pipe can be read only once.
            if self._file and self._file.is_file():
                self._last = _checked(self._file.read_text("utf-8-sig")) or self._last
        return self._last


def _checked(text: str) -> str:
    if not re.fullmatch("[!-~]*", text.strip()):
        raise ValueError("token: has spaces or other invalid characters (expected: the token alone)")
    return text.strip()
