"""Distributed locks, leader election, configuration and service discovery. Begin with `Quorate`."""

from ._client import Quorate as Quorate
from ._config import Config as Config
from ._discovery import Discovery as Discovery, Instance as Instance, Pick as Pick
from ._election import Election as Election, Leader as Leader
from ._errors import (
    GrantLostError as GrantLostError,
    InvalidValueError as InvalidValueError,
    LockTimeoutError as LockTimeoutError,
    NoInstanceError as NoInstanceError,
    OutcomeUnknownError as OutcomeUnknownError,
    QuorateError as QuorateError,
    RefusedError as RefusedError,
    UnavailableError as UnavailableError,
)
from ._fence import Fence as Fence, FencedTransaction as FencedTransaction, Passage as Passage
from ._lock import Grant as Grant, Lock as Lock
from ._registration import Registration as Registration
