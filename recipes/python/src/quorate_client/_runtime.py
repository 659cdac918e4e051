"""The thread on which all protocols run, and the bridges to the threads and event loops of the application."""

import asyncio
import atexit
import concurrent.futures.thread  # Its hook for a fork must be older than ours, so that it runs later.
import contextlib
import contextvars
import functools
import inspect
import os
import selectors
import socket
import threading
from collections.abc import Awaitable, Callable, Coroutine
from concurrent.futures import Future
from typing import TYPE_CHECKING, Any, Generic, TypeVar
from weakref import WeakValueDictionary

from ._errors import log
from ._http import Http
from ._settings import Credentials

T = TypeVar("T")

if TYPE_CHECKING or hasattr(selectors, "PollSelector"):
    _Selector = selectors.PollSelector  # A forked child would share the state of epoll with its parent.
else:
    _Selector = selectors.SelectSelector


class _PausableSelector(_Selector):
    """Holds `busy` except while it waits. A fork during a TLS call would copy OpenSSL's locks as taken."""

    def __init__(self) -> None:
        super().__init__()
        self.busy = threading.Lock()

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        self.busy.release()
        try:
            return super().select(timeout)
        finally:
            self.busy.acquire()


class _EventLoop(asyncio.SelectorEventLoop):
    async def getaddrinfo(self, *arguments: Any, **options: Any) -> Any:
        """Needs no executor, because Python closes those when the main thread ends."""
        resolve = functools.partial(socket.getaddrinfo, *arguments, **options)
        try:
            return await call_application(None, resolve)
        except RuntimeError:  # Python starts no more threads.
            return resolve()


def promise() -> Future[Any]:
    """Returns a future that a cancelled waiter cannot cancel."""
    future: Future[Any] = Future()
    future.set_running_or_notify_cancel()
    return future


