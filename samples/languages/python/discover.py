from quorate import Quorate

for service in Quorate().follow("/v1/services/instances", service="pay"):
    uris = [instance["uri"] for instance in service["preferred"]]
    print("pay is at", " ".join(uris) or "no address", flush=True)
