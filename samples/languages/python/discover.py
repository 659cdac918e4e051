import signal
from collections.abc import Sequence

from quorate_client import Instance, Quorate


def show(instances: Sequence[Instance]) -> None:
    print("pay is at", " ".join(each.uri for each in instances) or "no address", flush=True)


with Quorate().discover("pay", on_change=show):
    signal.pause()
