import asyncio
import json
import random
import ssl
from dataclasses import dataclass
from time import monotonic
from typing import Any

import aiohttp

from ._errors import RefusedError, UnavailableError, log
from ._settings import Credentials

Json = dict[str, Any]

_PATIENCE = 2.0
_FAILURES_AT_ONE_SERVER = 3
_DETOURS = 50


@dataclass(frozen=True)
class Answer:
    body: Json
    server: int
    sent: float

    @property
    def safe_until(self) -> float:
        """Counts from the request, because the answer may have been delayed."""
        return self.sent + int(self.body["safeForMillis"]) / 1000


class _Misdirected(OSError):
    """A load balancer has chosen another server than the one that knows the reader."""


class Http:
    """Sends requests that are safe to repeat. Confined to the event loop of the library."""

    def __init__(self, servers: list[str], credentials: Credentials) -> None:
        self._servers = servers
        self._credentials = credentials
        self._current = random.SystemRandom().randrange(len(servers))
        self._patience = _PATIENCE
        self._session: aiohttp.ClientSession | None = None

    def fit_to(self, ttl: float) -> None:
        """Leaves a silent server early enough to save a lease with this time to live."""
        self._patience = min(_PATIENCE, ttl / 5)

    async def call(
        self, route: str, fields: Json, timeout: float, *, wait: float = 0, only: int | None = None
    ) -> Answer:
        """Returns the first answer within `wait + timeout` seconds. The server may hold it back for `wait`.

        If a server is silent, the next one gets a copy. The earlier attempts go on, because their servers may
        only be slow. With `only`, all attempts go to that server.
        """
        end = monotonic() + wait + timeout
        count = len(self._servers)
        first = self._current
        attempts: dict[asyncio.Task[Answer], int] = {}
        reasons: dict[int, str] = {}
        started = failures = detours = untrusted = 0
        due = 0.0
        try:
            while (now := monotonic()) < end:
                if now >= due:
                    server = (first + started) % count if only is None else only
                    if only is None:
                        self._current = server
                    due = now + wait + min(self._patience, timeout / 4) * 2 ** (len(attempts) // count)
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
                attempt.add_done_callback(lambda ended: ended.cancelled() or ended.exception())
        found = "; ".join(f"{self._servers[server]}: {reason}" for server, reason in reasons.items())
        raise UnavailableError(f"No server has completed {route} ({found or 'no time was left'}).")

    async def _send(self, server: int, route: str, fields: Json) -> Answer:
        if self._session is None:
            # With a limit of connections, waiters could keep a holder from renewing its lock.
            connector = aiohttp.TCPConnector(limit=0, ttl_dns_cache=1)
            self._session = aiohttp.ClientSession(connector=connector, timeout=aiohttp.ClientTimeout())
        self._credentials.refresh()
        context = self._credentials.context
        method, endpoint = route.split()
        options: Json = {"params" if method == "GET" else "json": fields, **({"ssl": context} if context else {})}
        url = f"{'https' if context else 'http'}://{self._servers[server]}/v1/{endpoint}"
        sent = monotonic()
        async with self._session.request(
            method, url, headers=self._credentials.headers, allow_redirects=False, **options
        ) as response:
            status, data = response.status, await response.read()
        try:
            body = json.loads(data)
        except ValueError:
            body = None
        if not isinstance(body, dict) or (status != 200 and "code" not in body):
            raise OSError(f"expected an answer of Quorate, found the status {status} with {data[:100]!r}")
        if status == 200:
            return Answer(body, server, sent)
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
