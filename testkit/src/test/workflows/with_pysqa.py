import os
import time
from pathlib import Path

from pysqa import QueueAdapter

queue = QueueAdapter(queue_type="slurm")


def submit(name, command, **more):
    return queue.submit_job(job_name=name, working_directory=os.getcwd(), cores=1, command=command, **more)


blocker = submit("blocker", "sleep 600")
while queue.get_status_of_job(blocker) != "running":
    time.sleep(1)
queue.delete_job(blocker)

first = submit("first", "echo $((3 * 3)) >squares")
second = submit("second", "echo $((4 * 4)) >>squares", dependency_list=[first])
while len(queue.get_queue_status()) > 0:
    time.sleep(1)
print("squares:", [int(line) for line in Path("squares").read_text().split()])
