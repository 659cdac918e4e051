"""Notices the calls that run on in an executor after a cancellation. asyncio forgets them, and has no hook for this."""

import asyncio
import socket
import threading
import weakref
from collections.abc import Callable
from concurrent.futures import Executor, Future, ThreadPoolExecutor
from contextvars import ContextVar
from functools import partial
from typing import Any

from ._errors import GrantLostError
from ._outcome import Outcome
from ._runtime import Runtime

_owners: ContextVar[tuple["ExecutorCalls", ...]] = ContextVar("quorate_executor_calls", default=())
_thread = threading.local()


class ExecutorCalls:
    """The unfinished calls that the work of one grant has passed to `asyncio.to_thread` or `run_in_executor`."""

    def __init__(self, runtime: Runtime, outcome: Outcome) -> None:
        self._runtime = runtime
        self._outcome = outcome
        self.awaits_all = False
        """Is False if the work may have left calls in the background on purpose. Then only cancelled ones count."""
        self.is_in_block = False
        """Is True during the block of a lock, which can run on after its client has closed."""
        self._awaited: dict[Future[Any], asyncio.Future[Any] | None] = {}
        self._is_closed = False
        self._may_hold_the_grant = True

    def observe(self, loop: asyncio.AbstractEventLoop) -> None:
        """Records the calls of the present task, and of the tasks that it starts."""
        _wrap(loop)
        _owners.set((*(each for each in _active_owners() if each is not self), self))

    def include_this_thread(self) -> bool:
        return self._may_hold_the_grant and self in getattr(_thread, "owners", ())

    def close(self) -> list[Future[Any]]:
        """Returns the calls that the grant must outlast."""
        self._is_closed = True
        calls = [
            call
            for call, awaited in self._awaited.copy().items()
            if self.awaits_all or (awaited is not None and awaited.cancelled())
        ]
        self._may_hold_the_grant = bool(calls)
        return calls


def waits_for_this_thread(runtime: Runtime) -> bool:
    return any(each._runtime is runtime and each._may_hold_the_grant for each in getattr(_thread, "owners", ()))


def outcomes_of_this_thread() -> list[Outcome]:
    return [each._outcome for each in getattr(_thread, "owners", ())]


def _active_owners() -> list[ExecutorCalls]:
    return [each for each in _owners.get() if each.is_in_block or not each._is_closed]


def _wrap(loop: asyncio.AbstractEventLoop) -> None:
    if hasattr(loop, "_quorate_observes"):
        return
    run = loop.run_in_executor

    def run_in_executor(executor: Executor | None, func: Callable[..., Any], *args: Any) -> asyncio.Future[Any]:
        owners = _active_owners()
        if not owners or func in (socket.getaddrinfo, socket.getnameinfo):
            return run(executor, func, *args)
        call: Future[Any] = Future()
        awaited = None
        for each in owners:
            each._awaited[call] = None  # The call can begin, and the client can close, before the executor returns.
        try:
            if any(each._is_closed and each.is_in_block for each in owners):
                raise GrantLostError("The client was closed, so its lock cannot protect a new call in an executor.")
            if executor is None or isinstance(executor, ThreadPoolExecutor):
                work = partial(_work, owners, call, func, *args)
                weakref.finalize(work, call.cancel)  # The executor can drop the call after the loop has closed.
                awaited = run(executor, work)
                awaited.add_done_callback(lambda _: call.cancel())  # This ends only a call that has not begun.
            else:
                submitted = executor.submit(func, *args)
                submitted.add_done_callback(lambda _: call.cancel())
                awaited = asyncio.wrap_future(submitted, loop=loop)
            return awaited
        except BaseException:
            call.cancel()
            raise
        finally:
            for each in owners:
                each._awaited[call] = awaited
                call.add_done_callback(each._awaited.pop)

    vars(loop).update(run_in_executor=run_in_executor, _quorate_observes=True)


def _work(owners: list[ExecutorCalls], call: Future[Any], func: Callable[..., Any], *args: Any) -> Any:
    if not call.set_running_or_notify_cancel():
        return None
    _thread.owners = owners
    try:
        return func(*args)
    finally:
        _thread.owners = ()
        call.set_result(None)
