"""Lets the roles call each other with JSON over HTTP. Nothing here authenticates a caller."""

import json
import os
import time
from collections.abc import Callable
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any


def call(group: str, request: Any) -> Any:
    """Calls the first task of a group, and waits for it while it starts or restarts."""
    while True:
        for peer in json.loads(Path(os.environ["SURESTATE_PEERS"]).read_text())[group][:1]:
            connection = HTTPConnection(peer["address"], peer["ports"]["http"], timeout=30)
            try:
                connection.request("POST", "/", json.dumps(request))
                return json.load(connection.getresponse())
            except (OSError, HTTPException):
                pass
            finally:
                connection.close()
        time.sleep(0.2)


def server(answer: Callable[[Any], Any]) -> HTTPServer:
    """Returns a server on this task's port that answers one request at a time."""

    class Handler(BaseHTTPRequestHandler):
        timeout = 10

        def do_POST(self) -> None:
            body = json.dumps(answer(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))).encode()
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    return HTTPServer(("", int(os.environ["SURESTATE_PORT_HTTP"])), Handler)
