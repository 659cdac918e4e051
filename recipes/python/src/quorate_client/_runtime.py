"""The thread on which all protocols run, and its life in a process that forks or exits."""

import asyncio
import atexit
import concurrent.futures.thread  # Its hook for a fork must be older than ours, so that it runs later.
import contextlib
import contextvars
import os
import socket
import threading
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from typing import Any, Generic, TypeVar
from weakref import WeakValueDictionary

from . import _hosts
from ._errors import QuorateError, log
from ._http import Http, ignore_failure
from ._local_queue import LocalQueue
from ._loop import EventLoop, Selector, promise
from ._spares import Spares

T = TypeVar("T")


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
            if isinstance(error, QuorateError):
                error.__context__ = None  # A timeout of the library must not look like one of the caller's block.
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

    def __init__(self, connect: Callable[[], Http], namespace: str, name: str | None, ttl: float, timeout: float):
        self.namespace = namespace
        self.ttl = ttl
        self.timeout = timeout
        # Each function continues a job on a new thread. Its argument tells whether a parent still runs that job.
        self.jobs: set[Callable[[bool], Future[None] | None]] = set()
        # The configurations that have started with a candidate, and are not known to be healthy.
        self.unready: set[object] = set()
        self.forks = 0
        self._name = name
        self._connect = connect
        self._inherited: list[object] = []
        self._mutexes: dict[int, threading.RLock] = {}
        self._is_closed = self._is_suspended = False
        self._reset()

    def _reset(self) -> None:
        self.http = self._connect()
        self.has_forked = False
        self.queues: WeakValueDictionary[str, LocalQueue[Any]] = WeakValueDictionary()
        self.spares: Spares[Any] = Spares()
        self.name = self._name or f"{socket.gethostname()}-{os.getpid()}"
        self._loop: EventLoop | None = None
        self._activities: set[Activity[Any]] = set()
        self._cleanups: set[asyncio.Task[Any]] = set()
        self._outlasting: set[asyncio.Task[Any]] = set()
        self._closing = asyncio.Event()
        self._closed: Future[None] = promise()
        self._pid = os.getpid()

    @property
    def mutex(self) -> threading.RLock:
        """A child cannot use the mutex of its parent, because the fork may have copied it as taken."""
        return self._mutexes.setdefault(os.getpid(), threading.RLock())

    def spawn(self, work: Callable[[Activity[T]], Coroutine[Any, Any, None]]) -> Activity[T]:
        self.catch_up()
        with self.mutex:
            if self._is_closed:
                raise RuntimeError("The client is closed.")
            loop = self._loop or self._start()
            if self._get_ident is not threading.get_ident:
                raise RuntimeError("Threads were patched after Quorate had started. Call monkey.patch_all() first.")
            activity: Activity[T] = Activity(loop)
            loop.call_soon_threadsafe(activity.begin, work(activity), self._activities, context=contextvars.Context())
            return activity

    def _start(self) -> EventLoop:
        _hosts.refuse_unsafe_host()
        _clients.add(self)
        self._get_ident = threading.get_ident
        self._loop = loop = EventLoop(Selector())
        self._thread = threading.Thread(target=self._run, args=(loop,), name="quorate", daemon=True)
        self._thread.start()
        return loop

    def clean_up(self, request: Coroutine[Any, Any, T]) -> asyncio.Task[T]:
        """Sends a request for which only `close` has to wait. It may fail, because leases also end by themselves."""
        task = asyncio.create_task(request)
        self._cleanups.add(task)
        task.add_done_callback(self._cleanups.discard)
        task.add_done_callback(ignore_failure)
        return task

    def outlast(self, work: Coroutine[Any, Any, T]) -> asyncio.Task[T]:
        """Keeps the thread running after `close` has returned, for a block that may be the caller of `close`."""
        task = asyncio.create_task(work)
        self._outlasting.add(task)
        task.add_done_callback(ignore_failure)
        return task

    def _run(self, loop: EventLoop) -> None:
        async def serve() -> None:
            await self._closing.wait()
            await asyncio.gather(*(asyncio.wrap_future(each.cancel()) for each in self._activities))
            self.spares.close()
            while self._cleanups:
                await asyncio.wait(self._cleanups)
            if self._outlasting:
                self._closed.set_result(None)
                await asyncio.wait(self._outlasting)
            await self.http.close()

        try:
            loop.run_and_close(serve())
        finally:
            if not self._closed.done():
                self._closed.set_result(None)

    def close(self) -> Future[None]:
        with self.mutex:
            self._is_closed = True
            self._resume()
            self._closed.add_done_callback(lambda _: _clients.discard(self))
            return self._stop()

    def _stop(self) -> Future[None]:
        if self._loop:
            with contextlib.suppress(RuntimeError):  # It has ended already.
                self._loop.call_soon_threadsafe(self._closing.set)
        elif not self._closed.done():
            self._closed.set_result(None)
        return self._closed

    def prepare_for_uwsgi(self, call: Future[None]) -> None:
        """Ends the thread after a call in uWSGI's master, unless a lock needs it. The workers continue the jobs."""
        if self._loop and _hosts.is_before_uwsgi_fork() and threading.current_thread() is threading.main_thread():
            _hosts.after_uwsgi_fork(_catch_up_all)
            concurrent.futures.wait([call], self.ttl)
            if not any(each.is_taken for each in self.queues.values()):
                self._stop()
                self._thread.join()
                for each in (it for it in threading.enumerate() if it.name == "quorate-callback"):
                    each.join(self.ttl)
                self._reset()
            self._is_suspended = True

    def catch_up(self) -> None:
        """Continues the jobs after a fork without hooks, and waits for their present values."""
        if self._is_suspended or self._pid != os.getpid():
            concurrent.futures.wait(self._resume(), self.ttl)

    def _resume(self) -> list[Future[None]]:
        with self.mutex:
            is_copy = not self._is_suspended
            if self._pid != os.getpid():
                # Their finalizers would write to the connections of the parent.
                self._inherited += (self._loop, self.http, self._activities, self._cleanups, self.spares)
                self._reset()
            elif is_copy or _hosts.is_before_uwsgi_fork():
                return []
            self._is_suspended = False
            return [ready for resume in list(self.jobs) if not self._is_closed and (ready := resume(is_copy))]


_clients: set[Runtime] = set()
_forking = threading.local()


def _catch_up_all() -> None:
    for each in list(_clients):
        each.catch_up()


def _before_fork() -> None:
    loops = [(each, each._loop) for each in list(_clients)]
    for each, _ in loops:
        each.forks += 1
    _forking.paused = [(each, it.selector.busy) for each, it in loops if it and it.selector.busy.acquire(timeout=1)]


def _after_fork_in_parent() -> None:
    for each, busy in _forking.paused:
        each.has_forked = True
        busy.release()


def _after_fork_in_child() -> None:
    gevent = _hosts.patching_gevent()
    for each in [it for it in _clients if not it._is_suspended]:
        # The start of a thread would let all greenlets run, even in a child that only executes a program.
        gevent.spawn(each._resume) if gevent else each._resume()


@atexit.register
def _close_all() -> None:
    for each in list(_clients):
        concurrent.futures.wait([each.close()], each.ttl)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork, after_in_parent=_after_fork_in_parent, after_in_child=_after_fork_in_child)
