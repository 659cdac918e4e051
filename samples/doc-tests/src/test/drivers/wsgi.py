"""Starts its configuration in gunicorn's master, and uses it with a lock in the workers."""
from quorate_client import Quorate

quorate = Quorate()
workers = quorate.config("/config/billing/workers", int, default=0).start()


def application(environment, start_response):
    with quorate.lock("/billing/locks/wsgi"):
        start_response("200 OK", [])
        return [str(workers.value).encode()]
