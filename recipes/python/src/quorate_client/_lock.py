import asyncio
import concurrent.futures
import contextlib
import math
import os
import sys
import threading
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from concurrent.futures import Future, InvalidStateError
from contextvars import ContextVar
from dataclasses import dataclass
from time import monotonic
from typing import Any, ParamSpec, TypeVar

from ._errors import GrantLostError, LockTimeoutError, OutcomeUnknownError, UnavailableError, describe, has_code, log
from ._http import Answer, Json
from ._lease import Lease
from ._local_queue import LocalQueue
from ._loop import Interrupted, LateTask, promise, refuse_event_loop
from ._runtime import Activity, Runtime
from ._safe_time import LOOK_INTERVAL, SafeTime
from ._turn import TOKENS_MAX, Turn

P = ParamSpec("P")
T = TypeVar("T")

_LONGEST_WAIT = 7 * 24 * 3600
_GRACE = 2  # Seconds after a timeout in which the servers can still answer.
_SHORT_GRANT = 0.02  # Seconds in which a grant needs no task for its renewals.
_ENDED = ("grant-lost", "lease-ended")

# The grants whose blocks enclose the running code. Tasks and `Grant.to_thread` inherit them.
_enclosing: ContextVar[tuple["Grant", ...]] = ContextVar("quorate_grants", default=())


def enclosing() -> list["Grant"]:
    """Returns the grants that cannot pass on before the running code ends."""
    return [it for it in _enclosing.get() if it._pid == os.getpid() and (not it._is_released or it._is_in_call())]


