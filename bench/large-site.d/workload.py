"""Draws the jobs of a large site. The same options give the same jobs, whichever system runs them."""

import random
from collections import Counter
from typing import NamedTuple

NODES_PER_RACK = 18
GPUS_PER_NODE = 4
SLICE_NODES = 16
# So many shapes take a part of a node, a node, a few nodes, one slice, or several slices.
MIX = {"part": 180, "node": 80, "gang": 100, "slice": 28, "slices": 12}
SHAPES = sum(MIX.values())
# A cluster holds a million tasks. The rest is left for the jobs that arrive later.
TASKS_MAX = 900_000


class Shape(NamedTuple):
    """A request, with the resources of each of its nodes. The GPUs of a full node leave at least 16 cores free."""

    tenant: str
    nodes: int
    gpus: int
    cores: int
    gibibytes: int
    hours: int
    sliced: bool

    @property
    def all_gpus(self) -> int:
        return self.nodes * self.gpus


class Workload:
    """Tenant n submits 1/n as many jobs as the first. Their guarantees are equal, so some borrow and others reclaim."""

    def __init__(self, racks: int, waiting: int, tenants: int, seed: int):
        self.racks = racks
        self.nodes = racks * NODES_PER_RACK
        self.gpus = self.nodes * GPUS_PER_NODE
        self.tenants = [f"tenant-{rank}" for rank in range(1, tenants + 1)]
        self.guaranteed_gpus = self.gpus * 4 // 5 // tenants
        # The largest gang has a slice for every eighth rack, or fewer if the queue would have too many tasks.
        slices_max = max(2, racks // 8)
        while True:
            self._draw_shapes(random.Random(seed), slices_max)
            self.first = self._fill()
            self.waiting = self.draw(waiting)
            if self.tasks() <= TASKS_MAX or slices_max == 2:
                break
            slices_max = max(2, slices_max * 3 // 4)

    def _draw_shapes(self, chance: random.Random, slices_max: int) -> None:
        demand = {tenant: 1 / rank for rank, tenant in enumerate(self.tenants, 1)}
        owners = self.tenants + chance.choices(self.tenants, list(demand.values()), k=SHAPES - len(self.tenants))
        chance.shuffle(owners)
        self._chance = chance
        self._shapes = [self._shape(*pair, slices_max) for pair in zip(owners, Counter(MIX).elements())]
        owned = Counter(owners)
        self._weights = [demand[owner] / owned[owner] for owner in owners]

    def _shape(self, tenant: str, kind: str, slices_max: int) -> Shape:
        pick = self._chance.choice
        nodes = {
            "gang": pick((2, 2, 4, 4, 8, 12)),
            "slice": SLICE_NODES,
            "slices": SLICE_NODES * (2 + int(self._chance.random() * (slices_max - 1))),
        }.get(kind, 1)
        gpus = pick((1, 1, 2)) if kind == "part" else GPUS_PER_NODE
        return Shape(
            tenant,
            nodes,
            gpus,
            cores=gpus * pick((4, 8, 12, 16, 24, 32)),
            gibibytes=gpus * pick((32, 64, 100, 128, 200)),
            hours=pick((1, 4, 4, 12, 24, 48)),
            sliced=kind.startswith("slice"),
        )

    def _fill(self) -> list[Shape]:
        jobs, gpus = [], 0
        while gpus < self.gpus:
            jobs += self.draw(1)
            gpus += jobs[-1].all_gpus
        return jobs

    def draw(self, jobs: int) -> list[Shape]:
        return self._chance.choices(self._shapes, self._weights, k=jobs)

    def tasks(self) -> int:
        return sum(job.nodes for job in self.first + self.waiting)
