from quorate import Problem, Quorate

quorate = Quorate()

while True:
    config = quorate.get("/v1/config", path="/config/limit")
    limit = int(config.get("value", "0")) + 10
    try:
        write = {"path": "/config/limit", "value": str(limit), "ifRevision": config["revision"]}
        quorate.call("/v1/config/set", write)
        break
    except Problem as problem:
        if problem.code != "revision-mismatch":  # another client has written since the read
            raise
print("raised the limit to", limit)
