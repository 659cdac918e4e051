import sys
import time

from quorate import Quorate

owner, invoices = sys.argv[1], int(sys.argv[2])
quorate = Quorate()

with quorate.hold("locks", "/locks/ledger", owner) as grant:
    for invoice in range(1, invoices + 1):
        grant.remaining()  # raises an exception when the safe time is over
        print(f"writing invoice {invoice} with token {grant.fencing_token}", flush=True)
        # This sends the guard of the grant, so the servers refuse the write of a former holder.
        quorate.put("/invoices/last", f"{invoice} by {owner}", grant)
        time.sleep(0.2)
