"""One rank of a gang. It publishes a checkpoint each second, until the file "finish" exists in the directory that its argument names.

That directory is not on NFS, so a thread can show there that this attempt runs, also while the others hang.
"""

import ctypes
import mmap
import os
import sys
import threading
import time
from pathlib import Path

notes = Path(sys.argv[1])
attempt, rank = os.environ["SURESTATE_ATTEMPT"], os.environ["SURESTATE_INDEX"]
checkpoints = Path(os.environ["SURESTATE_CHECKPOINT_DIR"])


def tick() -> None:
    with open(notes / f"ticks-{attempt}-{rank}", "wb", buffering=0) as ticks:
        while ticks.write(b"."):
            time.sleep(0.2)


def load_data() -> None:
    """Maps a file again and again. In an outage that hangs with the lock of the memory map held."""
    # Python's own mmap would hang before that, in fstat.
    libc = ctypes.CDLL(None)
    libc.mmap.restype = ctypes.c_void_p
    with open("dataset", "rb") as data:
        (notes / f"loader-{attempt}-{rank}").write_text(str(os.getpid()))
        while True:
            libc.munmap(ctypes.c_void_p(libc.mmap(None, 1, mmap.PROT_READ, mmap.MAP_SHARED, data.fileno(), 0)), 1)
            time.sleep(0.2)


(notes / f"earlier-{attempt}-{rank}").write_text(str(sum(len(ticks.read_bytes()) for ticks in notes.glob("ticks-1-*"))))
if os.fork() == 0:
    os.setsid()
    load_data()
threading.Thread(target=tick, daemon=True).start()
step = int(Path(os.environ["SURESTATE_CHECKPOINT"]).read_text()) if os.environ["SURESTATE_CHECKPOINT"] else 0
(notes / f"resumed-{attempt}-{rank}").write_text(str(step))
print(f"attempt {attempt} begins at {step}", flush=True)
while not (notes / "finish").exists():
    step += 1
    (checkpoints / f"new-{attempt}").write_text(str(step))
    (checkpoints / f"new-{attempt}").rename(checkpoints / str(step))
    time.sleep(1)
print(f"attempt {attempt} has finished", flush=True)
