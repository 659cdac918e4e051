import signal
import sys
import time

from quorate_client import Item, Quorate


def send(item: Item[dict[str, str]]) -> None:  # an exception leads to a retry
    print(f"sending to {item.value['to']}, attempt {item.attempt}", flush=True)
    time.sleep(float(sys.argv[1]))


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
with Quorate().queue("/queues/mail").consumer(send, concurrency=8):  # its end waits for running calls
    signal.pause()
