"""Calls a cluster through a client generated from its OpenAPI document. Each reply must survive its typed model."""

import json
import os
from typing import Any

import openapi_client as generated

settings = generated.Configuration(
    host=os.environ["SURESTATE_URL"].split(",")[1],
    access_token=os.environ["SSCTL_TOKEN"],
    ssl_ca_cert=os.environ["SSCTL_CA"],
)
api = generated.DefaultApi(generated.ApiClient(settings))


def keys(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: keys(item) for key, item in value.items()}
    return [keys(item) for item in value] if isinstance(value, list) else None


def plain(value: Any) -> Any:
    """As to_dict, which leaves out the keys that are read-only."""
    if hasattr(value, "actual_instance"):
        return plain(value.actual_instance)
    if hasattr(value, "model_fields_set"):
        fields = type(value).model_fields.items()
        return {field.alias or name: plain(item) for name, field in fields if (item := getattr(value, name)) is not None}
    return [plain(item) for item in value] if isinstance(value, list) else value


def call(operation: str, *arguments: Any, **options: Any) -> Any:
    reply = getattr(api, operation + "_with_http_info")(*arguments, **options)
    assert keys(plain(reply.data)) == keys(json.loads(reply.raw_data)), (operation, reply.raw_data)
    return reply.data


manifest = {"name": "generated", "framework": "jax", "scheduler": "none", "resources": {"cpu": 1, "memory": "1Gi"}, "command": "true"}
job = call("submit_job", generated.JobManifest.from_dict(manifest), idempotency_key="generated")
assert call("get_job", job.uid).groups[0].command == ["sh", "-c", "true"]
assert job.groups[0].resources.to_dict() == {"cpu": "1", "memory": "1Gi"}
assert call("list_jobs", phases=[generated.JobPhase.PENDING]).jobs[0].labels == {"framework": "jax"}
assert call("get_outcome", "generated").job.uid == job.uid
cancelled = call("cancel_job", job.name, cancel_job_body=generated.CancelJobBody(reason="done"))
assert cancelled.status.phase == generated.JobPhase.CANCELLED
assert call("list_job_events", job.name).events

placement = {"node": "n1", "nodeEpoch": call("get_node", "n1").status.epoch, "claim": {"memory": "1Mi"}}
hold = call("hold_plan", generated.Plan.from_dict({"gangs": [{"name": "a", "placements": [placement]}]}), ttl="1m").hold
for read in "list_nodes list_telemetry list_allocations list_holds list_servers get_status who_am_i".split():
    call(read)
call("release_hold", hold.id)
assert call("list_history", node="n1").changes
call("drain_node", "n1", drain_node_body=generated.DrainNodeBody(deadline="1h"))
call("undrain_node", "n1")
service = {"name": "generated", "replicas": 0, "template": {"command": "serve", "ports": ["http"]}}
call("apply_resources", apply_resources_body=generated.ApplyResourcesBody.from_dict({"resources": [{"service": service}]}))
assert call("get_resource", "service", "generated").service.template.groups[0].name == "main"
assert call("list_endpoints").services[0].endpoints == []
assert "http" in api.get_traefik_configuration() and api.list_prometheus_targets() == []
try:
    call("get_job", "missing")
    raise AssertionError("no error")
except generated.ApiException as error:
    assert generated.ProblemDetails.from_json(error.body).code == generated.ErrorCode.NOT_FOUND
