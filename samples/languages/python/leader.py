import signal

from quorate_client import Quorate

with Quorate().leader("/leaders/export", on_change=lambda name: print("the leader is", name or "nobody", flush=True)):
    signal.pause()
