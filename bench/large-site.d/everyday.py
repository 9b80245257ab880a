"""Times the everyday commands and calls of each interface on the busy site."""

import shlex
import sys
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from functools import partial

import host
from external import DISTRIBUTION, HERE
from measurement import Measurement
from surestate_site import SurestateSite

# In these lines, RUNNING is a running job, WAITING a job that has just joined the queue, and NODE a busy node.
SLURM = """
sbatch --hold --wrap=true
sbatch --test-only --nodes=2 --gpus-per-node=4 --wrap=true
sbatch --hold --array=1-1000 --wrap=true
squeue
squeue --states=R,CF
squeue --jobs=WAITING
squeue --start
squeue --start --jobs=WAITING
squeue --json
sinfo
sinfo --Node --long
sinfo --list-reasons
sinfo --json
scontrol show job RUNNING
scontrol show job WAITING
scontrol show job
scontrol show node NODE
scontrol show node
scontrol show partition
scontrol hold WAITING
scontrol update job=WAITING TimeLimit=30
scancel WAITING
sdiag
"""
# Slurm has no accounting here, so only Surestate gets these.
OWN = """
sacct --jobs=RUNNING
sacct --allusers
sshare --all
sreport cluster utilization
sstat --jobs=RUNNING
ssctl status
ssctl doctor
ssctl job run --tenant tenant-1 -- true
ssctl job list
ssctl job list -o json
ssctl job get RUNNING
ssctl job get WAITING
ssctl job events RUNNING
ssctl job explain WAITING
ssctl job top
ssctl job hold WAITING
ssctl job cancel WAITING
ssctl queue
ssctl node list
ssctl node get NODE
ssctl node top
ssctl get tenants
ssctl topology show
ssctl alloc list
ssctl ledger history RUNNING
ssctl usage
ssctl usage --by job
ssctl forecast
"""
ROUTES = """
status
jobs
jobs/RUNNING
jobs/RUNNING/events
jobs/WAITING/explanation
queue
nodes
node-totals
topology
telemetry
allocations
tenants
usage
losses
"""


class EverydayMeasurement(Measurement):
    """Single use."""

    def _steps(self, duration: int) -> dict:
        steps = {"starting": self._site.start, "submitting": self._fill, "settling": self._settle}
        steps["calling Slurm's commands"] = lambda: self._each(SLURM, self._run)
        if isinstance(self._site, SurestateSite):
            steps["calling the other commands"] = lambda: self._each(OWN, self._run)
            steps["calling HTTP"] = lambda: self._each(ROUTES, self._get, "GET /v1/")
            steps["calling Python"] = self._python
            steps["calling Java"] = self._java
        return steps

    def _run(self, line: str) -> None:
        self._site.run(*shlex.split(line))

    def _get(self, route: str) -> None:
        self._site.api.text("/v1/" + route)

    def _each(self, lines: str, call: Callable[[str], None], prefix: str = "") -> None:
        running, nodes = self._site.run("squeue", "--noheader", "--states=R,CF", "--format=%i %N").split()[:2]
        node = self._site.run("scontrol", "show", "hostnames", nodes).split()[0]

        def prepare(line: str) -> Callable[[], None]:
            line = line.replace("RUNNING", running).replace("NODE", node)
            return partial(call, line.replace("WAITING", self._submit_gang()))

        for line in lines.strip().splitlines():
            self._time(f"`{prefix}{line}`", partial(prepare, line))

    def _submit_gang(self) -> str:
        options = "--parsable", "--nodes=16", "--gpus-per-node=4", "--time=600", "--export=NONE", "--wrap=./work"
        return self._site.run("sbatch", *options).strip()

    def _python(self) -> None:
        sys.path.append(str(next(DISTRIBUTION.glob("python/*.whl"))))
        from surestate import Client

        client = Client(f"http://127.0.0.1:{self._site.api.port}")
        calls = {
            "submit": lambda job: client.submit(name=f"after-{job}", command="true"),
            "get": client.get,
            "events": lambda job: list(client.events(job)),
            "list": lambda job: list(client.list()),
            "usage": lambda job: client.usage(since=datetime.now(UTC) - timedelta(days=1)),
            "cancel": client.cancel,
        }
        for name, call in calls.items():
            self._time(f"Python: `{name}`", lambda call=call: partial(call, self._submit_gang()))

    def _java(self) -> None:
        server = f"127.0.0.1:{self._site.api.port - 2}"
        lines = host.output("java", "-cp", f"{DISTRIBUTION}/lib/*", str(HERE / "TimedCalls.java"), server)
        for name, *times in map(str.split, lines.splitlines()):
            self._note(f"Java: `{name}`", list(map(float, times)))
