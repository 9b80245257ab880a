"""Manages a service through the Python package."""

import time
import urllib.request

from surestate import Client, SurestateError

services = Client(tenant="python").services
template = {"command": "exec python3 -m http.server $SURESTATE_PORT_HTTP", "ports": ["http"], "upload": "src/test/python"}
web = services.apply(name="web", replicas=0, stopDelay="0s", template=template)
assert services.endpoints(web) == []
assert [each["name"] for each in services.list()] == ["web"]
assert Client(tenant="other").services.list() == []

scaled = Client().services.scale("python/web", 1)
assert (scaled["replicas"], scaled["status"]["version"]) == (1, 1), scaled
while not services.endpoints("web"):
    time.sleep(0.1)
assert urllib.request.urlopen("http://" + services.endpoints("web")[0]["address"] + "/services.py").status == 200

services.apply(name="web", stopDelay="0s", template=template, scaling={"max": 1, "metrics": ["queue"], "target": 0.5})
assert services.scale(web, max=3)["scaling"]["max"] == 3
try:
    services.scale(web, 2)
    raise AssertionError("no error")
except ValueError as error:
    assert "min and max" in str(error)

services.delete(web)
try:
    services.endpoints(web)
    raise AssertionError("no error")
except SurestateError as error:
    assert error.code == "NOT_FOUND"

# The next script expects a cluster without live jobs.
client = Client(tenant="python")
for replica in list(client.list()):
    client.wait(replica)
