"""Which nodes and devices the ledger accepts for a task group."""

from __future__ import annotations

import re

from . import messages
from ._proto import enum

_READY = enum("NODE_STATE_READY")
_ATTESTED = enum("ATTESTATION_STATE_ATTESTED")
_GPU = enum("DEVICE_KIND_GPU")
_NPU = enum("DEVICE_KIND_NPU")
# The conditions of a node that withhold a kind of device from all tasks, and from those with an image.
_WITHHOLD = dict.fromkeys(("nvidia-driver", "nvidia-uvm", "nvlink-fabric", "imex", "rdma"), _GPU)
_WITHHOLD_FROM_IMAGES = {"cdi": _GPU, "ascend-driver": _NPU}
_TERM = re.compile(r"(!?)([A-Za-z0-9][A-Za-z0-9._/-]*)(?: *(==?|!=) *(.*))?")


def is_schedulable(node: messages.Node) -> bool:
    status = node.status
    return (
        status.state == _READY
        and not status.HasField("cordon")
        and all(condition.name not in ("disk", "cgroups") for condition in status.conditions)
    )


def usable_devices(node: messages.Node) -> dict[int, messages.Device]:
    """By ordinal, without those that are quarantined, partitioned or withheld."""
    kinds = {_WITHHOLD.get(condition.name) for condition in node.status.conditions}
    gone = {one.ordinal for one in node.status.quarantined} | {one.parent_plus_one - 1 for one in node.spec.devices}
    return {one.ordinal: one for one in node.spec.devices if one.ordinal not in gone and one.kind not in kinds}


def admits(node: messages.Node, group: messages.TaskGroup) -> bool:
    if group.image:
        kinds = {_WITHHOLD_FROM_IMAGES.get(condition.name) for condition in node.status.conditions}
        if any(request.kind in kinds for request in group.resources.devices):
            return False
    return (
        (not group.pools or node.spec.pool in group.pools)
        and (not group.job_class or group.job_class in node.spec.job_classes)
        and (not group.trusted or node.status.attestation.state == _ATTESTED)
        and all(any(_holds(term, node) for term in condition.split("|")) for condition in group.node_selector)
    )


def serves(device: messages.Device, request: messages.DeviceRequest) -> bool:
    return bool(
        device.kind == request.kind
        and device.partition == request.partition
        and device.memory_bytes >= request.memory_bytes
        and request.model in ("", device.model)
        and request.vendor in ("", device.vendor)
        and (not request.models or device.model in request.models)
        and all(capability in device.capabilities for capability in request.capabilities)
    )


def _holds(term: str, node: messages.Node) -> bool:
    parts = _TERM.fullmatch(term.strip())
    if not parts:
        return False
    negated, key, comparison, value = parts.groups()
    labels = {label.key: label.value for label in node.spec.labels}
    if comparison:
        return bool((node.name if key == "name" else labels.get(key)) == value) != (comparison == "!=")
    # A number must match whole: a10 is not an A100.
    model = re.compile(re.escape(key) + r"(?!\d)", re.IGNORECASE)
    return (key in labels or any(model.search(device.model) for device in node.spec.devices)) != bool(negated)
