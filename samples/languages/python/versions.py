from quorate import Quorate

for config in Quorate().follow("/v1/config", path="/config/limit"):
    print("the limit is", config.get("value", "not set"), flush=True)
