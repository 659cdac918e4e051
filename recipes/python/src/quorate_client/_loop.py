"""The event loop of the library, and its calls to the application."""

import asyncio
import collections
import concurrent.futures
import contextlib
import contextvars
import functools
import inspect
import logging
import os
import selectors
import socket
import sys
import threading
from collections.abc import Awaitable, Callable, Coroutine
from concurrent.futures import Future
from typing import Any, TypeVar, cast

from ._errors import log
from ._hosts import patching_gevent

T = TypeVar("T")

# A forked child would share the state of epoll with its parent.
_BaseSelector: Any = getattr(selectors, "PollSelector", selectors.SelectSelector)


class Selector(_BaseSelector):  # type: ignore[misc]
    """The only place at which the loop waits.

    Under gevent, the thread of the loop is a greenlet, and the application runs whenever it waits. asyncio knows only
    one running loop for all greenlets, and Django refuses queries while it sees one. So the loop hides while it waits.
    """

    def __init__(self) -> None:
        super().__init__()
        self.busy = threading.Lock()
        """Is held except during the wait. A fork during a TLS call would copy OpenSSL's locks as taken."""
        self.errands: collections.deque[Callable[[], object]] = collections.deque()
        """Calls that can switch to another greenlet. They run before the next wait."""
        self._hidden: asyncio.AbstractEventLoop | None = None
        self._pid = os.getpid()

    def swap_loops(self) -> None:
        """Exchanges the running loop of the library and that of the application. Either can be None."""
        shown, self._hidden = self._hidden, asyncio._get_running_loop()
        asyncio._set_running_loop(shown)

    def select(self, timeout: float | None = None) -> Any:
        self.swap_loops()
        self.busy.release()
        try:
            while self.errands:
                with contextlib.suppress(Exception):
                    self.errands.popleft()()
            return super().select(timeout)
        finally:
            if self._pid != os.getpid():
                threading.Event().wait()  # A greenlet survives a fork, but its connections belong to the parent.
            self.busy.acquire()
            self.swap_loops()


class EventLoop(asyncio.SelectorEventLoop):
    def __init__(self, selector: Selector) -> None:
        super().__init__(selector)
        self.selector = selector

    def run_and_close(self, main: Coroutine[Any, Any, None]) -> None:
        self.selector.swap_loops()
        self.call_soon(sys.set_asyncgen_hooks, *sys.get_asyncgen_hooks())  # Greenlets share these as well.
        try:
            with self.selector.busy, asyncio.Runner(loop_factory=lambda: self) as runner:
                runner.run(main)
        finally:
            self.selector.swap_loops()

    async def getaddrinfo(self, *arguments: Any, **options: Any) -> Any:
        """Needs no executor, because Python closes those when the main thread ends."""
        resolve = functools.partial(socket.getaddrinfo, *arguments, **options)
        try:
            return await call_application(None, resolve)
        except RuntimeError:  # Python starts no more threads.
            return resolve()


def _log_as_errand(record: logging.LogRecord) -> bool:
    if isinstance(loop := asyncio._get_running_loop(), EventLoop):
        loop.selector.errands.append(lambda: log.handle(record))
        return False
    return True


log.addFilter(_log_as_errand)


def promise() -> Future[Any]:
    """Returns a future that a cancelled waiter cannot cancel."""
    future: Future[Any] = Future()
    future.set_running_or_notify_cancel()
    return future


class LateTask:
    """A task that begins after a delay, and costs little if it is cancelled before."""

    def __init__(self, delay: float, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
        self._step: asyncio.TimerHandle | asyncio.Task[None]
        self._step = asyncio.get_running_loop().call_later(delay, self._begin, work)

    def _begin(self, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
        self._step = asyncio.create_task(work())

    def cancel(self) -> None:
        self._step.cancel()


class Interrupted(Exception):
    """A function of the application was cancelled, or has tried to exit."""


async def call_application(
    loop: asyncio.AbstractEventLoop | None,
    function: Callable[..., Any],
    *arguments: object,
    cancellation: Future[None] | None = None,
) -> Any:
    """Calls a function on a new thread. If it returns an awaitable, that runs on the application's loop."""
    result, context = promise(), contextvars.copy_context()

    async def finish(awaitable: Awaitable[object]) -> object:
        task = asyncio.ensure_future(awaitable)
        if cancellation:
            asyncio.wrap_future(cancellation).add_done_callback(lambda _: task.cancel())
        return await task

    def run() -> None:
        try:
            value = function(*arguments)
            if inspect.isawaitable(value):
                if not loop and patching_gevent():  # All greenlets would see its event loop.
                    raise TypeError(f"Expected a plain function under gevent, found the coroutine {value!r}.")
                work = finish(value)
                value = _run_on(loop, work) if loop else asyncio.run(work)
            result.set_result(value)
        except (concurrent.futures.CancelledError, StopIteration) as error:  # asyncio cannot pass these on
            result.set_exception(Interrupted(repr(error)))
        except BaseException as error:
            result.set_exception(error if isinstance(error, Exception) else Interrupted(repr(error)))

    def start() -> None:
        try:
            threading.Thread(target=context.run, args=(run,), name="quorate-callback", daemon=True).start()
        except RuntimeError as error:
            result.set_exception(error)

    cast(EventLoop, asyncio.get_running_loop()).selector.errands.append(start)
    return await asyncio.wrap_future(result)


def _run_on(loop: asyncio.AbstractEventLoop, work: Coroutine[Any, Any, T]) -> T:
    future = asyncio.run_coroutine_threadsafe(work, loop)
    while not concurrent.futures.wait([future], 1).done:
        if loop.is_closed():
            raise Interrupted("The event loop of the job is closed.")
    return future.result()


def refuse_event_loop(instead: str) -> None:
    if asyncio._get_running_loop():
        raise RuntimeError(f"This call would block the event loop. Use '{instead}'.")
