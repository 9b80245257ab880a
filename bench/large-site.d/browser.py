"""Drives a headless Chromium of 1,280 by 800 pixels, and counts the bytes that its page reads from the API."""

import base64
import json
import os
import shutil
from pathlib import Path

import host
from api import Api

FLAGS = ["--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--disable-background-networking"]
FLAGS += ["--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"]
COUNTER = """
window.received = {};
const real = fetch;
window.fetch = async (url, options) => {
  const response = await real(url, options);
  const route = String(url).replace(/^.*v1\\//, '').split(/[?/]/)[0];
  const transform = (chunk, next) => {
    received[route] = (received[route] ?? 0) + chunk.length;
    next.enqueue(chunk);
  };
  return new Response(response.body.pipeThrough(new TransformStream({ transform })), response);
};
"""


class Browser:
    def __init__(self, port: int = 7309):
        self._driver = host.daemon("chromedriver", "chromedriver", f"--port={port}", env=dict(os.environ))
        self._api = Api(port)
        host.until("starting chromedriver", lambda: self._api.text("/status"))
        options = {"binary": shutil.which("chromium"), "args": FLAGS}
        self._session = "/session"
        self._session += "/" + self.call("", capabilities={"alwaysMatch": {"goog:chromeOptions": options}})["sessionId"]
        self.dev_tools("Emulation.setDeviceMetricsOverride", width=1280, height=800, deviceScaleFactor=1, mobile=False)
        self.dev_tools("Page.addScriptToEvaluateOnNewDocument", source=COUNTER)

    def call(self, path: str, **body):
        return json.loads(self._api.text(self._session + path, body))["value"]

    def dev_tools(self, command: str, **parameters):
        return self.call("/goog/cdp/execute", cmd=command, params=parameters)

    def run(self, script: str):
        return self.call("/execute/sync", script=script, args=[])

    def take_received(self) -> dict[str, int]:
        """Returns the bytes of each route since the last call."""
        return self.run("const taken = received; received = {}; return taken")

    def hide(self) -> None:
        """Minimizes the window, which hides its page."""
        self.call("/window/minimize")
        host.until("hiding the page", lambda: self.run("return document.hidden"), patience=30)

    def screenshot(self, file: Path) -> None:
        file.write_bytes(base64.b64decode(self.dev_tools("Page.captureScreenshot")["data"]))
