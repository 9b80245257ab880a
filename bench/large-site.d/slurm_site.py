"""Runs the large site on a real slurmctld.

No slurmd runs. The nodes are cloud nodes that never finish booting, so a job that has its resources stays CONFIGURING.
Slurm has no heartbeats, accounting or preemption here, and so has less to do than Surestate.
"""

import os
import re
import socket
import time
from pathlib import Path

import host
from workload import GPUS_PER_NODE, NODES_PER_RACK, SLICE_NODES, Shape, Workload


class SlurmSite:
    """Offers what SurestateSite does, through Slurm's commands."""

    submitters = 4
    # Backfill runs every 30 s.
    settled_after_seconds = 35

    def __init__(self, workload: Workload):
        self._workload = workload
        self._env = {**os.environ, "PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "SLURM_CONF": os.path.abspath("slurm.conf")}
        self._processes = {}
        self._running: list[str] = []
        self._running_until = 0.0
        self._configure()
        self.name = self.run("slurmctld", "-V").strip().replace("slurm-wlm", "slurm").capitalize()

    def _configure(self) -> None:
        name, last = socket.gethostname().partition(".")[0], self._workload.nodes - 1
        settings = {
            "ClusterName": "bench",
            "SlurmctldHost": f"{name}(127.0.0.1)",
            "StateSaveLocation": os.path.abspath("state"),
            "SlurmctldDebug": "error",
            "MailProg": "/bin/true",
            "ProctrackType": "proctrack/pgid",
            "SelectType": "select/cons_tres",
            "SelectTypeParameters": "CR_Core_Memory",
            "GresTypes": "gpu",
            "TopologyPlugin": "topology/block",
            "PriorityType": "priority/basic",
            "SchedulerParameters": "batch_sched_delay=0,sched_min_interval=100000",
            "MaxJobCount": 500_000,
            "MessageTimeout": 100,
            "SlurmdTimeout": 0,
            "ResumeProgram": "/bin/true",
            "ResumeRate": 0,
            "ResumeTimeout": 65_000,
            "SuspendProgram": "/bin/true",
            "SuspendTime": 65_000,
        }
        address = f"NodeHostname={name} NodeAddr=127.0.0.1 Port=[10000-{10000 + last}]"
        hardware = f"Sockets=2 CoresPerSocket=72 RealMemory={960 << 10} Gres=gpu:{GPUS_PER_NODE}"
        lines = [f"{key}={value}" for key, value in settings.items()] + [
            f"NodeName=node-[0-{last}] State=CLOUD {address} {hardware}",
            "PartitionName=batch Nodes=ALL Default=YES",
            "PartitionName=urgent Nodes=ALL PriorityTier=100",
        ]
        Path("slurm.conf").write_text("\n".join(lines) + "\n")
        blocks = [
            f"BlockName=rack-{rack} Nodes=node-[{first}-{first + NODES_PER_RACK - 1}]\n"
            for rack, first in enumerate(range(0, last, NODES_PER_RACK))
        ]
        Path("topology.conf").write_text("".join(blocks) + f"BlockSizes={NODES_PER_RACK}\n")

    def start(self) -> None:
        os.mkdir("state")
        os.mkdir("/run/munge")
        key = Path("munge.key").resolve()
        key.touch(0o600)
        key.write_bytes(os.urandom(128))
        munged = ["munged", "--force", "--foreground", f"--key-file={key}", "--seed-file=/run/munge/seed"]
        self._processes["munged"] = host.daemon("munged", *munged, env=self._env)
        host.until("starting MUNGE", Path("/run/munge/munge.socket.2").exists, patience=60)
        self._start_controller()

    def _start_controller(self) -> None:
        controller = self._processes["slurmctld"] = host.daemon("slurmctld", "slurmctld", "-D", env=self._env)
        host.until("starting slurmctld", lambda: controller.poll() is not None or "UP" in self.run("scontrol", "ping"))
        if controller.poll() is not None:
            raise host.Failed("slurmctld has ended")

    def stop(self) -> None:
        for process in self._processes.values():
            host.kill(process)

    def run(self, *command: str) -> str:
        return host.output(*command, env=self._env)

    def submit(self, job: Shape) -> str:
        return self._sbatch(
            f"--nodes={job.nodes}",
            f"--gpus-per-node={job.gpus}",
            f"--cpus-per-task={job.cores}",
            f"--mem={job.gibibytes}G",
            f"--time={job.hours}:00:00",
            *([f"--segment={SLICE_NODES}"] if job.sliced else []),
        )

    def submit_probe(self, tenant: str, urgent: bool) -> str:
        return self._sbatch("--mem=1G", "--time=5", "--partition=" + ("urgent" if urgent else "batch"))

    def _sbatch(self, *options: str) -> str:
        return self.run("sbatch", "--parsable", "--export=NONE", "--wrap=./work", *options).strip()

    def cancel(self, job: str, tenant: str) -> None:
        self.run("scancel", job)

    def follow(self) -> None:
        """Slurm has no watch."""

    def running(self) -> list[str]:
        """Returns a list that is at most five seconds old, since each one makes the controller send all jobs."""
        if time.monotonic() > self._running_until:
            self._running = self.run("squeue", "--noheader", "--states=CF,R", "--format=%i").split()
            self._running_until = time.monotonic() + 5
        return self._running

    def await_start(self, job: str, seconds: float) -> float | None:
        """Polls less often as the wait grows, so the result is up to 20 ms or a twentieth too late."""
        began = time.monotonic()
        while (waited := time.monotonic() - began) < seconds:
            if self.run("squeue", "--noheader", f"--jobs={job}", "--format=%t").strip() != "PD":
                return time.monotonic()
            time.sleep(max(0.02, waited / 20))
        return None

    def cpu_seconds(self) -> float:
        return host.cpu_seconds(self._processes["slurmctld"])

    def scheduler_seconds(self) -> dict[str, float]:
        """Sums up the cycles of the main scheduler and of backfill."""
        micros = 0
        for section in self.run("sdiag").split("Backfilling stats"):
            cycles, mean = (re.search(rf"{label}:\s*(\d+)", section) for label in ("Total cycles", "Mean cycle"))
            micros += int(cycles[1]) * int(mean[1]) if cycles and mean else 0
        return {"Share of a core in the scheduler's passes": micros / 1e6}

    def profile(self, begin: bool) -> None:
        """Only Surestate is profiled."""

    def reads(self, job: str, tenant: str) -> dict[str, list[str]]:
        return {}

    def kill_leader(self) -> None:
        host.kill(self._processes["slurmctld"])
        self._start_controller()

    def start_after_restart(self) -> float | None:
        """A restarted controller starts nothing until its nodes respond, which these never do."""
