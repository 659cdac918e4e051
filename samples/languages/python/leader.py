from quorate import Quorate

for election in Quorate().follow("/v1/elections", path="/leaders/export"):
    print("the leader is", election["leader"]["owner"] if "leader" in election else "nobody", flush=True)
