"""own_scheduler.py: lists, holds, commits and watches, with nothing but generated stubs.

mkdir -p gen
protoc -I proto/src/main/protobuf --python_out=gen --grpc_python_out=gen --plugin=protoc-gen-grpc_python=$(which grpc_python_plugin) \\
    $(find proto/src/main/protobuf/surestate/api -name '*.proto')
PYTHONPATH=gen python3 testkit/src/test/python/own_scheduler.py HOST:PORT [TENANT]
"""
import sys
import time
import uuid

import grpc
from surestate.api.v1 import cluster_service_pb2, cluster_service_pb2_grpc
from surestate.api.v1 import job_pb2, jobs_service_pb2, jobs_service_pb2_grpc
from surestate.api.v1 import ledger_pb2, ledger_service_pb2, ledger_service_pb2_grpc
from surestate.api.v1 import node_pb2, request_pb2, resources_pb2
from surestate.api.v1 import requests_service_pb2, requests_service_pb2_grpc
from surestate.api.v1 import watch_service_pb2, watch_service_pb2_grpc

NAME = "python"
GANG = "notebook-py"
CALL_SECONDS_MAX = 10
TRIES_MAX = 10
REMEMBERED_MILLIS = 600_000
PAUSE_SECONDS_MAX = 300


class Changes:
    """Sends the changes of one tenant, each to take effect once."""

    def __init__(self, channel, tenant):
        self.cluster = cluster_service_pb2_grpc.ClusterStub(channel)
        self.requests = requests_service_pb2_grpc.RequestsStub(channel)
        self.tenant = tenant
        self.answered = []

    def cluster_millis(self):
        return retried(self.cluster.GetStatus, cluster_service_pb2.GetStatusRequest()).time_millis

    def send(self, call, request):
        """The id and the expiry are set once, before the first try."""
        request.header.CopyFrom(request_pb2.RequestHeader(
            request_id=uuid.uuid4().hex, tenant=self.tenant, expires_millis=self.cluster_millis() + REMEMBERED_MILLIS))
        answer = retried(call, request)
        self.answered.append(request.header.request_id)
        if len(self.answered) >= 64:
            self.acknowledge()
        return answer

    def acknowledge(self):
        """Lets the servers drop the answers that have arrived here."""
        if self.answered:
            retried(self.requests.AcknowledgeOutcomes, requests_service_pb2.AcknowledgeOutcomesRequest(
                tenant=self.tenant, request_ids=self.answered))
            print(f"acknowledged {len(self.answered)}")
            self.answered = []


def retried(call, request):
    """Sends the very same request until it is answered, a bounded number of times: under one id and expiry it takes effect once."""
    for tries in range(1, TRIES_MAX + 1):
        try:
            return call(request, timeout=CALL_SECONDS_MAX)
        except grpc.RpcError as lost:
            again = lost.code() in (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED)
            if not again or tries == TRIES_MAX:
                raise
            time.sleep(0.5)


def listed(watch):
    """Everything there is at one revision, then the stream goes on with what changes after it."""
    nodes, allocations = {}, {}
    for message in watch:
        for event in message.events:
            kind = event.WhichOneof("change")
            if kind == "node":
                nodes[event.node.name] = event.node
            elif kind == "allocation":
                allocations[event.allocation.id] = event.allocation
        if message.last_in_revision:
            return nodes, allocations, message.revision


def schedulable(node):
    """A draining node has a cordon too."""
    return (node.status.state == node_pb2.NODE_STATE_READY and not node.status.HasField("cordon")
            and all(condition.name != "disk" for condition in node.status.conditions))


def free_place(nodes, allocations, devices):
    """A node with so many free GPUs, one free core and a gibibyte, or None."""
    for node in filter(schedulable, nodes.values()):
        held = [a.claim for a in allocations.values() if a.node == node.name]
        quarantined = {q.ordinal for q in node.status.quarantined}
        taken = {d.ordinal for claim in held for d in claim.devices} | quarantined
        busy = {c.core_id for claim in held for c in claim.cores}
        cores = [c for numa in node.spec.numa for c in numa.core_ids if c not in busy]
        partitioned = {d.parent_plus_one - 1 for d in node.spec.devices}
        gpus = [d.ordinal for d in node.spec.devices if d.kind == resources_pb2.DEVICE_KIND_GPU and not d.partition]
        ordinals = [ordinal for ordinal in gpus if ordinal not in taken | partitioned]
        memory = node.spec.memory_bytes - sum(claim.memory_bytes for claim in held)
        if len(ordinals) >= devices and cores and memory >= 1 << 30:
            claim = ledger_pb2.Claim(
                cores=[ledger_pb2.CoreShare(core_id=cores[0], milli=1000)],
                memory_bytes=1 << 30,
                devices=[ledger_pb2.DeviceShare(ordinal=o, milli=1000) for o in ordinals[:devices]])
            return ledger_pb2.Placement(node=node.name, node_epoch=node.status.epoch, claim=claim)
    return None


