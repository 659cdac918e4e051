"""Distributed locks, leader election, configuration and service discovery. Begin with `Quorate`."""

from ._client import Quorate
from ._config import Config
from ._discovery import Discovery, Instance, Pick
from ._election import Election, Leader
from ._errors import (
    GrantLostError,
    InvalidValueError,
    LockTimeoutError,
    NoInstanceError,
    OutcomeUnknownError,
    QuorateError,
    RefusedError,
    UnavailableError,
)
from ._fence import Fence
from ._lock import Grant, Lock, TryLock
from ._registration import Registration

__all__ = [
    "Config",
    "Discovery",
    "Election",
    "Fence",
    "Grant",
    "GrantLostError",
    "Instance",
    "InvalidValueError",
    "Leader",
    "Lock",
    "LockTimeoutError",
    "NoInstanceError",
    "OutcomeUnknownError",
    "Pick",
    "Quorate",
    "QuorateError",
    "RefusedError",
    "Registration",
    "TryLock",
    "UnavailableError",
]
