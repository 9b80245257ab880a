"""Places each job when its turn in the built-in queue has come."""

from surestate.scheduler import run

run("turns", lambda round: [round.place_builtin(job) for job in round.jobs if round.claim_turn(job)])
