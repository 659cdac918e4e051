import asyncio
import contextlib
import math
import os
import threading
from collections.abc import AsyncIterator
from concurrent.futures import Future, InvalidStateError
from contextvars import ContextVar
from dataclasses import dataclass
from time import monotonic
from types import TracebackType
from typing import Any, cast

from ._errors import (
    GrantLostError,
    LockTimeoutError,
    QuorateError,
    RefusedError,
    UnavailableError,
    has_code,
    log,
)
from ._executors import ExecutorCalls, outcomes_of_this_thread
from ._http import Answer
from ._lease import Lease
from ._outcome import Outcome, pass_fence
from ._runtime import Activity, Runtime, promise

_LONGEST_WAIT = 7 * 24 * 3600
_GRACE = 2  # Seconds after a timeout in which the servers can still answer.
_ENDED = ("grant-lost", "lease-ended")
CANCELLATIONS = (asyncio.CancelledError, TimeoutError, BaseExceptionGroup)


class Grant:
    """A lock or a term as leader. Thread-safe."""

    path: str
    """The path of the lock, with its escaped key and without the namespace."""

    fencing_token: int
    """Is higher than the token of every earlier holder. Send it with each write."""

    guard: dict[str, str]
    """Fences a write that you send to Quorate's HTTP API."""

    recalled: bool
    """Whether another client has asked for the release."""

    def __init__(self, runtime: Runtime, answer: Answer) -> None:
        self.path = answer.body["path"].removeprefix(runtime.namespace)
        self.fencing_token = int(answer.body["fencingToken"])
        self.guard = {name: answer.body[name] for name in ("znode", "fencingToken")}
        self._runtime = runtime
        self._pid = os.getpid()
        self._is_released = False
        self._outcome = Outcome()
        self._outer: list[Outcome] = []
        self._calls = ExecutorCalls(runtime, self._outcome)
        # The end of any other thread is unknown, but it may rely on the answer of remaining().
        self._has_thread = self._was_cancelled = False
        self._loss: Future[str] = promise()
        self._stop: Future[None] = promise()
        self._stopping = threading.Event()
        self._extend(answer)

    def remaining(self) -> float:
        """Returns the seconds in which nobody else can get the grant. Raises `GrantLostError` if there are none."""
        try:
            asyncio.get_running_loop()
        except RuntimeError:
            if not self._calls.include_this_thread():
                self._has_thread = True
        return self._remaining()

    def _remaining(self) -> float:
        seconds = self._safe_until - monotonic()
        if self._pid != os.getpid():
            raise GrantLostError(f"{self} belongs to the parent process.")
        if seconds <= 0:
            self._lose("The safe time is over.")
        if self._loss.done():
            raise GrantLostError(f"{self} is lost. {self._loss.result()}")
        if self._is_released:
            raise GrantLostError(f"{self} was released.")
        return seconds

    def wait(self, timeout: float | None = None) -> bool:
        """Blocks for up to `timeout` seconds. Returns True as soon as the grant has ended or should be given up."""
        self._runtime.refuse_event_loop("await asyncio.sleep()")
        return bool(self._problem() or self._stopping.wait(timeout) or self._problem())

    def __repr__(self) -> str:
        return f"{self.path} (token {self.fencing_token})"

    def _problem(self) -> GrantLostError | None:
        try:
            self._remaining()
        except GrantLostError as error:
            return error
        return None

    def _report(self, loss: GrantLostError | None, error: BaseException | None) -> None:
        """Ends a block. `error` has left the block, and `loss` is one that the block has not noticed."""
        self._outcome.report(loss or error)
        if loss:
            raise loss

    def _pass_fence(self) -> None:
        if not pass_fence([self._outcome, *self._outer, *_enclosing_outcomes()]):
            raise GrantLostError(f"{self} was used in a block that has already ended with a lost lock.")

    def _can_pass_on(self) -> bool:
        """While its work may still run, a grant keeps its safe time."""
        return self._is_released and not (self._was_cancelled and self._has_thread)

    def _extend(self, answer: Answer) -> None:
        self._safe_until = answer.safe_until
        self.recalled = answer.body["recalled"]
        if self.recalled:
            self._ask_to_stop()

    def _ask_to_stop(self) -> None:
        self._stopping.set()
        with contextlib.suppress(InvalidStateError):
            self._stop.set_result(None)

    def _lose(self, reason: str) -> None:
        if not self._is_released:
            with contextlib.suppress(InvalidStateError):
                self._loss.set_result(reason)
                log.warning("%s is lost. %s", self, reason)
        self._ask_to_stop()


# The grants whose blocks enclose the running code, by their places. Tasks inherit them.
_enclosing: ContextVar[tuple[tuple[str, Grant], ...]] = ContextVar("quorate_grants", default=())


