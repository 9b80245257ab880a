"""Write a scheduler as one function. Needs the extra surestate[scheduler].

def schedule(round: Round) -> None:
    for job in round.jobs:
        round.place_builtin(job)

run("mine", schedule)
"""

from . import messages
from ._connection import Connection
from ._domains import TopologyDomain
from ._jobs import PendingJob, Task
from ._nodes import Node
from ._readings import Reading
from ._round import Round
from ._running import RunningJob
from ._scheduler import Scheduler, run
from .messages import message

__all__ = [
    "Connection",
    "Node",
    "PendingJob",
    "Reading",
    "Round",
    "RunningJob",
    "Scheduler",
    "Task",
    "TopologyDomain",
    "message",
    "messages",
    "run",
]
