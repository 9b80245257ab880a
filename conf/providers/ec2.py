#!/usr/bin/env python3
"""An example provider of node pools for Amazon EC2. It needs boto3.

Each node is an instance of the launch template CLUSTER-POOL, with its node name in the tag Name. The template's
user data must start the agent under that name. Providers get no environment, so configure a wrapper:

    #!/bin/sh
    export EC2_CLUSTER=prod AWS_DEFAULT_REGION=eu-west-1
    exec python3 /usr/share/doc/surestate-common/conf/providers/ec2.py
"""
import hashlib
import json
import os
import sys

import boto3
from botocore.exceptions import ClientError

NO_CAPACITY = {
    "InstanceLimitExceeded",
    "InsufficientFreeAddressesInSubnet",
    "InsufficientInstanceCapacity",
    "MaxSpotInstanceCountExceeded",
    "ReservationCapacityExceeded",
    "UnfulfillableCapacity",
    "Unsupported",  # The zone does not offer the instance type.
    "VcpuLimitExceeded",
}
NOT_TERMINATED = ["pending", "running", "shutting-down", "stopping", "stopped"]


def instances(ec2, template):
    """The ids of the pool's instances, by node name."""
    filters = [
        {"Name": "tag:surestate-pool", "Values": [template]},
        {"Name": "instance-state-name", "Values": NOT_TERMINATED},
    ]
    found = {}
    for page in ec2.get_paginator("describe_instances").paginate(Filters=filters):
        for reservation in page["Reservations"]:
            for instance in reservation["Instances"]:
                tags = {tag["Key"]: tag["Value"] for tag in instance["Tags"]}
                found.setdefault(tags.get("Name", ""), []).append(instance["InstanceId"])
    return found


def add(ec2, template, nodes, key):
    for done, node in enumerate(nodes):
        tags = [{"Key": "Name", "Value": node}, {"Key": "surestate-pool", "Value": template}]
        try:
            ec2.run_instances(
                LaunchTemplate={"LaunchTemplateName": template, "Version": "$Default"},
                MinCount=1,
                MaxCount=1,
                # A new instance may not be listed yet when the call is repeated.
                ClientToken=hashlib.sha256(f"{key}/{node}".encode()).hexdigest(),
                TagSpecifications=[{"ResourceType": "instance", "Tags": tags}],
            )
        except ClientError as error:
            if error.response["Error"]["Code"] not in NO_CAPACITY:
                raise
            return {"noCapacity": nodes[done:]}
    return {}


def answer(call):
    ec2 = boto3.client("ec2")
    template = f"{os.environ['EC2_CLUSTER']}-{call['pool']}"
    running = instances(ec2, template)
    absent = [node for node in call.get("nodes", []) if node not in running]
    if call["event"] == "list":
        return {"running": sorted(running)}
    if call["event"] == "status":
        return {"off": absent}
    if call["event"] == "add":
        return add(ec2, template, absent, call["idempotencyKey"])
    if call["event"] == "remove":
        ids = [instance for node in call["nodes"] for instance in running.get(node, [])]
        if ids:
            ec2.terminate_instances(InstanceIds=ids)
    return {}


if __name__ == "__main__":
    try:
        json.dump(answer(json.load(sys.stdin)), sys.stdout)
    except ClientError as refused:
        json.dump({"message": str(refused)}, sys.stdout)
        sys.exit(1)
