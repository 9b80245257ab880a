"""Sends code, follows output and fetches results with only a config.yaml. Arguments: a free directory name, and a member's certificate and key."""

import hashlib
import os
import shutil
import sys
import time
import unittest
from datetime import datetime, timedelta
from pathlib import Path

from surestate import Client, SurestateError

check = unittest.TestCase()
check.maxDiff = None
home = Path(sys.argv[1])
project, settings = home / "project", home / "surestate"
(project / "src").mkdir(parents=True)
settings.mkdir()
shutil.copy(os.environ.pop("SSCTL_CA"), settings / "ca.pem")
(settings / "token").write_text(os.environ.pop("SSCTL_TOKEN"))
(settings / "config.yaml").write_text(f"url: {os.environ.pop('SURESTATE_URL')}\nca: ca.pem\ntokenFile: token\n")
os.environ["XDG_CONFIG_HOME"] = str(home)
os.chdir(home)
client = Client(tenant="laptop")
began = datetime.now() - timedelta(hours=1)

# A job file names a directory beside it, which needs several parts.
weights = os.urandom(2_500_000)
(project / "src/weights").write_bytes(weights)
(project / "src/.gitignore").write_text("*.secret\n")
(project / "src/key.secret").touch()
(project / "src/run").write_text("#!/bin/sh\necho $VERSION *\necho failed >&2\nmkdir out\ncp weights out/é\nln -s / out/root\n")
(project / "src/run").chmod(0o755)
(project / "job.yaml").write_text("""
name: roles
upload: src
labels: {sweep: a}
groups:
  - {name: trainer, command: [./run], env: {VERSION: 3.10}, resources: {cpu: 10m, memory: 32Mi}}
  - {name: worker, count: 2, command: [sh, -c, printf $(ls run)], resources: {cpu: 10m, memory: 32Mi}}
""")
job = client.submit("project/job.yaml")
lines = ["[trainer/0] 3.10 run weights", "[trainer/0] failed", "[worker/0] run", "[worker/1] run"]
check.assertEqual(sorted("".join(client.logs(job, follow=True)).splitlines()), lines)
check.assertEqual("".join(client.logs(job)).splitlines(), lines)
check.assertEqual("".join(client.logs(job, group="trainer", stderr=True)), "failed\n")
check.assertEqual("".join(client.logs(job, group="trainer", stdout=True)), "3.10 run weights\n")
check.assertRaisesRegex(ValueError, "task: worker/2", list, client.logs(job, group="worker", index=2))

with check.assertWarnsRegex(UserWarning, "skipped: 'trainer-0/out/root'"):
    check.assertIn(Path("roles/worker-1/run"), client.fetch(job))
check.assertTrue(os.access("roles/worker-1/run", os.X_OK))
check.assertEqual(client.fetch(job, "out/é", group="trainer"), [Path("é")])
check.assertEqual(hashlib.sha256(Path("é").read_bytes()).digest(), hashlib.sha256(weights).digest())
check.assertRaises(FileExistsError, client.fetch, job, "out/é", group="trainer")
client.fetch(job, "out/é", group="trainer", overwrite=True)
check.assertRaisesRegex(SurestateError, "NOT_FOUND: nothing", client.fetch, job, "nothing")
check.assertEqual([event["kind"] for event in client.events(job)][-1], "SUCCEEDED")

# The private parts of a job file also reach the servers from a caller who may not read those of others.
member = Client(cert=sys.argv[2], key=sys.argv[3])
held = member.submit("project/job.yaml", name="held", held=True)
check.assertEqual(held["groups"][0]["env"], {"VERSION": "3.10"})
check.assertEqual(held["groups"][1]["command"], job["groups"][1]["command"])
member.wait(member.cancel(held))

# The keyword wins over the file, and following goes on in the next attempt.
(project / "fails.yaml").write_text("""
name: fails
upload: missing
labels: {sweep: a}
command: echo $SURESTATE_ATTEMPT $(ls); until [ -e "$GATE" ]; do sleep .1; done; echo Traceback >&2; exit 1
env: {GATE: %s}
retry: {maxAttempts: 2, backoff: 1s}
""" % (home / "gate"))
check.assertRaisesRegex(ValueError, "upload: project/missing", client.submit, project.relative_to(home) / "fails.yaml")
fails = client.submit("project/fails.yaml", upload=client.upload("project/src", exclude=["weights", "!key.secret"]))
logs = client.logs(fails, follow=True)
check.assertEqual(next(logs), "1 key.secret run\n")
(home / "gate").touch()
check.assertEqual("".join(logs), "Traceback\n2 key.secret run\nTraceback\n")
check.assertEqual("".join(client.logs(fails, attempt=1, follow=True)), "1 key.secret run\nTraceback\n")
check.assertRaisesRegex(SurestateError, "NOT_FOUND", list, client.logs(fails, attempt=3, follow=True))

group = {"name": "pool", "count": 2, "minCount": 1, "upload": "project/src", "command": ["sleep", "1000"]}
elastic = client.submit({"name": "elastic", "groups": [{**group, "resources": {"cpu": "10m", "memory": "32Mi"}}]})
check.assertGreater(client.resize(elastic, 1)["generation"], elastic["generation"])
check.assertRaisesRegex(SurestateError, "count", client.resize, elastic, 3)
client.wait(client.cancel(elastic))
check.assertRaisesRegex(ValueError, "another person", client.on_behalf_of("bob").submit, {"upload": "project"})

by_job = {row["job"]: row["cpuHoursHeld"] for row in client.usage("job", since=began)["usage"]}
by_label = {row["label:sweep"]: row["cpuHoursHeld"] for row in client.usage("label:sweep", since=began)["usage"]}
check.assertGreater(by_job["roles"], 0)
check.assertAlmostEqual(by_label["a"], by_job["roles"] + by_job["fails"], places=9)
(total,) = client.usage(since=began)["usage"]
check.assertEqual(total["tenant"], "laptop")
check.assertAlmostEqual(total["cpuHoursHeld"] / sum(by_job.values()), 1, places=1)

small = {"resources": {"cpu": "10m", "memory": "32Mi"}, "name": "train", "checkpoint": {"interval": "1s"}}
failed = client.submit(small, command="cd $SURESTATE_CHECKPOINT_DIR; echo 7 >new; mv new 7; sleep 1000")
while "checkpoint" not in client.get(failed)["status"]:
    time.sleep(0.1)
check.assertTrue(client.wait(client.cancel(failed))["status"]["checkpointDir"].endswith("/laptop/" + failed["uid"]))
with check.assertWarnsRegex(UserWarning, "step 7.*resumeFrom: " + failed["uid"]):
    client.wait(client.submit(small, command="true"))
resumed = client.submit(small, command="cat $SURESTATE_CHECKPOINT", resumeFrom=failed["uid"])
check.assertEqual("".join(client.logs(resumed, follow=True)), "7\n")
