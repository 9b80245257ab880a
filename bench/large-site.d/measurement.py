"""Plays a workload on one system, and notes the figures."""

import math
import random
import statistics
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import host
from workload import Shape, Workload

# A probe that waits this long is given up.
PROBE_SECONDS_MAX = 60
READS = 5


def seconds(value: float) -> str:
    return f"{value:.3f} s" if value < 1 else f"{value:.1f} s"


def wait(value: float) -> str:
    return f"over {PROBE_SECONDS_MAX} s" if math.isinf(value) else seconds(value)


def percent(share: float) -> str:
    return f"{100 * share:.1f}%"


class Measurement:
    """The site is a SurestateSite or a SlurmSite. Single use."""

    def __init__(self, site, workload: Workload, seed: int):
        self.rows: dict[str, str] = {}
        self._site = site
        self._workload = workload
        self._chance = random.Random(seed)
        # This holds the jobs that were not cancelled, by their ids.
        self._jobs: dict[str, Shape] = {}

    def _steps(self, duration: int) -> dict:
        return {
            "starting": self._site.start,
            "submitting": self._fill,
            "settling": self._settle,
            "measuring": lambda: self._steady_state(duration),
            "reading": self._read,
            "killing the leader": self._restart,
        }

    def play(self, duration: int) -> None:
        try:
            for name, step in self._steps(duration).items():
                host.say(f"{self._site.name}: {name}")
                step()
        finally:
            self._site.stop()

    def _submit(self, job: Shape) -> None:
        self._jobs[self._site.submit(job)] = job

    def _running(self) -> list[str]:
        return [job for job in self._site.running() if job in self._jobs]

    def _fill(self) -> None:
        for job in self._workload.first:
            self._submit(job)
        began, waiting = time.monotonic(), self._workload.waiting
        with ThreadPoolExecutor(self._site.submitters) as threads:
            for done, _ in enumerate(threads.map(self._submit, waiting), 1):
                if done % 10_000 == 0:
                    host.say(f"{done} jobs")
        self.rows["Submissions a second"] = f"{len(waiting) / (time.monotonic() - began):.0f}"

    def _settle(self) -> None:
        """Waits until no job has started or stopped for a while, but for at most about two minutes."""
        self._site.follow()
        for _ in range(120 // self._site.settled_after_seconds):
            before = set(self._running())
            time.sleep(self._site.settled_after_seconds)
            if before and before == set(self._running()):
                return

    def _steady_state(self, duration: int) -> None:
        site, over = self._site, threading.Event()
        site.profile(begin=True)
        scheduler_before, cpu_before, began = site.scheduler_seconds(), site.cpu_seconds(), time.monotonic()
        with ThreadPoolExecutor() as threads:
            probes = {
                "a job": threads.submit(self._probe, False, over),
                "an urgent job": threads.submit(self._probe, True, over),
            }
            try:
                load = self._turn_over(duration)
                cpu, scheduler, took = site.cpu_seconds(), site.scheduler_seconds(), time.monotonic() - began
            finally:
                over.set()
            site.profile(begin=False)
        for name, probe in probes.items():
            waits = sorted(probe.result())
            self.rows[f"Start of {name} that fits: median"] = wait(statistics.median_high(waits))
            self.rows[f"Start of {name} that fits: p99"] = wait(waits[math.ceil(0.99 * len(waits)) - 1])
            self.rows[f"Start of {name} that fits: longest"] = f"{wait(waits[-1])} of {len(waits)}"
        for row, spent in scheduler.items():
            self.rows[row] = percent((spent - scheduler_before[row]) / took)
        self.rows["Share of a core for the whole leader"] = percent((cpu - cpu_before) / took)
        self.rows |= load

    def _turn_over(self, duration: int) -> dict[str, str]:
        """Ends one job and submits one each second. Returns the rows that show how busy the site was."""
        began, gpus, starts, preemptions = time.monotonic(), [], 0, 0
        before = set(self._running())
        for second in range(1, duration + 1):
            running = set(self._running())
            starts += len(running - before)
            preemptions += len(before - running)
            gpus.append(sum(self._jobs[job].all_gpus for job in running))
            for job in self._chance.sample(sorted(running), min(1, len(running))):
                running.remove(job)
                self._site.cancel(job, self._jobs.pop(job).tenant)
            before = running
            self._submit(*self._workload.draw(1))
            time.sleep(max(0, began + second - time.monotonic()))
        return {
            "GPUs in use": percent(statistics.mean(gpus) / self._workload.gpus),
            "Jobs started, and preempted": f"{starts}, {preemptions}",
        }

    def _probe(self, urgent: bool, over: threading.Event, **keys) -> list[float]:
        """Times the starts of a job of one core, which fits on every node, about once a second."""
        tenant, waits, chance = self._workload.tenants[0], [], random.Random(urgent)
        while not waits or not over.is_set():
            # Pauses vary, so that probes meet every moment of the other load.
            time.sleep(chance.uniform(0.5, 1.5))
            began = time.monotonic()
            job = self._site.submit_probe(tenant, urgent, **keys)
            waits.append((self._site.await_start(job, PROBE_SECONDS_MAX) or math.inf) - began)
            self._site.cancel(job, tenant)
        return waits

    def _read(self) -> None:
        waiting = sorted(self._jobs.keys() - self._running())
        largest = max(waiting, key=lambda job: self._jobs[job].all_gpus)
        commands = self._site.reads(largest, self._jobs[largest].tenant)
        commands |= {"`squeue --start`": ["squeue", "--start"], "`sinfo`": ["sinfo"]}

        def prepare(command: list[str]) -> Callable[[], object]:
            self._submit(*self._workload.draw(1))
            return partial(self._site.run, *command)

        for name, command in commands.items():
            self._time(name, partial(prepare, command))

    def _time(self, row: str, prepare: Callable[[], Callable[[], object]]) -> None:
        """Times the calls that the function returns. It changes the queue before each, as a busy site does."""
        times = []
        for _ in range(READS):
            call = prepare()
            began = time.monotonic()
            try:
                call()
            except host.Failed as failure:
                host.say(str(failure))
                self.rows[f"{row}: median, longest"] = "fails"
                return
            times.append(time.monotonic() - began)
        self._note(row, times)

    def _note(self, row: str, times: list[float]) -> None:
        self.rows[f"{row}: median, longest"] = f"{seconds(statistics.median(times))}, {seconds(max(times))}"

    def _restart(self) -> None:
        killed = time.monotonic()
        self._site.kill_leader()
        ready = time.monotonic()
        self.rows["From `kill -9` of the leader until one is ready"] = seconds(ready - killed)
        if started := self._site.start_after_restart():
            self.rows["From then until an urgent job starts"] = seconds(started - ready)
