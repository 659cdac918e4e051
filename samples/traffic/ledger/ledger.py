"""The ledger in Python, alone or under gunicorn. EvidenceMain has its rules."""

import os
import signal
import socket
import sys
from wsgiref.simple_server import make_server

from quorate_client import Quorate

application, host = os.environ["APPLICATION"], os.environ["HOST"]
quorate = Quorate(application=application, name=host, labels={"host": host})
counts = {"served": 0, "failed": 0}


def parse_number(text):
    if text == "666":
        print("DIES", flush=True)
        os._exit(3)
    return int(text)


def follow(path, parse, **options):
    return quorate.config(path, parse, requests=lambda: (counts["served"], counts["failed"]), **options).start()


def print_user(value):
    print(f"USES {value} IN {os.getpid()}", flush=True)


own = f"/config/{application}"
database = follow(f"{own}/database", str)
socket.create_connection(database.value.split(":"), timeout=5).close()
limit = follow(f"{own}/limit", parse_number, on_change=print_user, health=lambda: limit.value >= 0)
banner = follow(f"{own}/banner", str, default="none")
export = follow(f"{own}/export", str)
shared = follow("/config/application.properties", str)


def answer(path):
    if path == "/ready":
        return 200 if quorate.is_ready else 503, ""
    counts["served"] += 1
    if path == "/export":
        return 200, export.value
    present = limit.value
    counts["failed"] += present <= 0
    return 200 if present > 0 else 500, f"limit={present} banner={banner.value} {shared.value}"


def app(request, start_response):
    status, body = answer(request["PATH_INFO"])
    start_response(f"{status} Status", [("Content-Length", str(len(body)))])
    return [body.encode()]


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    make_server("127.0.0.1", int(os.environ["PORT"]), app).serve_forever()
