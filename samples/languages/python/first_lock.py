import os
import time

from quorate import Quorate

with Quorate().hold("locks", "/locks/ledger", f"worker-{os.getpid()}") as grant:
    print("got the lock with token", grant.fencing_token, flush=True)
    for step in range(5):
        grant.remaining()  # raises an exception if the lock may be lost
        time.sleep(1)  # one step of your work
