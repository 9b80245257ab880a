"""Best fit: each task goes to the node on which it leaves the least CPU and GPUs free."""

from surestate.scheduler import Node, Round, run


def unused(node: Node) -> float:
    """What is free, as a share of a node with 128 cores and 8 GPUs."""
    return node.cpu_milli / 128_000 + node.device_milli / 8_000


def schedule(round: Round) -> None:
    for job in round.jobs:  # by priority, then by age
        if job.needs_builtin:  # topology rules, licenses and the like
            round.place_builtin(job)
            continue
        for task in sorted(job.tasks, key=lambda task: task.optional):  # an elastic job's minimum first
            if nodes := round.nodes_for(task):
                round.place(task, min(nodes, key=unused))
            elif not task.optional:
                round.leave_pending(job, "no node has room")
                break


run("best-fit", schedule)
