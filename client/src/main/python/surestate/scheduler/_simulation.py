"""Runs a scheduler's function for ssctl simulate; see simulation.proto."""

from __future__ import annotations

import socket
import struct

from ._cache import Cache
from ._offer import Kind, Offer
from ._proto import Message, message_class
from ._readings import Readings
from ._round import Function, run_round
from .messages import message


def simulate(path: str, name: str, function: Function, telemetry: bool) -> None:
    """Returns when the run is over. An exception of the function ends it."""
    with socket.socket(socket.AF_UNIX) as simulator:
        simulator.connect(path)
        received = simulator.makefile("rb")

        def exchange(**fields: object) -> Message | None:
            sent = message_class("SchedulerMessage")(**fields).SerializeToString()
            simulator.sendall(struct.pack(">I", len(sent)) + sent)
            length = received.read(4)
            if len(length) < 4:
                return None
            return message_class("SimulatorMessage").FromString(received.read(struct.unpack(">I", length)[0]))

        def placer(request: Message) -> Message:
            answer = exchange(place_gang=request)
            if answer is None:
                raise EOFError("the simulator has ended")
            return answer.place_gang

        cache = Cache(name, readings=Readings(telemetry))
        current = exchange(name=name, telemetry=telemetry)
        while current is not None:
            cache.apply(current.round.events, current.round.revision)
            offer = Offer(list(cache.waiting.values()), Kind.WITHOUT_QUEUE)
            millis = current.round.time_millis
            cache.readings.add(current.readings, millis)
            due = cache.readings.advance(millis) or offer.jobs or cache.clock.is_due(millis)
            gangs = run_round(cache, function, offer, millis, placer) if due else []
            plan = message("Plan", scheduler=name, gangs=[gang for _, gang in gangs])
            current = exchange(plan=plan, wake_millis=cache.clock.wake_millis)
