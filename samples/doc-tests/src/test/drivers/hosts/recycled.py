"""A service whose workers read their value only for requests, and live for about three seconds."""
import os
import time

from quorate_client import Quorate

limit = Quorate(application="billing").config(os.environ["FOLDER"] + "/limit", int).start()


def application(request, start_response):
    time.sleep(0.07)  # the work of a request
    start_response("200 OK", [])
    return [str(limit.value).encode()]
