import os

from kazoo.client import KazooClient

client = KazooClient(os.environ["QUORATE_CONNECT"])
client.start()

lock = client.Lock("/locks/ledger", "kazoo")
with lock:
    stat = client.exists(f"{lock.path}/{lock.node}")
    if stat is None:
        raise SystemExit("The lock is lost, because the session has ended.")
    print(f"writing with token {stat.czxid}", flush=True)
client.stop()
