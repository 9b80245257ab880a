"""Runs and watches the processes of a benchmark."""

import http.client
import os
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path


class Failed(Exception):
    """A command or a request did not succeed."""


FAILURES = (Failed, OSError, http.client.HTTPException)
BEGAN = time.monotonic()


def say(text: str) -> None:
    print(f"{time.monotonic() - BEGAN:4.0f} s  {text}", file=sys.stderr, flush=True)


def output(*command: str, given: str = "", env: dict[str, str] | None = None) -> str:
    try:
        done = subprocess.run(command, input=given, env=env, capture_output=True, text=True, timeout=180, check=False)
    except subprocess.TimeoutExpired as late:
        raise Failed(str(late)) from None
    if done.returncode != 0:
        raise Failed(f"{' '.join(command)}: {done.stderr.strip()[:300]}")
    return done.stdout


def daemon(name: str, *command: str, env: dict[str, str]) -> subprocess.Popen:
    with open(f"{name}.log", "a") as log:
        return subprocess.Popen(command, env=env, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def kill(process: subprocess.Popen) -> None:
    process.kill()
    process.wait()


def cpu_seconds(process: subprocess.Popen) -> float:
    fields = Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def until(what: str, attempt: Callable, pause: float = 0.02, patience: float = 600):
    """Repeats an attempt while it fails or returns nothing, and returns its result."""
    deadline, cause = time.monotonic() + patience, ""
    while time.monotonic() < deadline:
        try:
            if result := attempt():
                return result
        except FAILURES as failure:
            cause = f": {failure}"
        time.sleep(pause)
    raise Failed(f"{what} took more than {patience} s{cause}")