class Grant:
    """A lock or a term as leader. Thread-safe."""

    path: str
    """The path of the lock, with its escaped key and without the namespace."""

    fencing_token: int
    """Is higher than the token of every earlier holder. Send it with each write."""

    recalled: bool
    """Whether another client has asked for the release."""

    def __init__(self, request: "Request", turn: Turn) -> None:
        self._namespace = request.runtime.namespace or "/"
        self._lease, self._answer = turn.lease, (answer := turn.answer)
        self.path = answer.body["path"].removeprefix(request.runtime.namespace)
        self.fencing_token = turn.next_token()
        self._request = request
        self._pid = os.getpid()
        self._is_released = self._is_fenced = self._has_reported_loss = False
        self._is_guarded = self._has_passed_on = False
        self._forks = request.runtime.forks
        self._kept_until = 0.0
        self._outer: list[Grant] = []
        self._is_of_block = False
        self._block_loop: asyncio.AbstractEventLoop | None = None
        self._outlasts_client = False
        # The exception that the caller was already handling when it got the lock.
        self._earlier_error: BaseException | None = None
        # The unfinished calls of to_thread, with the ids of their threads.
        self._calls: dict[Future[None], int | None] = {}
        self._loss: Future[str] = promise()
        self._stop: Future[None] = promise()
        self._extend(answer)

    @property
    def guard(self) -> dict[str, str]:
        """Fences a write that you send to Quorate's HTTP API."""
        # The servers check only the znode, so it must be gone before the next grant begins. This method and
        # `_pass_on` each set their flag before they read the other, so one of them sees both.
        self._is_guarded = True
        znode = self._answer.body["znode"] + ("/released" if self._has_passed_on else "")
        return {"znode": znode, "fencingToken": self._answer.body["fencingToken"]}

    def remaining(self) -> float:
        """Returns the seconds in which nobody else can get the grant. Raises `GrantLostError` if there are none."""
        seconds = self._safe_until.left()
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
        refuse_event_loop("await asyncio.sleep()")
        return bool(self._problem() or concurrent.futures.wait([self._stop], timeout).done or self._problem())

    async def to_thread(self, function: Callable[P, T], /, *arguments: P.args, **options: P.kwargs) -> T:
        """Is like `asyncio.to_thread`, but keeps this grant until the function returns, even after its block has ended.

        Raises `GrantLostError` without calling the function if the grant has ended already.
        """
        call: Future[None] = Future()

        def work() -> T:
            if not call.set_running_or_notify_cancel():
                raise asyncio.CancelledError
            try:
                self._calls[call] = threading.get_ident()
                self._enclose()
                self.remaining()
                return function(*arguments, **options)
            finally:
                call.set_result(None)

        # The end of a grant sets its flag before it reads the calls. So it sees this call, or the call sees the flag.
        self._calls[call] = None
        call.add_done_callback(self._calls.pop)
        try:
            return await asyncio.to_thread(work)
        finally:
            call.cancel()  # This ends only a call that has not begun.

    def __repr__(self) -> str:
        return f"{self.path} (token {self.fencing_token})"

    def _is_in_call(self) -> bool:
        return threading.get_ident() in self._calls.copy().values()

    def _is_in_block(self) -> bool:
        return self._is_of_block and not self._is_released and not (self._block_loop and self._block_loop.is_closed())

    def _enclose(self) -> None:
        _enclosing.set((*(each for each in enclosing() if each is not self), self))

    def _problem(self) -> GrantLostError | None:
        try:
            self.remaining()
        except GrantLostError as error:
            return error
        return None

    def _end(self, error: BaseException | None) -> None:
        """A cancellation or a timeout leaves threads running, so the grant then keeps its safe time."""
        if _is_cancellation(error, self._earlier_error):
            self._kept_until = self._safe_until.monotonic
        self._is_released = True

    def _pass_on(self) -> bool:
        """Returns whether the next grant may use the same znode, because nothing can act under this one any more."""
        if not self._is_released or self._calls or self._kept_until or self._stop.done():
            return False
        self._has_passed_on = True
        # A forked child can take the guard without the knowledge of this process.
        return not self._is_guarded and self._forks == self._request.runtime.forks

    # A block that raises GrantLostError commits no fenced transaction, neither before nor later. The next two methods
    # can run on two threads. Each sets its flag before it reads the other, so one of them sees both.

    def _report(self, loss: GrantLostError | None, error: BaseException | None) -> None:
        """Ends a block. `error` has left the block, and `loss` is one that the block has not noticed."""
        if found := loss or _loss_in(error):
            self._has_reported_loss = True
            if self._is_fenced:
                raise OutcomeUnknownError(f"{found} A fenced transaction of this block may have committed.") from found
        if loss:
            raise loss

    async def _confirm(self, may_suspend: bool) -> bool:
        """Asks the servers whether no later grant has begun. Unlike `remaining`, this relies on no clock."""

        async def ask(activity: Activity[Answer]) -> None:
            activity.report(await request._renew(self._lease, self._answer, request.runtime.timeout))

        if self._problem():
            return False
        request = self._request
        answer = request.runtime.spawn(ask).ready
        if may_suspend:
            with contextlib.suppress(Exception):
                await asyncio.wrap_future(answer)
        return not answer.exception() and not self._has_passed_on

    def _pass_fence(self) -> None:
        blocks = [self, *self._outer, *enclosing()]
        if not any(each._has_reported_loss for each in blocks):
            for each in blocks:
                each._is_fenced = True
        if any(each._has_reported_loss for each in blocks) or self._pid != os.getpid():
            raise GrantLostError(f"{self} was used in a block that has lost its lock, or in a forked child.")

    def _extend(self, answer: Answer) -> None:
        self._safe_until: SafeTime = answer.safe_until
        self.recalled = answer.body["recalled"]
        if self.recalled:
            self._ask_to_stop()

    def _ask_to_stop(self) -> None:
        with contextlib.suppress(InvalidStateError):
            self._stop.set_result(None)

    def _lose(self, reason: str) -> None:
        if not self._is_released:
            with contextlib.suppress(InvalidStateError):
                self._loss.set_result(reason)
                log.warning("%s is lost. %s", self, reason)
        self._ask_to_stop()


def _is_cancellation(error: BaseException | None, earlier: BaseException | None) -> bool:
    """Includes timeouts, the group of a `TaskGroup`, and each error that was raised in the place of one of them."""
    if error is None or error is earlier:
        return False
    is_abrupt = isinstance(error, TimeoutError | Interrupted | ExceptionGroup) or not isinstance(error, Exception)
    return (is_abrupt and not isinstance(error, LockTimeoutError)) or _is_cancellation(error.__context__, earlier)


