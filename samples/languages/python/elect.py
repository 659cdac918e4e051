import sys
import time

from quorate import Problem, Quorate

owner = sys.argv[1]
quorate = Quorate()

while True:
    try:
        with quorate.hold("elections", "/leaders/export", owner) as term:
            while not term.recalled:  # "quorate leader depose" recalls the leader
                term.remaining()  # raises an exception when the safe time is over
                print(f"exporting with token {term.fencing_token}", flush=True)
                quorate.put("/billing/exporter", owner, term)
                time.sleep(0.2)
    except Problem as problem:
        if not problem.temporary:
            raise
        print(problem, file=sys.stderr)
