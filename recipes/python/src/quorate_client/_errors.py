import logging

log = logging.getLogger("quorate_client")


class QuorateError(Exception):
    """The base of this library's errors. A bad argument raises `TypeError` or `ValueError` instead."""


class UnavailableError(QuorateError):
    """No server has answered in time."""


class RefusedError(QuorateError):
    """A server has refused a request. `code` is an error code of the HTTP API, such as "forbidden"."""

    def __init__(self, code: str, detail: str) -> None:
        super().__init__(code, detail)
        self.code = code
        self.detail = detail

    def __str__(self) -> str:
        return f"{self.code}: {self.detail}"


class LockTimeoutError(QuorateError, TimeoutError):
    """Another owner still held the lock after the timeout."""


class GrantLostError(QuorateError):
    """A lock, a leadership or the hold on an item has ended before its work. Another process may have it now."""


class OutcomeUnknownError(QuorateError):
    """A write may have taken effect, so check before a retry.

    Either a lock was lost after a `Fence` had accepted it, or a put without an id has got no answer.
    """


class QueueFullError(QuorateError):
    """A put would exceed the capacity of a queue. Nothing was put."""


class AlreadyCommittedError(QuorateError):
    """An earlier delivery of an item has committed its transaction. Let this end the handler, which acknowledges it."""


class InvalidValueError(QuorateError):
    """A configuration value is missing, cannot be decrypted, or was rejected by the application."""


class UnreadableError(Exception):
    """The library itself rejects a value, so the message contains no secret."""


class NoInstanceError(QuorateError):
    """A service has no instance that takes calls."""


def has_code(error: BaseException, *codes: str) -> bool:
    return isinstance(error, RefusedError) and error.code in codes


def describe(error: BaseException) -> str:
    return str(error) if isinstance(error, QuorateError) else repr(error)
