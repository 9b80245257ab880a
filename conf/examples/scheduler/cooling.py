"""Jobs without a priority leave the nodes that are hot, and no job starts on one."""

from surestate.scheduler import Node, Round, run


def is_hot(node: Node) -> bool:
    return node.telemetry.temperature_celsius >= 85 and node.telemetry.age_millis < 60_000


def schedule(round: Round) -> None:
    hot = {node.name for node in round.nodes if is_hot(node)}
    for running in round.preemptible:
        if running.priority > 0 or running.message.status.preemptions >= 3:  # It may be the cause of the heat.
            continue
        if any(one.node in hot for one in running.allocations):
            round.preempt(running, "its node is hot")  # It waits again, and the next round places it.
    cool = [node for node in round.nodes if node.name not in hot]
    for job in round.jobs:
        round.place_builtin(job, cool)


run("cooling", schedule, telemetry=True)
