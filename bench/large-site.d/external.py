"""Measures the scheduler libraries on the site, with the manual's first scheduler in each language."""

import math
import os
import statistics
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import host
from measurement import PROBE_SECONDS_MAX, Measurement, seconds, wait

JOBS = 2000
SCHEDULER = "best-fit"
HERE = Path(__file__).parent
DISTRIBUTION = Path(os.environ["SURESTATE_DISTRIBUTION"])
EXAMPLES = DISTRIBUTION / "conf/examples/scheduler"


def python(*arguments: object) -> list[str]:
    wheel = next(DISTRIBUTION.glob("python/*.whl"))
    return ["env", f"PYTHONPATH={wheel}", "python3", "-B", *map(str, arguments)]


class ExternalMeasurement(Measurement):
    """It runs on a SurestateSite. Single use."""

    def _steps(self, duration: int) -> dict:
        return {
            "starting": self._start,
            "placing on the empty site": self._on_empty_site,
            "submitting": self._fill,
            "settling": self._settle,
            "placing on the busy site": lambda: self._on_busy_site(duration),
        }

    def _start(self) -> None:
        jars = f"{DISTRIBUTION}/lib/*"
        sources = EXAMPLES / "BestFit.java", HERE / "TimedBestFit.java"
        host.output("javac", "-proc:none", "-cp", jars, "-d", "classes", *map(str, sources))
        self._commands = {
            "Java": ["java", "-cp", f"classes:{jars}", "TimedBestFit"],
            "Python": python(HERE / "timed_best_fit.py", EXAMPLES / "best_fit.py"),
        }
        self._site.start()
        self._site.follow()

    @contextmanager
    def _first_round(self, language: str, where: str) -> Iterator[None]:
        """Runs the scheduler, and notes how long its first round with all the jobs took."""
        log = Path(f"{language}-{where.replace(' ', '-')}.log")
        process = self._site.daemon(log.stem, *self._commands[language])

        def first_round() -> float | None:
            rounds = (line.split() for line in log.read_text().splitlines() if line.startswith("round "))
            return next((float(took) for _, jobs, took in rounds if int(jobs) >= JOBS), None)

        try:
            took = host.until("a round", first_round, pause=0.2, patience=300)
            self.rows[f"{language}: first round of {JOBS:,} jobs {where}"] = seconds(took)
            yield
        finally:
            host.kill(process)

    def _on_empty_site(self) -> None:
        """Every job fits, and needs a call of the built-in placer. The first round also waits for the server's compiler."""
        self._place_all("Java", "that fit a new server")
        for language in self._commands:
            self._place_all(language, "that fit")

    def _place_all(self, language: str, where: str) -> None:
        tenant, count = self._workload.tenants[0], min(JOBS, self._workload.gpus)
        with ThreadPoolExecutor(self._site.submitters) as threads:
            jobs = list(threads.map(lambda _: self._site.submit_spread(tenant, SCHEDULER), range(JOBS)))
            with self._first_round(language, where):
                host.until("the starts", lambda: len(self._site.running()) >= count, pause=0.2)
            list(threads.map(lambda job: self._site.cancel(job, tenant), jobs))
        host.until("the ends", lambda: not self._site.running(), pause=0.2)

    def _on_busy_site(self, duration: int) -> None:
        """Both schedulers have jobs of the site's mix, of which one ends and one arrives each second."""
        for language in self._commands:
            shapes = self._workload.draw(JOBS)
            with ThreadPoolExecutor(self._site.submitters) as threads:
                jobs = list(threads.map(lambda shape: self._site.submit(shape, scheduler=SCHEDULER), shapes))
                over = threading.Event()
                with self._first_round(language, "on the busy site"):
                    probe = threads.submit(self._probe, False, over, scheduler=SCHEDULER)
                    try:
                        self._turn_over(duration)
                    finally:
                        over.set()
                    waits = sorted(probe.result())
                list(threads.map(self._site.cancel, jobs, (shape.tenant for shape in shapes)))
            p90 = waits[math.ceil(0.9 * len(waits)) - 1]
            figures = f"{wait(statistics.median_high(waits))}, {wait(p90)}, {wait(waits[-1])} of {len(waits)}"
            self.rows[f"{language}: start of a job that fits: median, p90, longest"] = figures


class TurnsMeasurement(Measurement):
    """Plays the same jobs several times, at a compressed pace. In one play, every other job is external.

    The queue learns run times in the first play, so that one does not count. The last shows how much plays differ.
    """

    HOUR_MILLIS = 400
    # The arrivals ask for so many times the site's GPU time, so that a queue forms.
    LOAD = 4

    def _steps(self, duration: int) -> dict:
        return {"starting": self._site.start, "playing": lambda: self._compare(duration)}

    def _compare(self, duration: int) -> None:
        self._site.follow()
        arrivals, at = [], 0.0
        while at < duration:
            [shape] = self._workload.draw(1)
            arrivals.append((at, shape))
            at += shape.all_gpus * shape.hours * self.HOUR_MILLIS / 1000 / self._workload.gpus / self.LOAD
        process = self._site.daemon("scheduler", *python(HERE / "taking_turns.py"))
        try:
            host.until("the lease", lambda: "is active" in Path("scheduler.log").read_text())
            self._play(arrivals, "default")
            plays = {"the built-in scheduler": "default", "one that claims turns": "turns", "the first again": "default"}
            for name, scheduler in plays.items():
                waits = self._play(arrivals, scheduler)
                self.rows[f"Mean wait of {len(waits[1::2])} jobs under {name}"] = seconds(statistics.mean(waits[1::2]))
                self.rows[f"Mean wait of the others, beside {name}"] = seconds(statistics.mean(waits[::2]))
        finally:
            host.kill(process)

    def _play(self, arrivals: list, scheduler: str) -> list[float]:
        began, jobs = time.monotonic(), {}
        for number, (at, shape) in enumerate(arrivals):
            time.sleep(max(0, began + at - time.monotonic()))
            submitted = time.monotonic()
            job = self._site.submit(shape, self.HOUR_MILLIS, scheduler=scheduler if number % 2 else "default")
            jobs[job] = submitted
        patience = 10 * PROBE_SECONDS_MAX
        waits = [(self._site.await_start(job, patience) or math.inf) - since for job, since in jobs.items()]
        host.until("the ends", lambda: not self._site.running(), pause=0.2)
        return waits