def _enclosing_outcomes() -> list[Outcome]:
    """`run_in_executor` does not pass the context on, so this also asks for the blocks of the thread."""
    return [*(grant._outcome for _, grant in _enclosing.get() if not grant._is_released), *outcomes_of_this_thread()]


@dataclass(frozen=True)
class Request:
    """The protocol of locks and elections: queue in this process, queue at the servers, renew, release."""

    runtime: Runtime
    kind: str
    path: str
    key: str | None = None
    timeout: float = math.inf

    @property
    def place(self) -> str:
        """Names the lock within this process. The server computes the real path of a key."""
        child = "" if self.key is None else "/" + self.key.replace("%", "%25").replace("/", "%2F")
        return self.runtime.namespace + self.path + child

    def enclose(self, grant: Grant) -> None:
        _enclosing.set((*(each for each in _enclosing.get() if not each[1]._is_released), (self.place, grant)))

    def refuse_nesting(self) -> None:
        for place, grant in _enclosing.get():
            is_inside = not grant._is_released or grant._calls.include_this_thread()
            if place == self.place and self.timeout and is_inside and grant._pid == os.getpid():
                raise RuntimeError(f"This code runs inside {grant}, and would wait for itself. Pass the grant on.")

    @contextlib.asynccontextmanager
    async def hold(self) -> AsyncIterator[Grant]:
        end = monotonic() + self.timeout
        queue = self.runtime.queues.setdefault(self.place, asyncio.Lock())
        try:
            async with asyncio.timeout(self.timeout if self.timeout < math.inf else None):
                await queue.acquire()
        except TimeoutError:
            raise LockTimeoutError(
                f"The lock {self.place} was not granted within {self.timeout} s: this process holds it or waits for it."
            ) from None
        try:
            lease, answer = await self._acquire(end)
            grant = Grant(self.runtime, answer)
            renewals = asyncio.create_task(self._keep(lease, answer, grant))
            try:
                yield grant
            finally:
                renewals.cancel()
                grant._lose("The client was closed.")
                grant._calls.awaits_all |= not grant._is_released
                if calls := grant._calls.close():
                    self.runtime.clean_up(self._outlast(calls, lease, answer, grant))
                elif grant._can_pass_on():
                    revoked = lease.revoke()
                    if not grant._loss.done():
                        await revoked
        finally:
            queue.release()

    def _time_to_answer(self, end: float) -> float:
        return min(self.runtime.timeout, end + _GRACE - monotonic()) if self.timeout else self.runtime.timeout

    async def _acquire(self, end: float) -> tuple[Lease, Answer]:
        while True:
            lease = await Lease.create(self.runtime, self._time_to_answer(end))
            try:
                answer = await self._await_grant(lease, end)
                if answer.safe_until - monotonic() < lease.ttl / 3:
                    answer = await self._renew(lease, answer, self._time_to_answer(end))
                if answer.safe_until <= monotonic():
                    raise UnavailableError(f"The grant of {self.place} has arrived too late. The safe time is over.")
                return lease, answer
            except BaseException as error:
                lease.revoke()  # Even a request without an answer may have got the lock.
                if not has_code(error, "not-granted", *_ENDED):
                    raise
                if end - monotonic() < 0.01:
                    raise LockTimeoutError(cast(RefusedError, error).detail) from None

    async def _await_grant(self, lease: Lease, end: float) -> Answer:
        fields = {
            "path": self.runtime.namespace + self.path,
            "lease": lease.id,
            "owner": self.runtime.name,
            "waitMillis": math.ceil(1000 * max(0, min(end - monotonic(), _LONGEST_WAIT))),
            **({} if self.key is None else {"key": self.key}),
        }
        while True:
            wait = max(0, min(end - monotonic(), lease.ttl / 2))
            timeout = self._time_to_answer(end - wait)
            try:
                return await self.runtime.http.call(f"POST {self.kind}/acquire", fields, timeout, wait=wait)
            except RefusedError as error:
                if error.code != "still-waiting":
                    raise

    async def _renew(self, lease: Lease, granted: Answer, timeout: float) -> Answer:
        fields = {"path": granted.body["path"], "fencingToken": granted.body["fencingToken"], "lease": lease.id}
        return await self.runtime.http.call(f"POST {self.kind}/renew", fields, timeout)

    async def _keep(self, lease: Lease, granted: Answer, grant: Grant) -> None:
        while not grant._problem():
            try:
                await asyncio.sleep(max(0.01, grant.remaining() / 5))
                grant._extend(await self._renew(lease, granted, grant.remaining()))
            except Exception as error:
                if has_code(error, *_ENDED) or grant._safe_until - monotonic() < 0.1:
                    grant._lose(str(error) if isinstance(error, QuorateError) else repr(error))

    async def _outlast(self, calls: list[Future[Any]], lease: Lease, granted: Answer, grant: Grant) -> None:
        """Unlike `_keep`, this renews even after the safe time, because nothing can stop these calls."""
        log.warning("%s stays taken until its calls in an executor have returned.", grant)
        ended = asyncio.gather(*map(asyncio.wrap_future, calls), return_exceptions=True)
        while not (await asyncio.wait([ended], timeout=lease.ttl / 5))[0]:
            try:
                await self._renew(lease, granted, lease.ttl)
            except QuorateError as error:
                if has_code(error, *_ENDED):
                    raise
        if grant._can_pass_on():
            await lease.revoke()


