"""Runs the large site on Surestate: real servers, and one agent that simulates all nodes."""

import itertools
import json
import os
import subprocess
import time
from argparse import Namespace
from pathlib import Path

import host
from api import Allocations, Api
from workload import SLICE_NODES, Shape, Workload

# A task and a job with the outcome of its submission count as about so much of the live state.
TASK_BYTES = 2 << 10
JOB_BYTES = 4 << 10


class SurestateSite:
    """Server n has the ports 73n0 to 73n2. Load goes to the leader."""

    name = "Surestate"
    # Concurrent submissions share log entries.
    submitters = 32
    settled_after_seconds = 10

    def __init__(self, workload: Workload, options: Namespace):
        self._workload = workload
        self._options = options
        self._names = itertools.count()
        self._apis = {f"s{n}": Api(7302 + 10 * n) for n in range(options.servers)}
        self._clients = [f"127.0.0.1:{api.port - 2}" for api in self._apis.values()]
        self._processes = {}
        state = TASK_BYTES * workload.tasks() + JOB_BYTES * len(workload.waiting)
        os.mkdir("run", 0o700)
        self._env = {
            "SURESTATE_AGENT_HEAP": "2g",
            # The simulated nodes leave the processors to the servers.
            "SURESTATE_AGENT_OPTS": "-XX:TieredStopAtLevel=1",
            **os.environ,
            "SURESTATED_HEAP": options.heap or f"{max(3072, state * 5 // 2 >> 20)}m",
            "SSCTL_SERVER": ",".join(self._clients),
            "XDG_RUNTIME_DIR": os.path.abspath("run"),
        }

    def start(self) -> None:
        servers = [
            {"id": name, "peer": f"127.0.0.1:{api.port - 1}", "client": client}
            for (name, api), client in zip(self._apis.items(), self._clients)
        ]
        for name, api in self._apis.items():
            # Heartbeats are rare, because all nodes share the servers' processors.
            self._configure(
                name, serverId=name, servers=servers, http=f"127.0.0.1:{api.port}", lease="3m", heartbeat="15s"
            )
            self._start_server(name, "--bootstrap")
        self._await_leader()
        quota = {"guaranteed": {"devices": {"gpu": self._workload.guaranteed_gpus}}}
        tenants = [{"name": name} | ({} if self._options.no_guarantees else quota) for name in self._workload.tenants]
        given = "\n---\n".join(json.dumps({"tenant": tenant}) for tenant in tenants)
        host.output("ssctl", "apply", "--timeout", "2m", "-f", "-", given=given, env=self._env)
        self._configure("agent", nodeName="node", servers=self._clients, fakeNodes=f"{self._workload.racks}xnvl72")
        self._processes["agent"] = host.daemon("agent", "surestate-agent", "--config", "agent.yaml", env=self._env)
        host.until("registering nodes", lambda: self.api.call("status")["nodesReady"] == self._workload.nodes, pause=1)
        # The first calls start the resident process of the commands.
        for _ in range(3):
            self.run("sinfo")

    @staticmethod
    def _configure(name: str, **keys) -> None:
        Path(f"{name}.yaml").write_text(json.dumps({"clusterId": "bench", "dataDir": os.path.abspath(name), **keys}))

    def _start_server(self, name: str, *flags: str) -> None:
        self._processes[name] = host.daemon(name, "surestated", "--config", f"{name}.yaml", *flags, env=self._env)

    def _await_leader(self) -> None:
        asked = next(api for name, api in self._apis.items() if name in self._processes)

        def ready_leader() -> str | None:
            name = asked.call("status?stale=true").get("leaderId")
            return name if name in self._processes and self._apis[name].text("/readyz") is not None else None

        self._leader = host.until("electing a leader", ready_leader)
        self.api = self._apis[self._leader]

    def stop(self) -> None:
        for process in self._processes.values():
            host.kill(process)

    def run(self, *command: str) -> str:
        return host.output(*command, env=self._env)

    def daemon(self, name: str, *command: str) -> subprocess.Popen:
        return host.daemon(name, *command, env=self._env)

    def submit(self, job: Shape, hour_millis: int = 3_600_000, **keys) -> str:
        group = {
            "count": job.nodes,
            "env": {"FAKE_RUN_MILLIS": str(job.hours * hour_millis)},
            "resources": {
                "cpu": job.cores,
                "memory": f"{job.gibibytes}Gi",
                "devices": [{"kind": "GPU", "count": job.gpus}],
            },
        }
        if job.sliced:
            group["topology"] = {"sliceTasks": SLICE_NODES, "sliceLevel": "nvlink"}
        # A limit leaves a second for the task to start and end.
        limit = f"{job.hours}h" if hour_millis == 3_600_000 else f"{job.hours * hour_millis + 1000}ms"
        return self._submit(group, tenant=job.tenant, timeLimit=limit, **keys)

    def submit_spread(self, tenant: str, scheduler: str) -> str:
        """Submits a job of one GPU that has a topology constraint."""
        resources = {"cpu": 8, "memory": "32Gi", "devices": [{"kind": "GPU", "count": 1}]}
        group = {"env": {"FAKE_RUN_MILLIS": "3600000"}, "resources": resources, "topology": {"spread": "node"}}
        return self._submit(group, tenant=tenant, scheduler=scheduler)

    def submit_probe(self, tenant: str, urgent: bool, **keys) -> str:
        group = {"resources": {"cpu": 1, "memory": "1Gi"}}
        return self._submit(group, tenant=tenant, timeLimit="5m", priority=100 if urgent else 0, **keys)

    def _submit(self, group: dict, **keys) -> str:
        groups = [{"name": "main", "command": ["./work"], **group}]
        return self.api.call("jobs", {"name": f"job-{next(self._names)}", "groups": groups, **keys})["uid"]

    def cancel(self, job: str, tenant: str) -> None:
        self.api.call(f"jobs/{job}:cancel?tenant={tenant}", {})

    def follow(self) -> None:
        """Prepares for running() and await_start()."""
        self._await_leader()
        self._allocations = Allocations(self.api.port)

    def running(self) -> list[str]:
        return self._allocations.jobs()

    def await_start(self, job: str, seconds: float) -> float | None:
        return self._allocations.await_start(job, seconds)

    def cpu_seconds(self) -> float:
        return host.cpu_seconds(self._processes[self._leader])

    def scheduler_seconds(self) -> dict[str, float]:
        metrics = self.api.metrics()
        series = {
            "Share of a core in the scheduler's passes": "surestate_scheduler_pass_duration_seconds_sum",
        }
        seconds = {row: metrics[name] for row, name in series.items() if name in metrics}
        loop = 'surestate_controller_seconds_total{controller="SchedulingLoop"}'
        if loop in metrics:
            planner = metrics.get('surestate_planner_seconds_total{planner="SchedulingLoop"}', 0)
            seconds["Share of a core in `SchedulingLoop`"] = metrics[loop] + planner
        return seconds

    def profile(self, begin: bool) -> None:
        if self._options.jfr:
            action = ["JFR.start", "settings=profile"] if begin else ["JFR.stop", f"filename={self._options.jfr}"]
            self.run("jcmd", str(self._processes[self._leader].pid), *action, "name=site")

    def reads(self, job: str, tenant: str) -> dict[str, list[str]]:
        return {
            "`ssctl queue`": ["ssctl", "queue"],
            "`ssctl job explain` of the largest gang": ["ssctl", "job", "explain", job, "--tenant", tenant],
        }

    def kill_leader(self) -> None:
        """Returns when a server is ready to lead: the same one if it is alone, and else another."""
        host.kill(self._processes.pop(self._leader))
        if len(self._apis) == 1:
            self._start_server(self._leader)
        self._await_leader()

    def start_after_restart(self) -> float | None:
        """Returns the monotonic time at which a new urgent job starts. It polls, since the watch has ended."""
        job = host.until("a submission", lambda: self.submit_probe(self._workload.tenants[0], urgent=True))
        host.until("a start", lambda: self.api.call(f"allocations?jobUid={job}").get("allocations"))
        return time.monotonic()
