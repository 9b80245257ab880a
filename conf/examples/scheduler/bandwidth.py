"""Training gets the nodes with the most free bandwidth, and all other jobs those with the least."""

from surestate.scheduler import Round, run


def schedule(round: Round) -> None:
    for job in round.jobs:
        if not round.claim_turn(job):  # It waits in the cluster's queue, by priority and share.
            continue
        best = max if job.type == "training" else min
        for task in sorted(job.tasks, key=lambda task: task.optional):
            nodes = round.nodes_for(task)  # These have enough free memory, GPUs and cores.
            if nodes:
                round.place(task, best(nodes, key=lambda node: node.telemetry.free_bits_per_second))
            elif not task.optional:
                round.leave_pending(job, "no node has enough free memory and GPUs")
                break


run("bandwidth", schedule, telemetry=True)
