import asyncio
import contextlib
import dataclasses
import inspect
from collections.abc import Awaitable, Callable

from ._errors import GrantLostError, LockTimeoutError, QuorateError, log
from ._http import Json
from ._job import Follower, Job
from ._lock import CANCELLATIONS, Grant, Request
from ._registration import HealthCheck, health_of
from ._runtime import Activity, Interrupted, Runtime

_STOP = "its leader to stop. A plain function must ask term.wait()"
_HEALTH_TIMEOUT = 4

# An unhealthy leader must see a waiter so many times in a row. If all processes fail, they leave the queue before that.
_LOOKS = 4


class Election(Job):
    """Takes part in an election, and runs a function during each term. See `Quorate.election`."""

    def __init__(self, request: Request, lead: Callable[[Grant], object], health: HealthCheck | None) -> None:
        super().__init__(request.runtime, f"The election {request.path}")
        self._request = request
        self._lead = lead
        self._health = health
        self._term: Grant | None = None
        self._is_healthy = True
        self._checking: asyncio.Task[object] | None = None
        self._waiting: asyncio.Timeout | None = None

    @property
    def is_leader(self) -> bool:
        """Whether this process has a term whose safe time is not over."""
        return self._term is not None and not self._term._problem()

    async def _run(self, activity: Activity[None]) -> None:
        if not self._health:
            return await super()._run(activity)
        await self._check(self._health)
        monitor = asyncio.create_task(self._monitor(self._health))
        try:
            await super()._run(activity)
        finally:
            monitor.cancel()

    async def _check(self, health: HealthCheck) -> None:
        if not self._checking or self._checking.done():
            self._checking = asyncio.create_task(self._call(health))
        try:
            is_healthy = health_of(await asyncio.wait_for(asyncio.shield(self._checking), _HEALTH_TIMEOUT)) == "UP"
        except Exception:
            is_healthy = False
        if self._is_healthy and not is_healthy:
            log.warning("%s prefers other processes, because the health check fails.", self._title)
        self._is_healthy = is_healthy

    async def _monitor(self, health: HealthCheck) -> None:
        looks = 0
        while True:
            await asyncio.sleep(1)
            await self._check(health)
            if not self._is_healthy and self._waiting and not self._waiting.expired():
                self._waiting.reschedule(0)
            try:
                has_successor = not self._is_healthy and self.is_leader and (await self._queue())["waiters"] > 0
            except QuorateError:
                has_successor = False
            looks = looks + 1 if has_successor else 0
            if looks >= _LOOKS and self._term:
                self._term._ask_to_stop()

    async def _queue(self) -> Json:
        return (await self._runtime.http.call("GET locks", {"path": self._request.place}, self._runtime.timeout)).body

    async def _attempt(self, activity: Activity[None]) -> None:
        if self._loop and self._loop.is_closed():
            self._end()
            return
        # Without a wait, the first request shows at once whether this client may take part.
        # An unhealthy process never waits, because the leader takes each waiter as healthy.
        if not activity.ready.done() or not self._is_healthy:
            if self._is_healthy or not (await self._queue())["holders"]:
                with contextlib.suppress(LockTimeoutError):
                    return await self._serve(dataclasses.replace(self._request, timeout=0), activity)
            self._works(activity)
        if self._is_healthy:
            try:
                async with asyncio.timeout(None) as self._waiting:
                    await self._serve(self._request, activity)
            except TimeoutError:
                if self._is_healthy:
                    raise
            finally:
                self._waiting = None

    async def _serve(self, request: Request, activity: Activity[None]) -> None:
        async with request.hold() as term:
            self._waiting = None
            self._term = term
            self._works(activity)
            request.enclose(term)
            work = asyncio.create_task(self._work(term))
            try:
                await asyncio.wait([work, asyncio.wrap_future(term._stop)], return_when=asyncio.FIRST_COMPLETED)
                await self._await_application(asyncio.shield(work), _STOP)
            finally:
                term._ask_to_stop()
                await self._await_application(work, _STOP)
                term._is_released = True

    async def _work(self, term: Grant) -> None:
        async def observed(work: Awaitable[object]) -> None:
            term._calls.observe(asyncio.get_running_loop())
            await work

        def lead() -> object:
            if self._loop:
                term._calls.observe(self._loop)
            work = self._lead(term)
            return observed(work) if inspect.isawaitable(work) else work

        term._calls.awaits_all = True
        try:
            await self._call(lead, stop=term._stop)
        except Exception as error:
            term._was_cancelled = isinstance(error, (Interrupted, *CANCELLATIONS))
            if not (term._stop.done() and isinstance(error, GrantLostError | Interrupted)):
                log.exception("The leader of %s has failed, and steps down.", term.path)


class Leader(Follower[str | None]):
    """Follows the leader of an election without taking part. See `Quorate.leader`."""

    def __init__(self, runtime: Runtime, path: str, on_change: Callable[[str | None], object] | None) -> None:
        query = {"path": runtime.namespace + path}
        super().__init__(runtime, f"The observer of {path}", "GET elections", query, on_change)
        self._name: str | None = None

    @property
    def name(self) -> str | None:
        """The name of the last known leader, or None if there was none."""
        if not self._revision:
            raise self._not_started()
        return self._name

    def _take(self, state: Json) -> str | None:
        self._name = state.get("leader", {}).get("owner")
        return self._name
