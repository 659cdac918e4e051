import asyncio
import uuid
from collections.abc import Awaitable, Callable
from typing import Literal

from ._errors import QuorateError, RefusedError, has_code, log
from ._http import Json
from ._job import Job
from ._lease import Lease
from ._runtime import Activity, Runtime

Health = Literal["UP", "DEGRADED", "DOWN"]
HealthCheck = Callable[[], bool | Health | Awaitable[bool | Health]]

_CHECK_INTERVAL = 1
_CHECK_TIMEOUT = 5


def health_of(result: object) -> str:
    if isinstance(result, bool):
        return "UP" if result else "DOWN"
    if result in ("UP", "DEGRADED", "DOWN"):
        return str(result)
    raise TypeError(f"Expected a bool, 'UP', 'DEGRADED' or 'DOWN' from the health check, found {result!r}.")


class Registration(Job):
    """Keeps an instance registered. Its end drains the instance, and then removes it. See `Quorate.register`."""

    def __init__(
        self, runtime: Runtime, service: Json, instance: Json, health: HealthCheck | None, drain_timeout: float
    ) -> None:
        super().__init__(runtime, f"The instance {instance['id']} of {service['service']}")
        self._service = service
        # With the same registration, an operator's override survives a lost lease.
        self._instance = {**instance, "registration": str(uuid.uuid4())}
        self._health = health
        self._drain_timeout = drain_timeout
        self._check: asyncio.Task[str] | None = None
        self._failure = ""
        self._revision = ""

    def _after_fork(self) -> None:
        self._check = None
        super()._after_fork()

    async def _attempt(self, activity: Activity[None]) -> None:
        health = await self._check_health()
        lease = await Lease.create(self._runtime, self._runtime.timeout)
        renewals = asyncio.create_task(self._renew(lease))
        self._revision = ""
        try:
            await self._change("register", lease, {**self._instance, "health": health}, self._runtime.timeout)
            self._works(activity)
            await self._report_health(activity, lease, renewals, health)
        except RefusedError as error:
            if error.code == "already-exists":
                activity.report(None)  # After a crash, the earlier instance stays until its lease ends.
            raise
        except asyncio.CancelledError:
            await self._drain(lease)
            raise
        finally:
            renewals.cancel()
            await lease.revoke()

    async def _renew(self, lease: Lease) -> None:
        """Returns when the lease has ended. It can outlast an outage, so only a server can tell."""
        while True:
            await asyncio.sleep(lease.ttl / 5)
            try:
                await self._runtime.http.call("POST leases/renew", {"lease": lease.id}, lease.ttl)
            except QuorateError as error:
                self._warn(str(error))
                if has_code(error, "lease-ended"):
                    return

    async def _report_health(
        self, activity: Activity[None], lease: Lease, renewals: asyncio.Task[None], stored: str | None
    ) -> None:
        while not (await asyncio.wait([renewals], timeout=_CHECK_INTERVAL))[0]:
            health = await self._check_health()
            try:
                if health != stored:
                    stored = None  # A request without an answer may have taken effect.
                    await self._change("register", lease, {**self._instance, "health": health}, lease.ttl)
                    stored = health
                    self._works(activity)
            except QuorateError as error:
                self._warn(str(error))

    async def _check_health(self) -> str:
        """A check that hangs counts as DOWN, and the next one waits for its end."""
        if self._runtime.unready:
            return self._down("The process has started with the values of a rollout, and is not ready.")
        if self._check is None or self._check.done():
            self._check = asyncio.create_task(self._run_check())
        await asyncio.wait([self._check], timeout=_CHECK_TIMEOUT)
        return self._check.result() if self._check.done() else self._down(f"It takes over {_CHECK_TIMEOUT} s.")

    async def _run_check(self) -> str:
        try:
            health = health_of(await self._call(self._health)) if self._health else "UP"
        except Exception as error:
            return self._down(repr(error))
        self._failure = ""
        return health

    def _down(self, reason: str) -> str:
        if reason != self._failure:
            log.warning("%s is DOWN, because its health check fails: %s", self._title, reason)
        self._failure = reason
        return "DOWN"

    async def _drain(self, lease: Lease) -> None:
        try:
            # The first request does not wait for the callers, so it notices an outage early.
            for wait in (0, self._drain_timeout) if self._revision else ():
                drained = await self._change("drain", lease, {"waitMillis": int(1000 * wait)}, lease.ttl / 2, wait)
                if wait and (callers := drained.get("callers", {}).get("unconfirmed")):
                    log.warning("%s may still get calls from %s.", self._title, ", ".join(callers))
        except QuorateError as error:
            log.warning("%s could not be drained: %s", self._title, error)

    async def _change(self, action: str, lease: Lease, fields: Json, timeout: float, wait: float = 0) -> Json:
        http, own = self._runtime.http, self._instance["id"]
        while True:
            condition = {"ifRevision": self._revision} if self._revision else {}
            request = {**self._service, "id": own, "lease": lease.id, **fields, **condition}
            try:
                changed = (await http.call(f"POST services/{action}", request, timeout, wait=wait)).body
                self._revision = changed["revision"]
                return changed
            except RefusedError as error:
                if error.code != "revision-mismatch":
                    raise
                instances = (await http.call("GET services/instances", self._service, timeout)).body["instances"]
                revision = next((each["revision"] for each in instances if each["id"] == own), "")
                if revision == self._revision:
                    raise
                self._revision = revision
