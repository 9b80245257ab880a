"""Usage: fill-queue.py CLUSTER_DIRECTORY JOBS. Submits jobs that wait for a core, over HTTP with the admin's token."""

import json
import ssl
import sys
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPSConnection
from pathlib import Path

CONNECTIONS = 32
# The outcomes of one principal are limited in each tenant.
TENANTS = ("bench", "default")

cluster = Path(sys.argv[1])
tls = ssl.create_default_context(cafile=cluster / "ca.pem")
headers = {
    "Authorization": "Bearer " + (cluster / "admin.token").read_text().strip(),
    "Content-Type": "application/json",
}


def submit(first: int) -> None:
    server = HTTPSConnection("127.0.0.1", 7302, context=tls)
    for number in range(first, int(sys.argv[2]), CONNECTIONS):
        job = {"name": f"waiting-{number}", "command": "true", "resources": {"cpu": 1, "memory": "10Mi"}}
        server.request("POST", f"/v1/jobs?tenant={TENANTS[number % len(TENANTS)]}", json.dumps(job), headers)
        reply = server.getresponse()
        text = reply.read()
        if reply.status != 201:
            sys.exit(f"job {number}: {text[:300]!r}")


with ThreadPoolExecutor(CONNECTIONS) as threads:
    list(threads.map(submit, range(CONNECTIONS)))
