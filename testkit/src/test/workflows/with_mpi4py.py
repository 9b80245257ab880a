import os
import sys

from mpi4py import MPI

world = MPI.COMM_WORLD
total = world.allreduce(world.rank + 1)
if "abort" in sys.argv:
    if world.rank == world.size - 1:
        world.Abort(7)
    world.recv()  # Nobody sends, so only the abort ends the step.
names = "SLURM_PROCID", "SLURM_NODEID", "SLURM_NTASKS"
lines = world.gather(" ".join([str(world.rank), str(total), *map(os.environ.get, names), *sys.argv[1:]]))
if world.rank == 0:
    print(*lines, sep="\n")
