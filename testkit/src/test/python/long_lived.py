"""What a program needs that runs for days: it closes idle streams, and its token changes. Argument: a free file name."""

import os
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import get_ident

from surestate import Client, SurestateError

check = unittest.TestCase()


def close_while_idle(stream):
    with ThreadPoolExecutor(1) as reader:
        thread = reader.submit(get_ident).result()
        rest = reader.submit(list, stream)
        while not rest.done() and sys._current_frames()[thread].f_code.co_name != "read":
            os.sched_yield()
        stream.close()
        check.assertEqual(rest.result(), [])


client = Client()
watch = client.watch(["holds"], initial=True)
next(watch)
close_while_idle(watch)

job = client.submit(name="silent", command="printf a; sleep 1000")
logs = client.logs(job, follow=True)
check.assertEqual(next(logs), "a")
close_while_idle(logs)
client.wait(client.cancel(job))

token, file = os.environ.pop("SSCTL_TOKEN"), Path(sys.argv[1])
os.environ["SSCTL_TOKEN_FILE"] = str(file)
file.write_text("sst_expired\n")
client = Client()
check.assertRaisesRegex(SurestateError, "UNAUTHENTICATED", client.get, job)
file.write_text(token + "\n")
client.get(job)
file.write_text("")
client.get(job)
file.unlink()
client.get(job)
