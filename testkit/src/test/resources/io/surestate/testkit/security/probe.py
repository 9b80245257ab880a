"""A task of NetworkIsolationTest: listens, and for each file round-N in DIRECTORY sends to every job on every host.

Usage: probe.py DIRECTORY JOB=PORT... Each message that arrives, and each answer, is a line in DIRECTORY/seen-N.
"""
import itertools, os, socket, sys, threading, time

directory = sys.argv[1]
ports = {job: int(port) for job, port in (word.split("=") for word in sys.argv[2:])}
job = os.environ["SURESTATE_JOB"]
me = f"{job}@{os.environ['SURESTATE_NODE']}"
KINDS = {"tcp": socket.SOCK_STREAM, "udp": socket.SOCK_DGRAM}
FAMILIES = {"v4": (socket.AF_INET, "10.78.0."), "v6": (socket.AF_INET6, "fd78::")}
RESERVED = range(61184, 65536, 256)


def note(name, line):
    with open(f"{directory}/{name}", "a") as file:
        file.write(line + "\n")


def see(message, suffix):
    if message:
        number, text = message.decode().split(" ", 1)
        note("seen-" + number, f"{text} {suffix}")


def serve(listener):
    while True:
        try:
            if listener.type == socket.SOCK_DGRAM:
                message, sender = listener.recvfrom(99)
                see(message, me)
                listener.sendto(message + b" " + me.encode(), sender)
            else:
                with listener.accept()[0] as connection:
                    message = connection.recv(99)
                    see(message, me)
                    connection.sendall(message + b" " + me.encode())
        except OSError:
            pass


def await_answer(sender):
    try:
        see(sender.recv(99), "answered")
    except OSError:
        pass


def send(number, kind, family, host, port, source_port):
    sender = socket.socket(FAMILIES[family][0], KINDS[kind])
    sender.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    sender.settimeout(120)
    try:
        sender.bind(("", source_port))
        sender.connect((FAMILIES[family][1] + host, port))
        sender.send(f"{number} {me} {kind} {family}".encode())
    except OSError:
        return
    if not source_port:
        threading.Thread(target=await_answer, args=[sender], daemon=True).start()


for kind in KINDS.values():
    listener = socket.socket(socket.AF_INET6, kind)
    listener.bind(("::", ports[job]))
    if kind == socket.SOCK_STREAM:
        listener.listen(512)
    threading.Thread(target=serve, args=[listener], daemon=True).start()
note("ready", me)
for number in itertools.count(1):
    while not os.path.exists(f"{directory}/round-{number}"):
        time.sleep(0.1)
    for target, kind, family, host in itertools.product(ports, KINDS, FAMILIES, "12"):
        # A source port from the target's range must not help.
        for source_port in [0, *(RESERVED if target != job else [])]:
            send(number, kind, family, host, ports[target], source_port)
    note(f"sent-{number}", me)
