"""The addresses and credentials of a client: its arguments, then the variables, then the file of ssctl."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlsplit

_KEYS = ("server", "url", "ca", "cert", "key", "token", "tokenFile")
_PATHS = ("ca", "cert", "key", "tokenFile")
_LOOPBACK = re.compile(r"localhost|::1|127\.[0-9.]+")
_ENTRY = re.compile(r"""(\w+) *:(?:\s+(?:"([^"\\]*)"|'([^']*)'|([^\s"'#&*!|>\[{].*?)))??(?:\s+#.*|\s*)""")


class Identity(NamedTuple):
    token: str = ""
    token_file: str = ""
    cert: str = ""
    key: str = ""


class Settings(NamedTuple):
    urls: Sequence[str]
    ca: str
    identity: Identity
    find_urls: Callable[[], Sequence[str]] | None = None


def resolve(url: str | Sequence[str] | None, ca: str, identity: Identity | None) -> Settings:
    """The identity comes whole from the first source that has one."""
    variable = os.environ.get
    named = bool(url)
    url = url or variable("SURESTATE_URL", "")
    urls = _split(url) if isinstance(url, str) else url
    ca = ca or variable("SSCTL_CA", "")
    given = Identity(*(variable("SSCTL_" + name, "") for name in ("TOKEN", "TOKEN_FILE", "CERT", "KEY")))
    identity = identity or (given if any(given) else None)
    may_be_job = not (named or identity) and bool(variable("SURESTATE_HOSTFILE"))
    if may_be_job and variable("SURESTATE_MAX_CHILDREN"):
        # With the account's own credentials, the jobs that a parent submits would not end with it.
        return _of_job(urls)
    try:
        file = {} if urls and ca and identity else _read()
    except ValueError:
        # A call that names its servers works whatever the default file holds.
        if variable("SSCTL_CONFIG") or not urls:
            raise
        file = {}
    if may_be_job and not (ca or file):
        return _of_job(urls)
    own = _split(file.get("url", ""))
    servers = variable("SSCTL_SERVER") or file.get("server", "")
    urls = urls or (own if own and servers == file.get("server", "") else [])
    addresses = urls or [_http_address(server) for server in _split(servers)]
    listed = own + [re.sub(":7300$", ":7302", server) for server in _split(file.get("server", ""))]
    if listed and not {_host(address) for address in addresses} <= {_host(address) for address in listed}:
        # The file is that of another cluster, which must not get its credentials.
        file = {}
    ca = ca or file.get("ca", "")
    identity = identity or Identity(*(file.get(key, "") for key in ("token", "tokenFile", "cert", "key")))
    scheme = "https://" if ca or any(identity) else "http://"
    return Settings(urls or [scheme + address for address in addresses], ca, identity)


def _of_job(urls: Sequence[str]) -> Settings:
    """Returns what the agent has given this task. The token goes only to servers that the cluster's CA verifies."""
    own = Path(os.environ["SURESTATE_HOSTFILE"]).parent
    of_node = Path(os.environ.get("SURESTATE_SERVERS_FILE") or own / "servers")
    # The node's copy of the authorities follows a rotation.
    ca = next((str(path) for path in (of_node.parent / "ca.pem", own / "ca.pem") if os.access(path, os.R_OK)), "")
    identity = Identity(token_file=str(own / "job-token") if ca and os.path.exists(own / "job-token") else "")
    if urls:
        return Settings(urls, ca, identity)

    def find() -> list[str]:
        return [("https://" if ca else "http://") + address for address in _addresses_of_node(of_node)]

    return Settings(find(), ca, identity, find)


def _addresses_of_node(path: Path) -> list[str]:
    """Only the leader takes a job's token, and the node's file has its HTTP port. A container lacks that file."""
    servers = _split(os.environ.get("SSCTL_SERVER", ""))
    try:
        lines = dict(line.partition("=")[::2] for line in path.read_text("utf-8").splitlines())
    except OSError:
        lines = {}
    present = _split(lines.get("present", ""))
    if not present or not set(servers) <= {*present, *_split(lines.get("former", ""))}:
        return [_http_address(server) for server in servers]
    return [f"{server.rpartition(':')[0]}:{lines.get('httpPort', 7302)}" for server in present]


def _split(addresses: str) -> list[str]:
    return addresses.replace(",", " ").split()


def _http_address(server: str) -> str:
    if not server.endswith(":7300"):
        raise ValueError(f"server: {server} (expected: port 7300; or the HTTP address in SURESTATE_URL or the key url)")
    return server.removesuffix(":7300") + ":7302"


def _host(address: str) -> str:
    """Only their ports tell the clusters of this machine apart."""
    parts = urlsplit(address if "://" in address else "//" + address)
    host = parts.hostname or ""
    return f"{host}:{parts.port or 7302}" if _LOOPBACK.fullmatch(host) else host


def _read() -> dict[str, str]:
    named = os.environ.get("SSCTL_CONFIG")
    base = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
    path = Path(named or Path(base, "surestate", "config.yaml"))
    if not named and not os.path.exists(path):
        return {}
    try:
        settings = _parse(path.read_text("utf-8-sig"))
    except (OSError, ValueError) as error:
        raise ValueError(f"{path}: {error}") from None
    for key in settings.keys() & _PATHS:
        settings[key] = str(path.parent / os.path.expanduser(settings[key]))
    return settings


def _parse(text: str) -> dict[str, str]:
    """Reads JSON, or YAML with one key on each line. An error quotes nothing, since the file may hold a token."""
    if text.lstrip().startswith("{"):
        return {key: value for key, value in json.loads(text).items() if key in _KEYS and value}
    settings, in_oidc = {}, False
    for number, line in enumerate(text.splitlines(), 1):
        if re.fullmatch(r"(---)?\s*(#.*)?", line) or (in_oidc and line[0].isspace()):
            continue
        if in_oidc := line.startswith("oidc:"):
            continue
        entry = _ENTRY.fullmatch(line)
        if not entry or entry[1] not in _KEYS:
            raise ValueError(f"line {number}: not understood (expected: KEY: VALUE, with one of {', '.join(_KEYS)})")
        if value := entry[2] or entry[3] or entry[4]:
            settings[entry[1]] = value
    return settings
