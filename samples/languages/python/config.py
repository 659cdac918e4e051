import os
import signal

from quorate_client import Quorate


def parse(text: str) -> int | None:
    if not text.isdigit():
        raise ValueError("the limit is not a number")
    return int(text)


with Quorate(application="shop", labels={"language": "python"}).config(
    "/config/limit",
    parse,
    default=None,
    on_change=lambda value: print("the limit is", "not set" if value is None else value, flush=True),
    health=lambda: not os.path.exists("overloaded"),
) as limit:
    signal.pause()  # your server runs here, and reads limit.value
