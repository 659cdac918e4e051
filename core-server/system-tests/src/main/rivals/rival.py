"""Competes with the Java clients of a torture run. See Rival.java for the environment.

rival.py http      takes locks and leaderships with the client in samples/languages/python
rival.py command   works for a moment as the command of quorate lock or quorate elect
"""
import os
import random
import socket
import struct
import sys
import threading
import time

from quorate import Problem, Quorate

WHO = os.environ["TORTURE_WHO"]
TTL = int(os.environ["TORTURE_TTL_MILLIS"]) / 1000
ELECTION = os.environ["TORTURE_ELECTION"]
HISTORY = os.open(os.environ["TORTURE_HISTORY"], os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
SHARE = "1/1"


def note(kind, path, token, value=0, text=SHARE, nanos=None):
    """Appends an Entry. Python and Java read the same monotonic clock."""
    fields = (nanos or time.monotonic_ns(), WHO, kind, path, token, value, text)
    os.write(HISTORY, ("\t".join(map(str, fields)) + "\n").encode())


def store(path, token, late=""):
    sent = time.monotonic_ns()
    with socket.create_connection(("127.0.0.1", int(os.environ["TORTURE_STORE"]))) as connection:
        connection.sendall(struct.pack(f">?H{len(path)}sq", True, len(path), path.encode(), int(token)))
        accepted = connection.recv(1) == b"\1"
    note("STORED" if accepted else "STORE_REFUSED", path, token, sent, late)


def work_time(path):
    """Some grants outlast several renewals. A holder that takes the bait waits for its fault."""
    try:
        os.remove(os.environ["TORTURE_BAIT"])
        return 3 * TTL
    except FileNotFoundError:
        return random.uniform(0, TTL if path == ELECTION or random.randrange(30) == 0 else 0.02)


def work(path, token, remaining, write):
    """Records each safe time in which the holder would do a step of its work."""
    end = None
    while end is None or time.monotonic() < end:
        now = time.monotonic_ns()
        safe_until = now + int(remaining() * 1e9)
        if end is None:
            # These locks are fair, so the token must exceed that of every grant before this moment.
            note("GRANTED", path, token, now, nanos=now)
            end = time.monotonic() + work_time(path)
        note("SAFE_UNTIL", path, token, safe_until)
        write()
        time.sleep(random.uniform(0, 0.05))


def guard(quorate, path, grant, late=""):
    znode = "/guarded/" + path[1:].replace("/", "-")
    try:
        body = {"path": znode, "value": WHO, "guard": grant.guard}
        written = quorate.call("/v1/znodes/set", body, timeout=TTL / 2)
        stat = quorate.call("/v1/znodes?path=" + znode, timeout=TTL / 2)["stat"]
        if stat["version"] == written["version"]:  # otherwise the zxid of the write is unknown
            note("GUARDED", path, grant.fencing_token, stat["mzxid"], late)
    except Problem as problem:
        if problem.code == "grant-lost":
            note("GUARD_REFUSED", path, grant.fencing_token, 0, late)
        elif not problem.temporary and problem.code != "outcome-unknown":
            raise


def hold(quorate, kind, path):
    with quorate.hold(kind, path, WHO) as grant:
        token = grant.fencing_token

        def write(late=""):
            store(path, token, late)
            if late or random.randrange(4) == 0:
                guard(quorate, path, grant, late)

        try:
            work(path, token, grant.remaining, write)
            note("RELEASING", path, token)
        except Problem as problem:
            if problem.code != "grant-lost":
                raise
            note("LOST", path, token)
            write("late")


def compete(quorate, kind, paths):
    while True:
        try:
            hold(quorate, kind, random.choice(paths))
        except Problem as problem:
            if not problem.temporary:
                raise
        time.sleep(random.uniform(0, 0.2))


def crash(kind, error, trace, *_):
    note("UNEXPECTED", "rival.py", 0, 0, repr(error))
    sys.__excepthook__(kind, error, trace)
    os._exit(1)


def main():
    sys.excepthook = crash
    threading.excepthook = lambda details: crash(*details)
    if sys.argv[1] == "command":
        path = os.environ.get("QUORATE_LOCK") or os.environ["QUORATE_ELECTION"]
        token = os.environ["QUORATE_FENCING_TOKEN"]
        # The command knows no safe time. The promise is that it never runs beside another holder.
        work(path, token, lambda: 0, lambda: store(path, token))
        note("RELEASING", path, token)
        return
    quorate = Quorate(int(TTL * 1000))
    for job in ("locks", os.environ["TORTURE_LOCKS"].split(",")), ("elections", [ELECTION]):
        threading.Thread(target=compete, args=(quorate, *job), daemon=True).start()
    sys.stdin.read()  # ends with the run


main()
