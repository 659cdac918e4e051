import sys
import time

from quorate_client import Quorate

quorate = Quorate(name=sys.argv[1])

with quorate.lock("/locks/ledger", timeout=120) as grant:
    for invoice in range(1, int(sys.argv[2]) + 1):
        grant.remaining()  # raises GrantLostError when the safe time is over
        print(f"writing invoice {invoice} with token {grant.fencing_token}", flush=True)
        time.sleep(0.2)
