import asyncio
import contextlib
import dataclasses
from collections.abc import Callable

from ._errors import GrantLostError, LockTimeoutError, QuorateError, log
from ._health import HealthCheck, Probe
from ._http import Json
from ._job import Follower, Job
from ._lock import Grant, Request
from ._loop import Interrupted
from ._runtime import Activity, Runtime

_STOP = "its leader to stop. A plain function must ask term.wait(). If it hangs, use 'quorate break'"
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
        self._waiting: asyncio.Timeout | None = None

    @property
    def is_leader(self) -> bool:
        """Whether this process has a term whose safe time is not over."""
        return self._term is not None and not self._term._problem()

    async def _run(self, activity: Activity[None]) -> None:
        probe = Probe(self, self._health, _HEALTH_TIMEOUT)
        await self._check(probe)
        monitor = asyncio.create_task(self._monitor(probe))
        try:
            await super()._run(activity)
        finally:
            monitor.cancel()

    async def _check(self, probe: Probe) -> None:
        is_healthy = await probe.ask() == "UP"
        if self._is_healthy and not is_healthy:
            log.warning("%s prefers other processes, because the health check fails.", self._title)
        self._is_healthy = is_healthy

    async def _monitor(self, probe: Probe) -> None:
        looks = 0
        while True:
            await asyncio.sleep(1)
            await self._check(probe)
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
            term._enclose()
            work = asyncio.create_task(self._work(term))
            try:
                await asyncio.wait((work, asyncio.wrap_future(term._stop)), return_when=asyncio.FIRST_COMPLETED)
                await self._await_application(asyncio.shield(work), _STOP)
            finally:
                term._ask_to_stop()
                term._end(await self._await_application(work, _STOP))

    async def _work(self, term: Grant) -> Exception | None:
        try:
            await self._call(self._lead, term, stop=term._stop)
        except Exception as error:
            if not (term._stop.done() and isinstance(error, GrantLostError | Interrupted)):
                log.exception("The leader of %s has failed, and steps down.", term.path)
            return error
        return None


class Leader(Follower[str | None]):
    """Follows the leader of an election without taking part. See `Quorate.leader`."""

    def __init__(self, runtime: Runtime, path: str, on_change: Callable[[str | None], object] | None) -> None:
        query = {"path": runtime.namespace + path}
        super().__init__(runtime, f"The observer of {path}", "GET elections", query, on_change)
        self._name: str | None = None

    @property
    def name(self) -> str | None:
        """The name of the last known leader, or None if there was none."""
        self._require_state()
        return self._name

    def _take(self, state: Json) -> str | None:
        self._name = state.get("leader", {}).get("owner")
        return self._name
