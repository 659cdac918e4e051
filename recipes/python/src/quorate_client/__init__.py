"""Distributed locks, leader election, configuration, service discovery and work queues. Begin with `Quorate`."""

from ._client import Quorate as Quorate
from ._codec import Codec as Codec
from ._config import Config as Config
from ._consumer import Consumer as Consumer
from ._discovery import Discovery as Discovery, Instance as Instance, Pick as Pick
from ._election import Election as Election, Leader as Leader
from ._errors import (
    AlreadyCommittedError as AlreadyCommittedError,
    GrantLostError as GrantLostError,
    InvalidValueError as InvalidValueError,
    LockTimeoutError as LockTimeoutError,
    NoInstanceError as NoInstanceError,
    OutcomeUnknownError as OutcomeUnknownError,
    QueueFullError as QueueFullError,
    QuorateError as QuorateError,
    RefusedError as RefusedError,
    UnavailableError as UnavailableError,
)
from ._fence import Fence as Fence, FencedTransaction as FencedTransaction, Passage as Passage
from ._item import Item as Item
from ._lock import Grant as Grant, Lock as Lock
from ._queue import PutOptions as PutOptions, QueueOptions as QueueOptions, WorkQueue as WorkQueue
from ._registration import Registration as Registration
