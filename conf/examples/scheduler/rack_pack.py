"""Packs by rack: a job gets the fullest rack that holds it, or else the emptiest racks of a wider domain.

It reserves nothing, ignores domainWait, gives an elastic group its minimum, and uses only nodes of innermost domains.
A level that one group requires binds the whole job. A job with other constraints or with spares waits with a reason.
"""

from surestate.scheduler import PendingJob, Round, Task, TopologyDomain, run


def fill(round: Round, tasks: list[Task], rack: TopologyDomain) -> list[Task]:
    """Places whole slices of one group on the rack's fullest nodes, and returns the tasks that are left."""
    rules, placed = tasks[0].group.topology, 0
    per_node = (rules.max_per_domain or 1) if rules.spread else len(tasks)
    for node in sorted(rack.nodes, key=lambda node: node.device_milli):
        end = min(placed + per_node, len(tasks))
        while placed < end and node.fits(tasks[placed]):
            round.place(tasks[placed], node)
            placed += 1
    kept = placed - placed % (rules.slice_tasks or 1)
    for task in tasks[kept:placed]:
        round.unplace(task)
    return tasks[kept:]


def place(round: Round, job: PendingJob, domain: TopologyDomain) -> bool:
    for group in job.message.spec.groups:
        tasks = [task for task in job.tasks if task.group.name == group.name and not task.optional]
        for rack in sorted(domain.leaves, key=lambda rack: -rack.device_milli):
            if tasks and group.topology.slice_level in ("", *rack.levels):
                tasks = fill(round, tasks, rack)
        if tasks:
            round.leave_pending(job, "")  # This gives back what the job has got.
            return False
    return True


def schedule(round: Round) -> None:
    for job in round.jobs:
        if any(group.spares or group.topology.spread not in ("", "node") for group in job.message.spec.groups):
            round.leave_pending(job, "rack-pack places no spares, and spreads only over nodes")
            continue
        levels = job.required_levels.union(*(task.required_levels for task in job.tasks))
        need = sum(task.device_milli for task in job.tasks if not task.optional)
        domains = [domain for domain in round.domains if levels <= domain.levels and domain.device_milli >= need]
        domains.sort(key=lambda domain: (len(domain.leaves), domain.device_milli))
        if not any(place(round, job, domain) for domain in domains):
            round.leave_pending(job, f"no {' and '.join(sorted(levels)) or 'set of racks'} has room for the whole job")


run("rack-pack", schedule)
