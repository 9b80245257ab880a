"""The bearer token of a client."""

from __future__ import annotations

import os
import re
from contextlib import suppress
from pathlib import Path


class Token:
    """A given token, or else that of SSCTL_TOKEN or SSCTL_TOKEN_FILE."""

    def __init__(self, given: str | None) -> None:
        self._file: Path | None = None
        if given is None:
            given = os.environ.get("SSCTL_TOKEN", "")
            if not given and (file := os.environ.get("SSCTL_TOKEN_FILE")):
                self._file = Path(file).absolute()
                given = self._file.read_text("utf-8-sig")
        self._last = _checked(given)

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
