import asyncio
import base64
import concurrent.futures
import contextlib
import os
from collections.abc import Callable
from concurrent.futures import Future, InvalidStateError
from datetime import UTC, datetime
from typing import Generic, TypeVar

from ._errors import AlreadyCommittedError, GrantLostError, QuorateError, log
from ._http import Answer, Json
from ._loop import promise, refuse_event_loop
from ._runtime import Runtime
from ._safe_time import SafeTime

T = TypeVar("T")

_QUESTION_TIMEOUT = 5  # A transaction waits for these answers.


class Source:
    """A consumer at one server, as its items see it."""

    def __init__(self, runtime: Runtime, path: str, opened: Answer) -> None:
        self.path = path
        self.full_path = runtime.namespace + path
        self.ensemble: str = opened.body["ensemble"]
        self.ttl: float = opened.body["ttlMillis"] / 1000
        self.safe_until = opened.safe_until
        self._http = runtime.http
        self._opened = opened
        self._loop = asyncio.get_running_loop()

    async def call(self, action: str, fields: Json, timeout: float, wait: float = 0) -> Answer:
        fields = {"consumer": self._opened.body["consumer"], **fields}
        route = f"POST queues/consumers/{action}"
        return await self._http.call(route, fields, timeout, wait=wait, only=self._opened.server)

    async def confirm(self, delivery: int, may_suspend: bool) -> bool:
        """Asks the servers whether a delivery still holds its item. This relies on no clock."""
        try:
            question = asyncio.run_coroutine_threadsafe(
                self.call("confirm", {"delivery": delivery}, _QUESTION_TIMEOUT), self._loop
            )
            return bool((await _answer(question, may_suspend))["held"])
        except QuorateError:
            return False

    async def finished(self, identities: list[str], may_suspend: bool) -> list[str]:
        """Returns the items that can never be delivered again."""
        fields = {"path": self.full_path, "identities": identities}
        question = asyncio.run_coroutine_threadsafe(
            self._http.call("POST queues/finished", fields, _QUESTION_TIMEOUT), self._loop
        )
        found = await _answer(question, may_suspend)
        return found["finished"] if found["ensemble"] == self.ensemble else []


async def _answer(question: Future[Answer], may_suspend: bool) -> Json:
    return (await asyncio.wrap_future(question) if may_suspend else question.result()).body


class Item(Generic[T]):
    """One delivery of an item. Pass it to a `Fence`, and its SQL takes effect exactly once. Thread-safe."""

    value: T

    id: str
    """The result of the put. It is the same in all deliveries, so it can be the idempotency key of a call."""

    key: str | None
    priority: int

    attempt: int
    """Begins with 1."""

    put_time: datetime
    """By the servers' clock."""

    path: str
    """The path of the queue, without the namespace."""

    fencing_token: int
    """Is higher than the token of every earlier delivery."""

    guard: dict[str, str]
    """Fences a write that you send to Quorate's HTTP API."""

    def __init__(self, source: Source, offer: Json, sent: SafeTime) -> None:
        self.id, self.key, self.path = offer["id"], offer.get("key"), source.path
        self.priority, self.attempt = offer["priority"], offer["attempt"]
        self.put_time = datetime.fromtimestamp(offer["putMillis"] / 1000, UTC)
        self.fencing_token = int(offer["fencingToken"])
        self.guard = {name: offer[name] for name in ("znode", "fencingToken")}
        self._source = source
        self._delivery: int = offer["delivery"]
        self._identity: str = offer["identity"]
        self._payload = offer["value"].encode() if "value" in offer else base64.b64decode(offer["valueBase64"])
        self._hold_until = sent.plus(offer["holdMillis"] / 1000) if "holdMillis" in offer else None
        self._pid = os.getpid()
        self._loss: Future[str] = promise()
        self._stop: Future[None] = promise()
        # A fence sets these two.
        self._already_committed: AlreadyCommittedError | None = None
        self._after_ack: list[Callable[[], object]] = []

    def remaining(self) -> float:
        """Returns the seconds in which nobody else can get the item. Raises `GrantLostError` if there are none."""
        if self._pid != os.getpid():
            raise GrantLostError(f"{self} belongs to the parent process.")
        seconds = self._source.safe_until.left()
        if seconds <= 0:
            self._lose("The safe time is over.")
        elif self._hold_until and (seconds := min(seconds, self._hold_until.left())) <= 0:
            self._lose(f"Attempt {self.attempt} took longer than max_hold.")
        if self._loss.done():
            raise GrantLostError(f"{self} is lost. {self._loss.result()}")
        return seconds

    def wait(self, timeout: float | None = None) -> bool:
        """Blocks for up to `timeout` seconds. Returns True as soon as the item is lost."""
        refuse_event_loop("await asyncio.sleep()")
        return bool(self._problem() or concurrent.futures.wait([self._stop], timeout).done or self._problem())

    def __repr__(self) -> str:
        return f"Item {self.id!r} of {self.path} (attempt {self.attempt})"

    def _problem(self) -> GrantLostError | None:
        try:
            self.remaining()
        except GrantLostError as error:
            return error
        return None

    def _lose(self, reason: str, *, is_expected: bool = False) -> None:
        with contextlib.suppress(InvalidStateError):
            self._loss.set_result(reason)
            self._stop.set_result(None)
            if not is_expected:
                log.warning("%s is lost. %s", self, reason)
