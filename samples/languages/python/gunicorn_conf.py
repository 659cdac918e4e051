import os
from typing import Any

from quorate_client import Quorate

host, port = os.getenv("ADDRESS", "127.0.0.1"), int(os.getenv("PORT", "8000"))
bind = f"{host}:{port}"


def when_ready(master: Any) -> None:
    instance, stop = Quorate().register("billing", host, port).start(), master.stop

    def drain_and_stop(graceful: bool = True) -> None:  # gunicorn has no hook before it closes its port
        instance.stop()
        stop(graceful)

    master.stop = drain_and_stop
