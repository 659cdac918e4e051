"""Does the four jobs for the soak run. Service.java has the commands."""
import gc
import os
import sys
import threading
import time
import tracemalloc
import uuid

from quorate_client import Quorate, QuorateError

servers, tls, name = sys.argv[1:]
grants = terms = 0
stopping = threading.Event()


def lead(term):
    global terms
    terms += 1
    term.wait(1)


def work():
    global grants
    while not stopping.is_set():
        for key in str(uuid.uuid4()), str(int(time.time())):
            try:
                with quorate.lock("/billing/locks", key=key, timeout=1), billing.pick() as pick:
                    grants += 1
                    pick.answered(200 if grants % 10 else 503)
            except QuorateError as error:
                say(repr(error))
            stopping.wait(0.25)


def say(line):
    os.write(1, f"{line}\n".encode())  # One write cannot mix with that of another thread.


tracemalloc.start()
with (
    Quorate(servers, tls=tls, name=name) as quorate,
    # A release needs a process that uses its value.
    quorate.config("/config/billing/limit", int, on_change=lambda value: None) as limit,
    quorate.register("billing", name, 80),
    quorate.discover("billing") as billing,
    quorate.election("/billing/leader", lead),
):
    worker = threading.Thread(target=work)
    worker.start()
    for command in map(str.strip, sys.stdin):
        if command == "progress":
            say(f"ANSWER {grants} {terms} {limit.value} {len(billing.instances)}")
        elif command == "heap":
            gc.collect()
            say(f"ANSWER {tracemalloc.get_traced_memory()[0]}")
        else:
            break
    stopping.set()
    worker.join()