def _loss_in(error: BaseException | None) -> GrantLostError | None:
    """Also looks into the group of a `TaskGroup`."""
    if isinstance(error, ExceptionGroup):
        return next(filter(None, map(_loss_in, error.exceptions)), None)
    return error if isinstance(error, GrantLostError) else None


def _held(lease: Lease, granted: Answer) -> Json:
    return {"path": granted.body["path"], "fencingToken": granted.body["fencingToken"], "lease": lease.id}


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

    @property
    def patience(self) -> float:
        """The seconds after which a request without an answer fails."""
        return self.timeout + _GRACE if self.timeout else self.runtime.timeout

    @contextlib.asynccontextmanager
    async def hold(self) -> AsyncIterator[Grant]:
        end, deadline = monotonic() + self.timeout, monotonic() + self.patience
        queue: LocalQueue[Turn] = self.runtime.queues.setdefault(self.place, LocalQueue())
        turn, passed = await self._enter(queue), None
        try:
            turn = turn or await self._acquire(queue, end, deadline)
            grant = Grant(self, turn)
            renewals = LateTask(_SHORT_GRANT, lambda: self._keep(grant._lease, grant._answer, grant))
            try:
                yield grant
            finally:
                if turn.can_continue() and queue.next_accepts() and grant._pass_on():
                    renewals.cancel()
                    passed = turn
                else:
                    queue.appetite = min(TOKENS_MAX, 2 * turn.grants)
                    await self._end_turn(turn.lease, grant, renewals)
        finally:
            queue.leave(passed)

    async def _enter(self, queue: LocalQueue[Turn]) -> Turn | None:
        """Waits for the earlier requests of this process. Returns the turn of the previous one if it continues."""
        entry = queue.enter(self.kind == "locks")
        try:
            async with asyncio.timeout(self.timeout if self.timeout < math.inf else None):
                return await entry
        except BaseException as error:
            if unused := queue.abandon(entry):
                unused.lease.revoke()
            if isinstance(error, TimeoutError):
                problem = f"This process still held or awaited {self.place} after {self.timeout} s."
                raise LockTimeoutError(problem) from None
            raise

    async def _end_turn(self, lease: Lease, grant: Grant, renewals: LateTask) -> None:
        grant._outlasts_client = grant._is_in_block() and not grant._problem()
        grant._lose("The client was closed.")
        finish = self.runtime.outlast if grant._outlasts_client else self.runtime.clean_up
        if grant._outlasts_client and (calls := list(grant._calls)):  # close waits for these
            self.runtime.clean_up(asyncio.wait([asyncio.wrap_future(each) for each in calls]))
        released = finish(self._release(lease, grant, renewals))
        if not grant._calls and not grant._loss.done():
            await asyncio.wait([released])

    def _saves_time(self) -> bool:
        """Returns whether this request can use turns and keep its lease."""
        return self.kind == "locks" and not self.runtime.http.has_older_server

    def _time_to_answer(self, deadline: float) -> float:
        return min(self.runtime.timeout, deadline - monotonic())

    async def _acquire(self, queue: LocalQueue[Turn], end: float, deadline: float) -> Turn:
        while True:
            lease = self.runtime.spares.take() or await Lease.create(self.runtime, deadline)
            try:
                answer = await self._await_grant(lease, queue, end, deadline)
                allowed = answer.body.get("turn")
                if answer.safe_until.left() < lease.ttl / 3:
                    answer = await self._renew(lease, answer, self._time_to_answer(deadline))
                if answer.safe_until.left() <= 0:
                    raise UnavailableError(f"The grant of {self.place} has arrived too late. The safe time is over.")
                return Turn(lease, answer, allowed)
            except BaseException as error:
                lease.revoke()  # Even a request without an answer may have got the lock.
                if has_code(error, "not-granted") and end - monotonic() < 0.01:
                    raise LockTimeoutError(str(error).removeprefix("not-granted: ")) from None
                is_unknown = self.runtime.http.is_refused_as_unknown(error, "tokens", "reuse")
                if not is_unknown and not has_code(error, "not-granted", *_ENDED):
                    raise

    async def _await_grant(self, lease: Lease, queue: LocalQueue[Turn], end: float, deadline: float) -> Answer:
        fields = {
            "path": self.runtime.namespace + self.path,
            "lease": lease.id,
            "owner": self.runtime.name,
            "waitMillis": math.ceil(1000 * max(0, min(end - monotonic(), _LONGEST_WAIT))),
            **({} if self.key is None else {"key": self.key}),
            **({"reuse": lease.reuse} if lease.reuse else {}),
        }
        if self._saves_time() and (tokens := min(queue.appetite, 1 + len(queue))) > 1:
            fields["tokens"] = tokens
        while True:
            wait = max(0, min(end - monotonic(), lease.ttl / 2))
            timeout = self._time_to_answer(deadline - wait)
            try:
                return await self.runtime.http.call(f"POST {self.kind}/acquire", fields, timeout, wait=wait)
            except Exception as error:
                if not has_code(error, "still-waiting"):
                    raise

    async def _renew(self, lease: Lease, granted: Answer, timeout: float) -> Answer:
        return await self.runtime.http.call(f"POST {self.kind}/renew", _held(lease, granted), timeout)

    async def _keep(self, lease: Lease, granted: Answer, grant: Grant) -> None:
        def left() -> float:
            # Nothing can stop a call of to_thread, so its renewals go on after the safe time.
            return lease.ttl if grant._problem() else grant._safe_until.left()

        async def watch() -> None:
            while not grant._problem():
                await asyncio.sleep(LOOK_INTERVAL)

        watcher = asyncio.create_task(watch())  # It reports a loss even while a renewal hangs.
        try:
            while True:
                due = SafeTime.now().plus(max(0.01, left() / 5))
                while (pause := due.left()) > 0:
                    await asyncio.sleep(min(pause, LOOK_INTERVAL))
                if grant._problem() and not grant._calls and not grant._outlasts_client:
                    return
                try:
                    grant._extend(await self._renew(lease, granted, left()))
                except Exception as error:
                    if has_code(error, *_ENDED) or grant._safe_until.left() < 0.1:
                        grant._lose(describe(error))
                    if has_code(error, *_ENDED):
                        grant._outlasts_client = False
        finally:
            watcher.cancel()

    async def _release(self, lease: Lease, grant: Grant, renewals: LateTask) -> None:
        if grant._outlasts_client:
            log.warning("%s stays taken until its block has ended. If that hangs, use 'quorate break'.", grant)
        while grant._outlasts_client and grant._is_in_block():
            await asyncio.sleep(LOOK_INTERVAL)
        if calls := list(grant._calls):
            log.warning("%s stays taken until its calls of to_thread have returned.", grant)
            await asyncio.wait([asyncio.wrap_future(each) for each in calls])
        renewals.cancel()
        if not grant._is_released:
            return  # Its block still runs, so the lease must end by itself.
        if grant._kept_until > monotonic():
            asyncio.get_running_loop().call_at(grant._kept_until, lease.revoke)
        elif self._saves_time() and self.runtime.spares.is_in_demand and not grant._loss.done():
            await lease.recycle(_held(lease, grant._answer))
        else:
            await asyncio.wait([lease.revoke()])


