"""Checks that find a bad argument in the call that passes it. The servers check the remaining rules."""

import re
from collections.abc import Mapping

_WEEK = 7 * 24 * 3600


def text(name: str, value: object, pattern: str = r"(?s).+", expected: str = "a text that is not empty") -> str:
    if not isinstance(value, str):
        raise TypeError(f"Expected a str as {name}, found {value!r}.")
    if not re.fullmatch(pattern, value):
        raise ValueError(f"Expected {expected} as {name}, found {value!r}.")
    return value


def path(name: str, value: object) -> str:
    return text(name, value, r"(/(?!\.\.?(/|$))[^/\x00-\x1f]+)+", "an absolute path such as /billing/locks")


def segment(name: str, value: object) -> str:
    return text(name, value, r"[^/\x00-\x1f]{1,255}", "1 to 255 characters without a slash")


def texts(name: str, value: Mapping[str, str] | None) -> dict[str, str]:
    if value is not None and not isinstance(value, Mapping):
        raise TypeError(f"Expected a mapping as {name}, found {value!r}.")
    return {text(f"a key of {name}", key): text(key, each, "(?s).*") for key, each in (value or {}).items()}


def seconds(name: str, value: object, least: float = 0, most: float = _WEEK) -> float:
    if isinstance(value, bool) or not isinstance(value, int | float):
        raise TypeError(f"Expected a number as {name}, found {value!r}.")
    if not least <= value <= most:
        raise ValueError(f"Expected {name} from {least} to {most}, found {value}.")
    return value


def integer(name: str, value: object, least: int, most: int) -> int:
    if not isinstance(value, int):
        raise TypeError(f"Expected an int as {name}, found {value!r}.")
    return int(seconds(name, value, least, most))


def function(name: str, value: object, *, optional: bool = False) -> None:
    if not callable(value) and not (optional and value is None):
        raise TypeError(f"Expected a function as {name}, found {value!r}.")
