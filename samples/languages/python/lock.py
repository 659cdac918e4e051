import sys
import time

from quorate import Quorate

owner, invoices = sys.argv[1], int(sys.argv[2])
quorate = Quorate()

with quorate.hold("locks", "/locks/ledger", owner) as grant:
    for invoice in range(1, invoices + 1):
        seconds = grant.remaining()  # raises an exception when the safe time is over
        print(f"writing invoice {invoice} with token {grant.fencing_token}", flush=True)
        # The guard contains the fencing token. The servers refuse the write of a former holder.
        write = {"path": "/invoices/last", "value": f"{invoice} by {owner}", "guard": grant.guard}
        quorate.call("/v1/config/set", write, timeout=seconds)
        time.sleep(0.2)