class Lock:
    """Holds a lock during a `with` or `async with` block, or from `acquire` to `release`. Threads can share it.

    If the lock is lost, an `async with` block is cancelled. Both kinds of blocks then end with `GrantLostError`.
    After a `Fence` has accepted a grant inside the block, they end with `OutcomeUnknownError` instead.
    A block that ends by a cancellation or a timeout keeps the lock until the safe time that it had at that moment.
    """

    def __init__(self, request: Request) -> None:
        self._request = request
        # The lock itself protects this field.
        self._holder: tuple[Activity[Grant], Grant] | None = None
        # The caller keeps its own time, so that it returns even if the thread of the library is stuck.
        self._patience = request.patience + 1 if request.patience < math.inf else None

    def acquire(self) -> Grant:
        """Waits for the lock, and raises `LockTimeoutError` after its timeout. Call `release` in a `finally` clause."""
        refuse_event_loop("async with")
        with self._acquiring(None) as ready, contextlib.suppress(TimeoutError):
            ready.result(self._patience)
        return ready.result()

    async def aacquire(self) -> Grant:
        """Is `acquire` for asyncio. Unlike `async with`, it does not cancel your task if the lock is lost."""
        with self._acquiring(asyncio.get_running_loop()) as ready, contextlib.suppress(TimeoutError):
            async with asyncio.timeout(self._patience):
                await asyncio.wrap_future(ready)
        return ready.result()

    def release(self, grant: Grant) -> None:
        """Releases the result of `acquire`, from any thread. Raises like the end of a block if the lock was lost."""
        refuse_event_loop("await arelease(grant)")
        self._require_holder(grant)
        self.__exit__(None, sys.exception(), None)

    def arelease(self, grant: Grant) -> Coroutine[Any, Any, None]:
        """Is `release` for asyncio."""
        self._require_holder(grant)
        return self._arelease(sys.exception(), True)  # Under asyncio.shield, a coroutine would not see the exception.

    def _require_holder(self, grant: Grant) -> None:
        if not self._holder or self._holder[1] is not grant or grant._is_of_block:
            raise RuntimeError(f"Expected an unreleased result of this object's acquire, found {grant}.")

    async def _arelease(self, error: BaseException | None, raises_loss: bool) -> None:
        with self._releasing(error, raises_loss) as ended:
            await asyncio.wait([asyncio.wrap_future(ended)], timeout=self._request.runtime.ttl)

    def __enter__(self) -> Grant:
        grant = self.acquire()
        grant._is_of_block = True
        return grant

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, _: object) -> None:
        with self._releasing(error, kind is None) as ended, contextlib.suppress(TimeoutError):
            ended.result(self._request.runtime.ttl)

    async def __aenter__(self) -> Grant:
        grant = await self.aacquire()
        grant._is_of_block, grant._block_loop = True, asyncio.get_running_loop()
        # A timeout tells its own cancellation from that of others.
        self._scope = scope = await asyncio.timeout(None).__aenter__()
        asyncio.wrap_future(grant._loss).add_done_callback(
            lambda _: None if grant._is_released else scope.reschedule(0)
        )
        return grant

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: Any) -> None:
        try:
            await self._scope.__aexit__(kind, error, trace)
        except TimeoutError:
            kind = None
        await self._arelease(error, kind is None)

    @contextlib.contextmanager
    def _acquiring(self, loop: asyncio.AbstractEventLoop | None) -> Iterator[Future[Grant]]:
        async def hold(activity: Activity[Grant]) -> None:
            async with request.hold() as grant:
                activity.report(grant)
                while not (loop and loop.is_closed()):
                    await asyncio.sleep(1)
                grant._lose("The event loop of its block is closed.")

        request, outer = self._request, enclosing()
        for each in outer:
            if each._request.place == request.place and request.timeout:
                raise RuntimeError(f"This code runs inside {each}, and would wait for itself. Pass the grant on.")
        activity = request.runtime.spawn(hold)
        try:
            yield activity.ready
            if not activity.ready.done():
                raise UnavailableError(f"The request for {request.place} has not ended within {self._patience} s.")
            grant = activity.ready.result()
            if self._holder and self._holder[1]._pid == os.getpid():
                # The late end of that block would release the lock of this one.
                raise RuntimeError("An event loop was closed inside a block of this object. Call lock() again.")
            grant.remaining()
            grant._outer, grant._earlier_error = outer, sys.exception()
            grant._enclose()
            self._holder = activity, grant
        except BaseException:
            activity.ready.add_done_callback(lambda ready: None if ready.exception() else ready.result()._end(None))
            request.runtime.prepare_for_uwsgi(activity.cancel())
            raise

    @contextlib.contextmanager
    def _releasing(self, error: BaseException | None, raises_loss: bool) -> Iterator[Future[None]]:
        assert self._holder, "The block has ended twice."
        (activity, grant), self._holder = self._holder, None
        loss = grant._problem() if raises_loss else None
        grant._end(error)
        yield (ended := activity.cancel())
        self._request.runtime.prepare_for_uwsgi(ended)
        grant._report(loss, None if error is grant._earlier_error else error)
