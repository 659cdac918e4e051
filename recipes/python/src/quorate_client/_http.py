import asyncio
import contextlib
import json
import math
import random
import ssl
from collections import defaultdict
from dataclasses import dataclass
from time import monotonic
from typing import Any

import aiohttp

from ._safe_time import SafeTime
from ._errors import OutcomeUnknownError, RefusedError, UnavailableError, has_code, log
from ._settings import Credentials

Json = dict[str, Any]

_PATIENCE = 2.0
_FAILURES_AT_ONE_SERVER = 3
_DETOURS = 50
_REQUESTS = 16
_OPENING = 4
_COPY_INTERVAL = 0.5
_RECENT = 0.5
_UNTIL_UPGRADE = 60


@dataclass(frozen=True)
class Answer:
    body: Json
    server: int
    safe_until: SafeTime
    """Counts from the request, because the answer may have been delayed."""


class _Misdirected(OSError):
    """A load balancer has chosen another server than the one that knows the reader or the consumer."""


def ignore_failure(task: asyncio.Future[Any]) -> object:
    return task.cancelled() or task.exception()


def _is_renewal(route: str) -> bool:
    return route.endswith(("/renew", "/poll"))


class Http:
    """Sends requests that are safe to repeat, and paces bursts. Confined to the event loop of the library.

    Renewals share no limit with other requests. A request that can wait for another client has no queue, or waiters
    could keep a holder from its release. See ADR 0052.
    """

    def __init__(self, servers: list[str], credentials: Credentials) -> None:
        self._servers = servers
        self._credentials = credentials
        self._current = random.SystemRandom().randrange(len(servers))
        self._patience = _PATIENCE
        self._session: aiohttp.ClientSession | None = None
        self._last_answers = [0.0 for _ in servers]
        self._queues: dict[str, asyncio.Semaphore] = defaultdict(lambda: asyncio.Semaphore(_REQUESTS))
        # The keys of these two tell renewals from other requests.
        self._opening: dict[tuple[int, bool], asyncio.Semaphore] = defaultdict(lambda: asyncio.Semaphore(_OPENING))
        self._next_copy = {True: 0.0, False: 0.0}
        self._is_older_until = 0.0

    @property
    def has_older_server(self) -> bool:
        """Whether a server has lately refused a field that only saves time."""
        return monotonic() < self._is_older_until

    def is_refused_as_unknown(self, error: BaseException, *fields: str) -> bool:
        """Returns whether an error says that an older server does not know one of these fields."""
        if not has_code(error, "invalid-request") or not any(str(error).endswith(f"found '{it}'.") for it in fields):
            return False
        self._is_older_until = monotonic() + _UNTIL_UPGRADE
        return True

    def fit_to(self, ttl: float) -> None:
        """Leaves a silent server early enough to save a lease with this time to live."""
        self._patience = min(_PATIENCE, ttl / 5)

    async def call(
        self,
        route: str,
        fields: Json,
        timeout: float,
        *,
        wait: float = 0,
        only: int | None = None,
        deadline: float = math.inf,
    ) -> Answer:
        """Returns the first answer within `wait + timeout` seconds. The server may hold it back for `wait`.

        If a server is silent, the next one gets a copy. The earlier attempts go on, because their servers may
        only be slow. With `only`, all attempts go to that server. The time in the queue of a route does not count
        while the servers answer other requests. Only the `deadline` limits it.
        """
        began = monotonic()
        if wait or _is_renewal(route) or route.endswith("/acquire"):
            return await self._race(route, fields, began + wait + timeout, wait, only)
        try:
            async with asyncio.timeout_at(deadline) as queued, self._queues[route]:
                queued.reschedule(None)
                end = min(deadline, max(began, *self._last_answers) + timeout)
                return await self._race(route, fields, end, 0, only)
        except TimeoutError:
            raise UnavailableError("No server has completed the earlier requests of this process in time.") from None

    async def call_once(self, route: str, fields: Json, timeout: float) -> Answer:
        """Sends a request that must not be repeated. Unless a server has just answered, a read finds one first."""
        began = monotonic()
        async with self._queues[route]:
            end = max(began, *self._last_answers) + timeout
            while True:
                if monotonic() - self._last_answers[self._current] > _RECENT:
                    with contextlib.suppress(RefusedError):
                        await self._race("GET znodes", {"path": fields["path"]}, end, 0, None)
                server = self._current
                try:
                    async with asyncio.timeout(timeout):
                        return await self._send(server, route, fields)
                except (aiohttp.ClientError, OSError) as error:
                    self._last_answers[server] = -math.inf
                    if not isinstance(error, aiohttp.ClientConnectorError):
                        reason = f"{self._servers[server]}: {str(error) or type(error).__name__}"
                        raise OutcomeUnknownError(f"{route} may have taken effect or not ({reason}).") from None

    def _may_copy(self, route: str, server: int, halfway: float) -> bool:
        """A server that answers other requests is only slow, and many copies would slow it further."""
        if _is_renewal(route) and monotonic() >= halfway:
            return True  # Behind a load balancer, the other answers can come from other servers.
        if is_due := monotonic() >= self._next_copy[_is_renewal(route)]:
            self._next_copy[_is_renewal(route)] = monotonic() + _COPY_INTERVAL
        return is_due or monotonic() - self._last_answers[server] >= self._patience

    async def _race(self, route: str, fields: Json, end: float, wait: float, only: int | None) -> Answer:
        patience = min(self._patience, (end - wait - monotonic()) / 4)
        count, halfway = len(self._servers), (monotonic() + end) / 2
        first = self._current
        attempts: dict[asyncio.Task[Answer], int] = {}
        reasons: dict[int, str] = {}
        started = failures = detours = untrusted = 0
        due = 0.0
        try:
            while (now := monotonic()) < end:
                if now >= due and attempts and not self._may_copy(route, list(attempts.values())[-1], halfway):
                    due = now + _COPY_INTERVAL
                elif now >= due:
                    server = (first + started) % count if only is None else only
                    if only is None:
                        self._current = server
                    due = now + wait + patience * 2 ** (len(attempts) // count)
                    attempts[asyncio.create_task(self._send(server, route, fields))] = server
                    reasons.setdefault(server, "no answer")
                    started += 1
                pause = min(due, end) - now
                if not attempts:
                    await asyncio.sleep(pause)
                    continue
                done, _ = await asyncio.wait(attempts, timeout=pause, return_when=asyncio.FIRST_COMPLETED)
                for attempt in done:
                    server = attempts.pop(attempt)
                    try:
                        answer = attempt.result()
                    except (aiohttp.ClientError, OSError) as error:
                        reasons[server] = str(error) or type(error).__name__
                        log.debug("%s has failed at %s: %s", route, self._servers[server], reasons[server])
                        detours += isinstance(error, _Misdirected)
                        failures += not isinstance(error, _Misdirected)
                        untrusted += isinstance(error, ssl.CertificateError)
                        due = monotonic() + min(0.25, 0.05 * (failures // count))
                    else:
                        if started > 1 and only is None:
                            self._current = server
                        return answer
                has_left = only is not None and (failures >= _FAILURES_AT_ONE_SERVER or detours >= _DETOURS)
                if has_left or untrusted == started >= count:
                    break
        finally:
            for attempt in attempts:
                attempt.cancel()
                attempt.add_done_callback(ignore_failure)
        found = "; ".join(f"{self._servers[server]}: {reason}" for server, reason in reasons.items())
        raise UnavailableError(f"No server has completed {route} ({found or 'no time was left'}).")

    async def _send(self, server: int, route: str, fields: Json) -> Answer:
        if self._session is None:
            # The limit of aiohttp counts the connections of waiters, and knows no priority.
            connector, trace = aiohttp.TCPConnector(limit=0, ttl_dns_cache=1), aiohttp.TraceConfig()
            trace.on_request_headers_sent.append(lambda _, context, __: context.trace_request_ctx.aclose())
            self._session = aiohttp.ClientSession(
                connector=connector, timeout=aiohttp.ClientTimeout(), trace_configs=[trace]
            )
        self._credentials.refresh()
        context = self._credentials.context
        method, endpoint = route.split()
        options: Json = {"params" if method == "GET" else "json": fields, **({"ssl": context} if context else {})}
        url = f"{'https' if context else 'http'}://{self._servers[server]}/v1/{endpoint}"
        async with contextlib.AsyncExitStack() as until_connected:
            await until_connected.enter_async_context(self._opening[server, _is_renewal(route)])
            options |= {"headers": self._credentials.headers, "trace_request_ctx": until_connected}
            sent = SafeTime.now()
            async with self._session.request(method, url, allow_redirects=False, **options) as response:
                status, data = response.status, await response.read()
        try:
            body = json.loads(data)
        except ValueError:
            body = None
        if not isinstance(body, dict) or (status != 200 and "code" not in body):
            raise OSError(f"expected an answer of Quorate, found the status {status} with {data[:100]!r}")
        if status < 500:
            self._last_answers[server] = monotonic()
        if status == 200:
            return Answer(body, server, sent.plus(body.get("safeForMillis", 0) / 1000))
        if status == 421:
            raise _Misdirected(body.get("detail"))
        if status in (408, 502, 503, 504):
            raise OSError(body.get("detail"))
        if status in (429, 500):  # The next request may have more luck at another server.
            self._current = (server + 1) % len(self._servers)
        raise RefusedError(body["code"], body.get("detail", ""))

    async def close(self) -> None:
        if self._session:
            await self._session.close()
