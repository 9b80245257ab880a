"""Only mypy reads this. With --strict it refuses a comment that ignores nothing, so it must find each mistake."""

from surestate import Client, Job, Replica, Task
from surestate.scheduler import Connection, Round, message, messages


def right(client: Client, connection: Connection, round: Round) -> None:
    resources = {"gpus": 1, "cpu": "500m"}
    job: Job = client.submit(name="a", command="true", resources=resources, time_limit="1h", network="host")
    client.submit({**job, "name": "b"}, timeLimit="unlimited", groups=[{"name": "main", "command": ["true"]}])
    print(job["priority"] + 1, job["timeLimit"].upper(), job["annotations"]["a"], job["groups"][0]["resources"]["cpu"])
    tasks: list[Task] = job["tasks"]
    replicas: list[Replica] = client.services.apply(name="web", template={"command": "true"})["status"]["replicas"]
    print(tasks[0]["exitCode"], replicas[0]["endpoint"], client.services.endpoints("web")[0]["address"])
    with client.watch() as watch:
        client.cancel(next(watch)["events"][0]["job"])
    request = message("ListJobsRequest", page={"size": 1})
    request.filter.label_selector.append("a=b")
    for listed in connection.call("Jobs/ListJobs", request).jobs:
        print(listed.status.phase == messages.JOB_PHASE_RUNNING, listed.HasField("spec"))
    print(round.jobs[0].message.spec.groups[0].resources.cpu_millicores + 1)


def wrong(client: Client, connection: Connection, round: Round) -> None:
    job = client.submit(name="a", comand="true")  # type: ignore[call-arg]
    client.submit(priority="high")  # type: ignore[arg-type]
    client.submit(resources={"memroy": "1Gi"})  # type: ignore[dict-item]
    client.services.apply(name="web", replica=2)  # type: ignore[call-arg]
    print(job["priorty"])  # type: ignore[typeddict-item]
    print(job["groups"][0]["resources"]["cpus"])  # type: ignore[typeddict-item]
    print(job["status"]["phase"] == "RUNING")  # type: ignore[comparison-overlap]
    print(next(client.watch())["events"][0]["job"]["nme"])  # type: ignore[typeddict-item]
    message("GetJobRequest", jbo="a")  # type: ignore[call-overload]
    message("GetJobReqest")  # type: ignore[call-overload]
    messages.GetJobRequest(job=7)  # type: ignore[arg-type]
    messages.ListJobsRequest(page={"sise": 1})  # type: ignore[dict-item]
    print(messages.JOB_PHASE_RUNING)  # type: ignore[attr-defined]
    print(connection.call("Jobs/GetJob", message("GetJobRequest", job="a")).job.nme)  # type: ignore[attr-defined]
    print(next(connection.watch(messages.WatchRequest())).events[0].jbo)  # type: ignore[attr-defined]
    print(round.jobs[0].message.spec.priorty)  # type: ignore[attr-defined]
    print(round.jobs[0].tasks[0].group.resources.cpu)  # type: ignore[attr-defined]
    print(round.nodes[0].message.lables)  # type: ignore[attr-defined]
    print(round.running[0].nme)  # type: ignore[attr-defined]
    round.jobs[0].message.HasField("spce")  # type: ignore[arg-type]
