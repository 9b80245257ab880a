"""Starts jobs strictly in order, like FifoScheduler.java. It fails at a job named poison, unless IMMUNE is set."""

import os

from surestate.scheduler import run


def schedule(round):
    print("what a scheduler prints disturbs nothing")
    for job in round.jobs:
        if job.name == "poison" and "IMMUNE" not in os.environ:
            raise ArithmeticError(job.name)
        for task in job.tasks:
            node = next((node for node in round.nodes if node.fits(task)), None)
            if node is None:
                round.leave_pending(job, "first\nin line")
                return
            round.place(task, node)


run("fifo", schedule)
