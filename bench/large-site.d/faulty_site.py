"""Runs one server with simulated NVL72 racks that have jobs, a queue, reservations and faults."""

import itertools
import json
import os
import random
import time
from pathlib import Path

import host
from api import Api

TRAYS = 18
TENANTS = "language vision speech robotics biology climate search ranking safety agents physics video maps code".split()
SIZES = [1, 1, 2, 2, 4, 4, 8, 9, 16, 18, 18, 36]
LARGE_WAITING = 30
SMALL_WAITING = 570


def tray(rack: int, slot: int) -> str:
    return f"fake-{rack * TRAYS + slot:05}"


class FaultySite:
    """Keeps its files in the current directory, and listens on three ports from the given one."""

    def __init__(self, racks: int, port: int = 7300):
        self.racks = racks
        self.api = Api(port + 2)
        self._port = port
        self._random = random.Random(1)
        self._names = itertools.count()
        self._running = []

    def start(self) -> None:
        client = f"127.0.0.1:{self._port}"
        servers = [{"id": "s0", "peer": f"127.0.0.1:{self._port + 1}", "client": client}]
        http = f"127.0.0.1:{self.api.port}"
        configure("s0", serverId="s0", servers=servers, http=http, lease="90s", heartbeat="15s")
        configure("agent", nodeName="node", servers=[client], fakeNodes=f"{self.racks}xnvl72")
        env = {"SURESTATED_HEAP": "2g", "SURESTATE_AGENT_HEAP": "2g", **os.environ}
        self.server = host.daemon("s0", "surestated", "--config", "s0.yaml", "--bootstrap", env=env)
        self.agent = host.daemon("agent", "surestate-agent", "--config", "agent.yaml", env=env)
        host.until("registering nodes", lambda: self.api.call("status")["nodesReady"] == self.racks * TRAYS, pause=1)

    def fill(self) -> None:
        """Takes about four fifths of the trays, and queues jobs that are too large for the rest or for their quota."""
        # The first commit can time out while the server is busy with the registrations.
        host.until("reserving a rack", lambda: self._reserve("burn-in", self.racks - 1, 0), pause=1)
        taken = 0
        while taken < 0.8 * self.racks * TRAYS:
            size = self._random.choice(SIZES)
            self._running.append(self._submit(size))
            taken += size
        host.until("starting jobs", lambda: not self.api.call("status").get("jobsPending"), pause=1)
        for _ in range(LARGE_WAITING):
            self._submit(self.racks // 4 * TRAYS + self._random.choice(SIZES), timeLimit="3d")
        self.api.call("resources:apply", {"resources": [{"tenant": {"name": "students", "max": {"devices": {"gpu": 16}}}}]})
        for _ in range(SMALL_WAITING):
            self._submit(self._random.choice([1, 2, 4]), "students")
        self._reserve("firmware", 1, 7200)

    def break_down(self) -> None:
        """Kills the third rack and a tray of the fourth, and gives others a failed fabric, a faulty GPU and a cordon."""
        for name in [tray(2, slot) for slot in range(TRAYS)] + [tray(3, 5)]:
            Path("agent/down", name).touch()
        Path("agent/fabric", tray(self.racks - 2, 3)).write_text("failed\n")
        Path("agent/fabric", tray(self.racks - 2, 9)).write_text("gpu 1 fault\n")
        self.api.call("nodes:cordon", {"nodes": [tray(0, 4), tray(self.racks - 2, 17)], "reason": "a fan is loud"})
        host.until("losing nodes", lambda: self.api.call("status").get("nodesLost") == TRAYS + 1, pause=1)

    def replace_a_job(self) -> None:
        uid, size = self._running.pop(self._random.randrange(len(self._running)))
        self.api.call(f"jobs/{uid}:cancel", {})
        self._running.append(self._submit(size, priority=10))

    def a_job(self) -> str:
        return max(self._running, key=lambda job: job[1])[0]

    def _submit(self, trays: int, tenant: str = "", **keys) -> tuple[str, int]:
        tenant = tenant or self._random.choices(TENANTS, [1 / (rank + 2) for rank in range(len(TENANTS))])[0]
        job = {
            "name": f"train-{next(self._names)}",
            "count": trays,
            "command": ["./train"],
            "env": {"FAKE_RUN_MILLIS": "36000000"},
            "resources": {"gpu": 4, "cpu": 128, "memory": "768Gi"},
            "timeLimit": "12h",
            **keys,
        }
        return self.api.call(f"jobs?tenant={tenant}", job)["uid"], trays

    def _reserve(self, name: str, rack: int, in_seconds: int) -> dict:
        start = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + in_seconds))
        window = {"name": name, "nodes": [tray(rack, slot) for slot in range(TRAYS)], "start": start, "duration": "4h"}
        return self.api.call("resources:apply", {"resources": [{"reservation": window}]})


def configure(name: str, **keys) -> None:
    Path(f"{name}.yaml").write_text(json.dumps({"clusterId": "bench", "dataDir": os.path.abspath(name), **keys}))
