"""Packs a directory as ssctl does, and sends it."""

from __future__ import annotations

import gzip
import hashlib
import os
import re
import stat
import tarfile
import tempfile
import warnings
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import islice
from pathlib import Path
from typing import IO

from . import _gitignore
from ._transport import Transport
from ._types import Json

_PART_BYTES = 1 << 20
_BYTES_MAX = 256 * _PART_BYTES - 1
_UNPACKED_BYTES_MAX = 4 << 30
_ENTRIES_MAX = 100_000
_SKIPPED = (".git", ".hg", ".svn")


def with_digests(transport: Transport, tenant: str, job: Mapping[str, object], base: Path) -> Json:
    """Returns a job or a template in which each directory has been sent once, and is replaced by its digest."""
    digests: dict[Path, str] = {}

    def replaced(holder: object) -> object:
        if not isinstance(holder, Mapping) or not _is_directory(named := holder.get("upload")):
            return holder
        if transport.person is not None and isinstance(named, str):
            # The job may have been written by that person, who must not get the portal's files.
            raise ValueError(f"upload: {named!r} for another person (expected: a Path, or the result of upload())")
        directory = base / holder["upload"]
        digests[directory] = digests.get(directory) or send(transport, tenant, directory)
        return {**holder, "upload": digests[directory]}

    result = replaced(job)
    assert isinstance(result, Mapping)
    groups = result.get("groups")
    return {**result, "groups": [*map(replaced, groups)]} if isinstance(groups, (list, tuple)) else dict(result)


def _is_directory(upload: object) -> bool:
    return isinstance(upload, os.PathLike) or (isinstance(upload, str) and not re.fullmatch("(sha256:.*)?", upload))


def send(
    transport: Transport, tenant: str, directory: Path, exclude: Sequence[str] = (), gitignore: bool = True
) -> str:
    """Returns the digest."""
    if not directory.is_dir():
        raise ValueError(f"upload: {directory} (expected: a directory)")
    headers = [*islice(_list(directory, "", _gitignore.rules(exclude, ""), [], gitignore), _ENTRIES_MAX + 1)]
    if len(headers) > _ENTRIES_MAX or sum(header.size for header in headers) > _UNPACKED_BYTES_MAX:
        raise _too_large(directory, headers)
    with tempfile.TemporaryFile() as archive:
        _pack(directory, headers, archive)
        sha256 = hashlib.sha256()
        for part in _parts(archive):
            sha256.update(part)
        digest = "sha256:" + sha256.hexdigest()
        for index, part in enumerate(_parts(archive)):
            transport.call("PUT", "uploads", {"tenant": tenant, "digest": digest, "index": index}, part)
    return digest


def _list(
    directory: Path, prefix: str, excluded: list[_gitignore.Rule], ignored: list[_gitignore.Rule], gitignore: bool
) -> Iterator[tarfile.TarInfo]:
    """Yields the headers in the order of their paths. Links are not followed."""
    patterns = directory / ".gitignore"
    if gitignore and patterns.is_file() and not patterns.is_symlink():
        ignored = _gitignore.rules(patterns.read_text("utf-8-sig").split("\n"), prefix) + ignored
    for name in sorted(os.listdir(directory)):
        status = (directory / name).lstat()
        if name in _SKIPPED or _gitignore.is_ignored(excluded + ignored, prefix + name, stat.S_ISDIR(status.st_mode)):
            continue
        header = tarfile.TarInfo(prefix + name)
        header.mode, header.mtime = status.st_mode & 0o777, int(status.st_mtime)
        if stat.S_ISDIR(status.st_mode):
            # The agent must be able to fill and move a directory.
            header.type, header.mode = tarfile.DIRTYPE, header.mode | 0o700
        elif stat.S_ISLNK(status.st_mode):
            header.type, header.linkname = tarfile.SYMTYPE, os.readlink(directory / name)
        elif stat.S_ISREG(status.st_mode):
            header.size = status.st_size
        else:
            warnings.warn(f"skipped: {header.name!r} (expected: a file, directory or link)", stacklevel=1)
            continue
        if re.search("[\ud800-\udfff]", header.name + header.linkname):
            raise ValueError(f"file name: {header.name!r} (expected: UTF-8; rename or exclude the file)")
        yield header
        if header.isdir():
            yield from _list(directory / name, header.name + "/", excluded, ignored, gitignore)


def _pack(directory: Path, headers: Sequence[tarfile.TarInfo], archive: IO[bytes]) -> None:
    """Unchanged files give the same bytes, so the servers keep them once."""
    with gzip.GzipFile("", "wb", 6, archive, mtime=0) as compressed:
        with tarfile.open(fileobj=compressed, mode="w", encoding="utf-8") as tar:
            for header in headers:
                if header.isfile():
                    with open(directory / header.name, "rb") as content:
                        tar.addfile(header, content)
                        if content.read(1):
                            raise OSError(f"{directory / header.name}: changed while it was read")
                else:
                    tar.addfile(header)
                if archive.tell() > _BYTES_MAX:
                    break
    if archive.tell() > _BYTES_MAX:
        raise _too_large(directory, headers)


def _parts(archive: IO[bytes]) -> Iterator[bytes]:
    """The last part is shorter than the others, and may be empty."""
    archive.seek(0)
    while len(part := archive.read(_PART_BYTES)) == _PART_BYTES:
        yield part
    yield part


def _too_large(directory: Path, headers: Sequence[tarfile.TarInfo]) -> ValueError:
    sizes: Counter[str] = Counter()
    for header in headers:
        sizes[header.name.split("/")[0]] += 1 if len(headers) > _ENTRIES_MAX else header.size
    return ValueError(
        f"upload: {directory} is too large, most of all {sizes.most_common(1)[0][0]!r} (expected: at most 256Mi after"
        f" compression, 4Gi and {_ENTRIES_MAX} files; leave files out with .gitignore or exclude)"
    )