class _Block:
    """One run of a `with` block. A task of the library holds the lock for it."""

    def __init__(self, request: Request, loop: asyncio.AbstractEventLoop | None = None) -> None:
        request.refuse_nesting()
        self.outer = _enclosing_outcomes()
        self._loop = loop
        self._has_ended = False
        self._grant: Grant | None = None
        self._request = request
        self.activity = request.runtime.spawn(self._hold)

    async def _hold(self, activity: Activity[Grant]) -> None:
        async with self._request.hold() as grant:
            try:
                self._grant = grant
                activity.report(grant)
                while not (self._loop and self._loop.is_closed()):
                    await asyncio.sleep(1)
                grant._lose("The event loop of its block is closed.")
            finally:
                grant._is_released |= self._has_ended

    def end(self) -> Future[None]:
        self._has_ended = True
        if self._grant:
            self._grant._is_released = True
        return self.activity.cancel()


class Lock:
    """Holds a lock during a `with` or `async with` block. Threads and tasks can share this object.

    If the lock is lost, an `async with` block is cancelled. Both kinds of blocks then end with `GrantLostError`.
    After a `Fence` has accepted a grant inside the block, they end with `OutcomeUnknownError` instead.
    """

    def __init__(self, request: Request) -> None:
        self._request = request
        self._is_open_in: int | None = None

    def __enter__(self) -> Grant:
        self._request.runtime.refuse_event_loop("async with")
        block = _Block(self._request)
        try:
            return self._enter(block, block.activity.ready.result())
        except BaseException:
            block.end()
            raise

    async def __aenter__(self) -> Grant:
        block = _Block(self._request, asyncio.get_running_loop())
        try:
            grant = self._enter(block, await asyncio.wrap_future(block.activity.ready))
        except BaseException:
            block.end()
            raise
        grant._calls.is_in_block = True
        grant._calls.observe(asyncio.get_running_loop())
        # A timeout tells its own cancellation from that of others.
        self._scope = scope = await asyncio.timeout(None).__aenter__()
        asyncio.wrap_future(grant._loss).add_done_callback(
            lambda _: None if grant._is_released else scope.reschedule(0)
        )
        return grant

    def _enter(self, block: _Block, grant: Grant) -> Grant:
        if self._is_open_in == os.getpid():
            # The late end of that block would release the lock of this one.
            raise RuntimeError("An event loop was closed inside a block of this object. Call lock() again.")
        grant.remaining()
        self._is_open_in = os.getpid()
        grant._outer = block.outer
        self._request.enclose(grant)
        self._holder = block, grant  # The lock itself protects the fields.
        return grant

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, *_: object) -> None:
        block, grant = self._holder
        self._is_open_in = None
        loss = grant._problem()
        block.end().result()
        grant._report(loss if kind is None else None, error)

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        block, grant = self._holder
        self._is_open_in = None
        loss = grant._problem()
        grant._calls.is_in_block = False
        grant._calls.awaits_all = kind is not None
        grant._was_cancelled = kind is not None and (loss is not None or issubclass(kind, CANCELLATIONS))
        try:
            await self._scope.__aexit__(kind, error, trace)
        except TimeoutError:
            kind = None
        await asyncio.wrap_future(block.end())
        grant._report(loss if kind is None else None, error)


class TryLock:
    """Is like `Lock`, but its block gets None if the lock is taken. Each object serves one block."""

    def __init__(self, request: Request) -> None:
        self._unused = [Lock(request)]
        self._held: Lock | None = None

    def _take(self) -> Lock:
        try:
            return self._unused.pop()
        except IndexError:
            raise RuntimeError("Call try_lock again for each block.") from None

    def __enter__(self) -> Grant | None:
        lock = self._take()
        with contextlib.suppress(LockTimeoutError):
            grant, self._held = lock.__enter__(), lock
            return grant
        return None

    async def __aenter__(self) -> Grant | None:
        lock = self._take()
        with contextlib.suppress(LockTimeoutError):
            grant, self._held = await lock.__aenter__(), lock
            return grant
        return None

    def __exit__(self, *details: Any) -> None:
        if self._held:
            self._held.__exit__(*details)

    async def __aexit__(self, *details: Any) -> None:
        if self._held:
            await self._held.__aexit__(*details)
