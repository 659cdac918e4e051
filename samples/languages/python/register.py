import signal
import sys
import time

from quorate import Problem, Quorate

host, port = sys.argv[1], int(sys.argv[2])
quorate = Quorate()
stopping = False


def stop(*_):
    global stopping
    stopping = True


def stay_registered(lease):
    instance = {"service": "pay", "id": f"{host}:{port}", "lease": lease["lease"]}
    interval = lease["ttlMillis"] / 5000
    quorate.call("/v1/services/register", {**instance, "host": host, "port": port})
    while not stopping:
        if not quorate.call("/v1/leases/renew", {"lease": lease["lease"]}, patience=4 * interval)["znodes"]:
            return  # somebody has deleted the instance
        time.sleep(interval)
    quorate.call("/v1/services/drain", instance, patience=interval)
    time.sleep(interval)  # callers finish their requests


signal.signal(signal.SIGTERM, stop)
signal.signal(signal.SIGINT, stop)
while not stopping:
    try:
        with quorate.lease("pay") as lease:
            stay_registered(lease)
    except Problem as problem:
        # After a crash, the old instance exists until its lease ends.
        if not problem.temporary and problem.code != "already-exists":
            raise
        print(problem, file=sys.stderr)
        time.sleep(1)