class Activity(Generic[T]):
    """A task of the library that reports one result, and then goes on until it is cancelled."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.ready: Future[T] = promise()
        self.is_cancelled = False
        self._ended: Future[None] = promise()
        self._loop = loop
        self._pid = os.getpid()
        self._task: asyncio.Task[None] | None = None

    def report(self, result: T) -> None:
        if not self.ready.done():
            self.ready.set_result(result)

    def begin(self, work: Coroutine[Any, Any, None], running: "set[Activity[Any]]") -> None:
        def finish(task: asyncio.Task[None]) -> None:
            running.discard(self)
            error = None if task.cancelled() else task.exception()
            if not self.ready.done():
                self.ready.set_exception(error or RuntimeError("The client or the job was closed."))
            elif error:
                log.error("A background task has failed.", exc_info=error)
            self._ended.set_result(None)

        running.add(self)
        self._task = self._loop.create_task(work)
        self._task.add_done_callback(finish)

    def cancel(self) -> Future[None]:
        """Returns a future that completes after the cleanup. A forked child leaves the task of its parent alone."""
        if self._pid != os.getpid():
            self._ended = promise()
            self._ended.set_result(None)
        else:
            with contextlib.suppress(RuntimeError):  # The loop has ended, and so has the task.
                self._loop.call_soon_threadsafe(self._cancel_once)
        return self._ended

    def _cancel_once(self) -> None:
        if self._task and not self.is_cancelled:
            self.is_cancelled = True
            self._task.cancel()


class Runtime:
    """The settings of a client, and its thread in this process. The thread begins with the first activity."""

    def __init__(
        self, servers: list[str], namespace: str, credentials: Credentials, name: str | None, ttl: float, timeout: float
    ) -> None:
        self.namespace = namespace
        self.ttl = ttl
        self.timeout = timeout
        self.after_fork: set[Callable[[], None]] = set()
        # The configurations that have started with a candidate, and are not known to be healthy.
        self.unready: set[object] = set()
        self._name = name
        self._connect: Callable[[], Http] = lambda: Http(servers, credentials)
        self._inherited: list[object] = []
        self._is_closed = False
        self._reset()

    def _reset(self) -> None:
        self.http = self._connect()
        self.has_forked = False
        self.queues: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()
        self.selector = _PausableSelector()
        self._mutex = threading.RLock()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._activities: set[Activity[Any]] = set()
        self._cleanups: set[asyncio.Task[None]] = set()
        self._closing = asyncio.Event()
        self._closed: Future[None] = promise()

    @property
    def name(self) -> str:
        return self._name or f"{socket.gethostname()}-{os.getpid()}"

    def spawn(self, work: Callable[[Activity[T]], Coroutine[Any, Any, None]]) -> Activity[T]:
        with self._mutex:
            if self._is_closed:
                raise RuntimeError("The client is closed.")
            if self._loop is None:
                _running.add(self)
                self._loop = _EventLoop(self.selector)
                threading.Thread(target=self._run, args=(self._loop,), name="quorate", daemon=True).start()
            activity: Activity[T] = Activity(self._loop)
            self._loop.call_soon_threadsafe(
                activity.begin, work(activity), self._activities, context=contextvars.Context()
            )
            return activity

    def clean_up(self, request: Awaitable[object]) -> asyncio.Task[None]:
        """Sends a request for which only `close` has to wait. It may fail, because leases also end by themselves."""

        async def attempt() -> None:
            try:
                await request
            except Exception as error:
                log.debug("A cleanup has failed: %s", error)

        task = asyncio.create_task(attempt())
        self._cleanups.add(task)
        task.add_done_callback(self._cleanups.discard)
        return task

    def _run(self, loop: asyncio.AbstractEventLoop) -> None:
        async def serve() -> None:
            await self._closing.wait()
            await asyncio.gather(*(asyncio.wrap_future(each.cancel()) for each in self._activities))
            await asyncio.gather(*self._cleanups, return_exceptions=True)
            await self.http.close()

        try:
            with self.selector.busy, asyncio.Runner(loop_factory=lambda: loop) as runner:
                runner.run(serve())
        finally:
            _running.discard(self)
            self._closed.set_result(None)

    def close(self) -> Future[None]:
        with self._mutex:
            if not self._is_closed and self._loop:
                self._loop.call_soon_threadsafe(self._closing.set)
            elif self._loop is None and not self._closed.done():
                self._closed.set_result(None)
            self._is_closed = True
            return self._closed

    def refuse_event_loop(self, instead: str) -> None:
        try:
            loop = asyncio.get_running_loop()
        except RuntimeError:
            return
        if loop is not self._loop:
            raise RuntimeError(f"This call would block the event loop. Use '{instead}'.")

    def begin_in_child(self) -> None:
        # Their finalizers would write to the connections of the parent.
        self._inherited += (self._loop, self.http, self._activities, self._cleanups)
        self._reset()
        for resume in () if self._is_closed else list(self.after_fork):
            resume()


async def call_application(
    loop: asyncio.AbstractEventLoop | None,
    function: Callable[..., Any],
    *arguments: object,
    cancellation: Future[None] | None = None,
) -> Any:
    """Calls a function on a new thread. If it returns an awaitable, that runs on the application's loop."""
    result = promise()

    async def finish(awaitable: Awaitable[object]) -> object:
        task = asyncio.ensure_future(awaitable)
        if cancellation:
            asyncio.wrap_future(cancellation).add_done_callback(lambda _: task.cancel())
        return await task

    def run() -> None:
        try:
            value = function(*arguments)
            if inspect.isawaitable(value):
                work = finish(value)
                value = _run_on(loop, work) if loop else asyncio.run(work)
            result.set_result(value)
        except (concurrent.futures.CancelledError, StopIteration) as error:  # asyncio cannot pass these on
            result.set_exception(Interrupted(repr(error)))
        except BaseException as error:
            result.set_exception(error if isinstance(error, Exception) else Interrupted(repr(error)))

    threading.Thread(target=contextvars.copy_context().run, args=(run,), name="quorate-callback", daemon=True).start()
    return await asyncio.wrap_future(result)


def _run_on(loop: asyncio.AbstractEventLoop, work: Coroutine[Any, Any, T]) -> T:
    future = asyncio.run_coroutine_threadsafe(work, loop)
    done = threading.Event()
    future.add_done_callback(lambda _: done.set())
    while not done.wait(1):
        if loop.is_closed():
            raise Interrupted("The event loop of the job is closed.")
    return future.result()


class Interrupted(Exception):
    """A function of the application was cancelled, or has tried to exit."""


_running: set[Runtime] = set()
_forking = threading.local()


def _pause_all() -> None:
    _forking.paused = [each for each in list(_running) if each.selector.busy.acquire(timeout=1)]


def _resume_in_parent() -> None:
    for each in _forking.paused:
        each.has_forked = True
        each.selector.busy.release()


def _resume_in_child() -> None:
    for each in list(_running):
        each.begin_in_child()


@atexit.register
def _close_all() -> None:
    for each in list(_running):
        concurrent.futures.wait([each.close()], each.ttl)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_pause_all, after_in_parent=_resume_in_parent, after_in_child=_resume_in_child)
