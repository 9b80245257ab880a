"""Stands in for a model server: it streams what an engine process generates, and finishes its answers after SIGTERM.

The engine has no signal handler. An answer ends once the file `finish` exists.
"""

import http.server
import multiprocessing
import os
import pathlib
import signal
import threading
import time


def generate(tokens):
    while True:
        time.sleep(0.05)
        tokens.put("end" if pathlib.Path("finish").exists() else "token")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{os.getpid()}\n".encode())
        token = "token" if self.path == "/generate" else "end"
        while token != "end":
            token = TOKENS.get(timeout=60)
            self.wfile.write(f"{token if ENGINE.is_alive() else 'engine died'}\n".encode())


def drain(*_):
    pathlib.Path(f"draining-{os.getpid()}").touch()
    threading.Thread(target=SERVER.shutdown).start()


TOKENS = multiprocessing.get_context("fork").Queue(1)
ENGINE = multiprocessing.get_context("fork").Process(target=generate, args=(TOKENS,), daemon=True)
ENGINE.start()
SERVER = http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["SURESTATE_PORT_HTTP"])), Handler)
SERVER.daemon_threads = False
signal.signal(signal.SIGTERM, drain)
SERVER.serve_forever()
SERVER.server_close()
