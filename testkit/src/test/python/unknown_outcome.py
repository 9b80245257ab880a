"""The Python package against a scripted server: a change that may have taken effect is repeated under its id."""

import json
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer

import surestate

UNKNOWN = (503, {"code": "UNAVAILABLE", "retryable": True, "outcomeUnknown": True})
FROM_A_PROXY = (504, None)
DOUBTS = (UNKNOWN, FROM_A_PROXY)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.keys.append(self.headers["Idempotency-Key"])
        script = self.server.script
        status, document = script.pop(0) if len(script) > 1 else script[0]
        body = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/problem+json" if document else "text/html")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments):
        pass


class UnknownOutcomeTest(unittest.TestCase):
    def submit(self, *script):
        self.server = HTTPServer(("127.0.0.1", 0), Handler)
        self.server.script, self.server.keys = list(script), []
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            client = surestate.Client(f"http://127.0.0.1:{self.server.server_port}", timeout=60)
            return client.submit({"name": "a", "command": "true"})
        finally:
            self.server.shutdown()
            self.server.server_close()

    def test_it_is_repeated_under_one_id(self):
        for doubt in DOUBTS:
            with self.subTest(doubt):
                self.assertEqual(self.submit(doubt, (201, {"name": "a"}))["name"], "a")
                self.assertEqual(self.server.keys, self.server.keys[:1] * 2)

    def test_only_a_verdict_on_the_request_ends_the_doubt(self):
        for doubt in DOUBTS:
            for status, code, remains in ((401, "UNAUTHENTICATED", True), (409, "ALREADY_EXISTS", False)):
                with self.subTest((doubt, code)):
                    with self.assertRaises(surestate.SurestateError) as raised:
                        self.submit(doubt, (status, {"code": code}))
                    problem = raised.exception.problem
                    self.assertEqual(problem["code"], code)
                    self.assertEqual(problem.get("outcomeUnknown", False), remains)
                    self.assertEqual(problem.get("requestId"), self.server.keys[0] if remains else None)


unittest.main()
