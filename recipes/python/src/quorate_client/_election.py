import asyncio
import contextlib
import dataclasses
import inspect
from collections.abc import Awaitable, Callable

from ._errors import GrantLostError, LockTimeoutError, log
from ._http import Json
from ._job import Follower, Job
from ._lock import CANCELLATIONS, Grant, Request
from ._runtime import Activity, Interrupted, Runtime

_STOP = "its leader to stop. A plain function must ask term.wait()"


class Election(Job):
    """Takes part in an election, and runs a function during each term. See `Quorate.election`."""

    def __init__(self, request: Request, lead: Callable[[Grant], object]) -> None:
        super().__init__(request.runtime, f"The election {request.path}")
        self._request = request
        self._lead = lead
        self._term: Grant | None = None

    @property
    def is_leader(self) -> bool:
        """Whether this process has a term whose safe time is not over."""
        return self._term is not None and not self._term._problem()

    async def _attempt(self, activity: Activity[None]) -> None:
        if self._loop and self._loop.is_closed():
            self._end()
            return
        if not activity.ready.done():
            # Without a wait, the first request shows at once whether this client may take part.
            with contextlib.suppress(LockTimeoutError):
                return await self._serve(dataclasses.replace(self._request, timeout=0), activity)
            self._works(activity)
        await self._serve(self._request, activity)

    async def _serve(self, request: Request, activity: Activity[None]) -> None:
        async with request.hold() as term:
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
