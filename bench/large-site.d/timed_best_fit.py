"""Runs the manual's first scheduler, and prints the number of jobs and the seconds of each round."""

import runpy
import sys
import time

import surestate.scheduler

run = surestate.scheduler.run


def run_timed(name, function):
    def timed(round):
        began = time.monotonic()
        function(round)
        print("round", len(round.jobs), time.monotonic() - began, flush=True)

    run(name, timed)


surestate.scheduler.run = run_timed
runpy.run_path(sys.argv[1])
