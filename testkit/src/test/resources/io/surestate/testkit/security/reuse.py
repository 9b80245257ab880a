"""Sends a UDP packet from one source port to port 5009 of each host, and ignores a refusal.

Usage: reuse.py SOURCE_PORT. NetworkIsolationTest counts and drops these packets on arrival, so their flows stay unanswered.
"""
import contextlib, socket, sys

for host in "10.78.0.1", "10.78.0.2":
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender, contextlib.suppress(PermissionError):
        sender.bind(("", int(sys.argv[1])))
        sender.sendto(b"?", (host, 5009))
