"""A portal and a holder of leases. PlatformAccessTest passes the URL, the CA, their tokens and a plan."""

import json
import sys

from surestate import Client, SurestateError

url, ca, portal, scheduler, plan = sys.argv[1:]


def refusal(call):
    try:
        call()
    except SurestateError as error:
        return error.code
    return "none"


hub = Client(url, ca=ca, token=portal)
ann = hub.on_behalf_of("ann", tenant="vision")
job = ann.submit(name="from-python", command="true", resources={"cpu": "100m"}, held=True)
assert (job["principal"], job["tenant"]) == ("portal:hub:ann", "vision"), job
assert refusal(lambda: hub.on_behalf_of("bob").cancel(job)) == "PERMISSION_DENIED"
assert refusal(lambda: hub.on_behalf_of("").cancel(job)) == "INVALID_ARGUMENT"
hub.cancel(job)

holds = Client(url, ca=ca, token=scheduler).holds
hold = holds.create(json.loads(plan), "10m")
assert refusal(lambda: holds.create(json.loads(plan), "10m")) == "PLAN_CONFLICT"
renewed = holds.renew(hold, "20m", fencing_token=hold["fencingToken"])
assert renewed["fencingToken"] > hold["fencingToken"], renewed
assert refusal(lambda: holds.renew(hold, "20m", fencing_token=hold["fencingToken"])) == "STALE_EPOCH"
assert [one["id"] for one in holds.list(owner="notebooks", labels=["app=python"])] == [hold["id"]]
assert holds.release(hold["id"])["endedBy"] == "notebooks"
assert refusal(lambda: holds.confirm(hold)) == "HOLD_OVER"
