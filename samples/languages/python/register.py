import signal
import sys

from quorate_client import Quorate

host, port = sys.argv[1], int(sys.argv[2])
signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # leaves the block, as Ctrl-C does

with Quorate().register("pay", host, port):
    print("registered", flush=True)
    signal.pause()  # your server runs here
