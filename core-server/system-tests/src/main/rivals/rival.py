"""Competes with the Java clients of a torture run. See Rival.java for the environment.

rival.py http      takes locks and leaderships with the library in recipes/python
rival.py command   works for a moment as the command of quorate lock or quorate elect
"""
import json
import os
import random
import socket
import struct
import sys
import threading
import time

if sys.argv[1] == "http":  # a command must start quickly
    import http.client

    from quorate_client import GrantLostError, Quorate, UnavailableError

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


def guard(path, grant, late):
    znode = "/guarded/" + path[1:].replace("/", "-")
    server = http.client.HTTPConnection(random.choice(os.environ["QUORATE_CONNECT"].split(",")), timeout=TTL / 4)
    try:
        server.request("POST", "/v1/znodes/set", json.dumps({"path": znode, "value": WHO, "guard": grant.guard}))
        written = json.load(server.getresponse())
        server.request("GET", "/v1/znodes?path=" + znode)
        stat = json.load(server.getresponse()).get("stat")
    except (OSError, http.client.HTTPException):
        return
    finally:
        server.close()
    if written.get("code") == "grant-lost":
        note("GUARD_REFUSED", path, grant.fencing_token, 0, late)
    elif "code" in written:
        assert written["code"] in ("unavailable", "outcome-unknown"), written
    elif stat and stat["version"] == written["version"]:  # otherwise the zxid of the write is unknown
        note("GUARDED", path, grant.fencing_token, stat["mzxid"], late)


def hold(grant):
    path, token = grant.path, grant.fencing_token

    def write(late=""):
        store(path, token, late)
        if late or random.randrange(4) == 0:
            guard(path, grant, late)

    try:
        try:
            work(path, token, grant.remaining, write)
            note("RELEASING", path, token)
        except GrantLostError:
            note("LOST", path, token)
            write("late")
    except Exception:  # an election would only log it
        crash(*sys.exc_info())


def compete(quorate):
    while True:
        try:
            with quorate.lock(random.choice(os.environ["TORTURE_LOCKS"].split(","))) as grant:
                hold(grant)
        except (GrantLostError, UnavailableError):
            pass
        time.sleep(random.uniform(0, 0.2))


def campaign(quorate):
    while True:
        try:
            return quorate.election(ELECTION, hold).start()
        except UnavailableError:
            pass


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
    quorate = Quorate(name=WHO, ttl=TTL)
    for job in compete, campaign:
        threading.Thread(target=job, args=(quorate,), daemon=True).start()
    sys.stdin.read()  # ends with the run
    os._exit(0)


main()
