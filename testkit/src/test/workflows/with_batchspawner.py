"""Starts, polls and stops a server with JupyterHub's SlurmSpawner. batchspawner must be on the path."""

import asyncio
import os
import pwd
from types import SimpleNamespace

from batchspawner import SlurmSpawner
from jupyterhub.objects import Hub, Server


async def main():
    user = SimpleNamespace(name=pwd.getpwuid(os.getuid()).pw_name, id=1, url="/user/alice/", escaped_name="alice")
    spawner = SlurmSpawner(
        hub=Hub(),
        db=SimpleNamespace(commit=lambda: None),
        user=user,
        exec_prefix="",
        req_homedir=os.getcwd(),
        req_partition="debug",
        req_memory="512",
        req_runtime="10:00",
        cmd=["600"],
        batchspawner_singleuser_cmd="sleep",
        env_keep=["PATH", "HOME", "USER"] + [name for name in os.environ if name.startswith("SSCTL_")],
        api_token="token",
    )
    spawner.server = Server()
    # The notebook's wrapper would report its port to the hub.
    spawner.mock_port = 8888
    host, _ = await spawner.start()
    print("has a host" if host else "has no host")
    print(await spawner.poll())
    await spawner.stop()
    while await spawner.poll() is None:
        await asyncio.sleep(0.2)
    print("stopped")


asyncio.run(main())