def main(server, tenant="default"):
    channel = grpc.insecure_channel(server)
    changes = Changes(channel, tenant)
    jobs = jobs_service_pb2_grpc.JobsStub(channel)
    ledger = ledger_service_pb2_grpc.LedgerStub(channel)
    watch = watch_service_pb2_grpc.WatchStub(channel).WatchChanges(
        watch_service_pb2.WatchRequest(initial_list=True))

    # List.
    nodes, allocations, revision = listed(watch)
    print(f"listed {len(nodes)} nodes at revision {revision}")

    # Hold, then confirm.
    place = free_place(nodes, allocations, devices=2)
    if place is None:
        raise SystemExit("no node has room")
    gang = ledger_pb2.GangPlacement(name=GANG, placements=[place])
    plan = ledger_pb2.Plan(scheduler=NAME, seen_revision=revision, gangs=[gang])
    held = changes.send(ledger.HoldPlan, ledger_service_pb2.HoldPlanRequest(plan=plan, ttl_millis=30_000))
    if not held.HasField("hold"):
        raise SystemExit(f"not held: {held.conflicts}")
    confirmed = changes.send(ledger.ConfirmHold, ledger_service_pb2.ConfirmHoldRequest(hold=held.hold.id))
    print("hold is", ledger_pb2.HoldState.Name(confirmed.hold.state))
    if confirmed.conflicts:
        raise SystemExit(f"not confirmed: {confirmed.conflicts}")
    try:
        run_job(changes, jobs, ledger, watch, nodes, allocations)
    finally:
        # What stands under a name stays until it is released.
        released = changes.send(ledger.ReleaseAllocations, ledger_service_pb2.ReleaseAllocationsRequest(name=GANG))
        print(f"released {released.released}")
        changes.acknowledge()


def run_job(changes, jobs, ledger, watch, nodes, allocations):
    # Commit a gang of a job that names this scheduler.
    resources = resources_pb2.Resources(
        cpu_millicores=1000, memory_bytes=1 << 30,
        devices=[resources_pb2.DeviceRequest(kind=resources_pb2.DEVICE_KIND_GPU, count=1)])
    group = job_pb2.TaskGroup(
        name="worker", count=1, resources=resources, command=["train"],
        env=[job_pb2.EnvVar(name="FAKE_RUN_MILLIS", value="200")])
    job = changes.send(jobs.SubmitJob, jobs_service_pb2.SubmitJobRequest(
        job=job_pb2.Job(name="from-python", spec=job_pb2.JobSpec(scheduler=NAME, groups=[group])))).job

    # Watch: the plan is made from what the watch has told so far, and committed when the job is there.
    wait_for, pause, retry_at = job.revision, 0, time.monotonic()
    for message in watch:
        for event in message.events:
            kind = event.WhichOneof("change")
            if kind == "allocation":
                allocations[event.allocation.id] = event.allocation
            elif kind == "allocation_released":
                allocations.pop(event.allocation_released.id, None)
            elif kind == "node":
                nodes[event.node.name] = event.node
            elif kind == "job_removed" and event.job_removed == job.uid:
                print("job is over")
                return
            elif kind == "job" and event.job.uid == job.uid:
                job = event.job
                print("job is", job_pb2.JobPhase.Name(job.status.phase))
            elif kind == "node_removed":
                nodes.pop(event.node_removed, None)
        due = message.last_in_revision and message.revision >= wait_for and time.monotonic() >= retry_at
        if due and job.status.phase == job_pb2.JOB_PHASE_PENDING:
            place = free_place(nodes, allocations, devices=1)
            if place is None or job.status.not_before_millis > changes.cluster_millis():
                continue
            place.group, place.index = "worker", 0
            gang = ledger_pb2.GangPlacement(
                job_uid=job.uid, generation=job.generation, attempt=job.status.attempt, placements=[place])
            answer = changes.send(ledger.CommitPlan, ledger_service_pb2.CommitPlanRequest(
                plan=ledger_pb2.Plan(scheduler=NAME, seen_revision=message.revision, gangs=[gang])))
            if answer.committed:
                print("committed")
                wait_for, pause = answer.revision, 0
            elif any(conflict.permanent for conflict in answer.conflicts):
                changes.send(jobs.CancelJob, jobs_service_pb2.CancelJobRequest(job=job.uid))
                raise SystemExit(f"not placed: {answer.conflicts}")
            else:
                # A refused plan is a log entry too: wait until the watch shows the cause, and longer each time.
                print("conflict:", answer.conflicts[0].message)
                wait_for = max(conflict.since_revision for conflict in answer.conflicts)
                pause = min(PAUSE_SECONDS_MAX, max(0.1, 2 * pause))
                retry_at = time.monotonic() + pause


if __name__ == "__main__":
    main(*sys.argv[1:])
