import os

from quorate import Quorate


def validate(values):
    if not values.get("/config/limit", "0").isdigit():
        raise ValueError("the limit is not a number")


def apply(values):
    print("the limit is", values.get("/config/limit", "not set"), flush=True)


def health():
    return not os.path.exists("overloaded")


Quorate().configure(["/config/limit"], apply, validate, health, application="shop", labels={"language": "python"})
