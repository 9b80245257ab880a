"""Unpacks the archive of a task, which is not trusted."""

from __future__ import annotations

import io
import os
import shutil
import tarfile
import uuid
import warnings
from collections.abc import Generator, Iterator
from contextlib import closing
from pathlib import Path, PurePath
from typing import IO, TYPE_CHECKING

if TYPE_CHECKING:
    from _typeshed import WriteableBuffer


class _Reader(io.RawIOBase):
    def __init__(self, chunks: Iterator[bytes]) -> None:
        self._chunks = chunks
        self._chunk = io.BytesIO()

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: WriteableBuffer, /) -> int:
        if count := self._chunk.readinto(buffer):
            return count
        self._chunk = io.BytesIO(next(self._chunks, b""))
        return self._chunk.readinto(buffer)


def extract(chunks: Generator[bytes, None, None], root: Path, prefix: str, overwrite: bool) -> list[Path]:
    """Returns the files. It creates only directories and regular files, and never writes through a link."""
    written: list[Path] = []
    with closing(chunks), io.BufferedReader(_Reader(chunks)) as archive:
        if not archive.peek():
            return written
        with tarfile.open(fileobj=archive, mode="r|", encoding="utf-8") as tar:
            for entry in tar:
                path = PurePath(prefix, entry.name)
                if path.anchor or ".." in path.parts:
                    raise ValueError(f"archive entry: {entry.name!r} (expected: a relative path without ..)")
                if entry.isfile() and (content := tar.extractfile(entry)):
                    written.append(_directory(root, path.parent) / path.name)
                    _write(content, entry, written[-1], overwrite)
                elif not entry.isdir():
                    warnings.warn(f"skipped: {str(path)!r} (expected: a file or directory)", stacklevel=3)
                elif entry.name != ".":
                    _directory(root, path)
        # An error may follow the archive's end.
        archive.read()
    return written


def _directory(root: Path, relative: PurePath) -> Path:
    root.mkdir(parents=True, exist_ok=True)
    for name in relative.parts:
        root = root / name
        if root.is_symlink():
            raise FileExistsError(f"destination: {root} (expected: a directory, not a link)")
        root.mkdir(exist_ok=True)
    return root


def _write(content: IO[bytes], entry: tarfile.TarInfo, target: Path, overwrite: bool) -> None:
    """A file gets its name only when it is complete."""
    if not overwrite and os.path.lexists(target):
        raise FileExistsError(f"destination: {target} (expected: no such file yet, or overwrite=True)")
    mode = (0o755 if entry.mode & 0o100 else 0o644) & (0o777 if entry.mode & 0o044 == 0o044 else 0o700)
    partial = target.with_name(f".fetch{uuid.uuid4().hex}.part")
    try:
        with open(partial, "xb", opener=lambda name, flags: os.open(name, flags, mode)) as file:
            shutil.copyfileobj(content, file)
        os.utime(partial, (entry.mtime, entry.mtime))
        partial.replace(target)
    finally:
        partial.unlink(missing_ok=True)
