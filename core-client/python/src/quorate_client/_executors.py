"""Notices the calls that run on in an executor after a cancellation. asyncio forgets them, and has no hook for this."""

import asyncio
from collections.abc import Callable
from concurrent.futures import Executor, Future
from contextvars import ContextVar
from typing import Any

_owners: ContextVar[tuple["ExecutorCalls", ...]] = ContextVar("quorate_executor_calls", default=())


class ExecutorCalls:
    """The unfinished calls that the work of one grant has passed to `asyncio.to_thread` or `run_in_executor`."""

    def __init__(self) -> None:
        self._awaited: dict[Future[Any], asyncio.Future[Any]] = {}
        self._is_closed = False

    def observe(self) -> None:
        """Records the calls of the present task, and of the tasks that it starts."""
        _wrap(asyncio.get_running_loop())
        _owners.set((*(each for each in _owners.get() if not each._is_closed), self))

    def close(self) -> list[Future[Any]]:
        """Returns the calls that still run although their callers were cancelled."""
        self._is_closed = True
        return [call for call, awaited in self._awaited.copy().items() if awaited.cancelled()]


def _wrap(loop: asyncio.AbstractEventLoop) -> None:
    if hasattr(loop, "_quorate_observes"):
        return
    run = loop.run_in_executor

    def run_in_executor(executor: Executor | None, func: Callable[..., Any], *args: Any) -> asyncio.Future[Any]:
        owners = [each for each in _owners.get() if not each._is_closed]
        if not owners:
            return run(executor, func, *args)
        call = executor.submit(func, *args) if executor else submit_to_default(lambda: func(*args))
        awaited = asyncio.wrap_future(call, loop=loop)
        for each in owners:
            each._awaited[call] = awaited
            call.add_done_callback(each._awaited.pop)
        return awaited

    def submit_to_default(function: Callable[[], object]) -> Future[Any]:
        """A loop shows neither its default executor nor the futures of it."""
        call: Future[Any] = Future()

        def work() -> None:
            if call.set_running_or_notify_cancel():
                try:
                    call.set_result(function())
                except BaseException as error:
                    call.set_exception(error)

        run(None, work).add_done_callback(lambda _: call.cancel())  # A shutdown can drop the work.
        return call

    vars(loop).update(run_in_executor=run_in_executor, _quorate_observes=True)
