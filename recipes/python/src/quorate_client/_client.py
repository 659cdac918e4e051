import asyncio
import math
import os
from collections.abc import Callable, Mapping, Sequence
from types import EllipsisType
from typing import Any, Self, TypeVar, Unpack, overload

from . import _arguments as check
from ._codec import Codec
from ._config import Config, RequestCounts
from ._discovery import Discovery, Instance
from ._election import Election, Leader
from ._errors import UnreadableError
from ._health import HealthCheck
from ._http import Http, Json
from ._job import calling_job
from ._lock import Grant, Lock, Request, enclosing
from ._loop import refuse_event_loop
from ._queue import QueueOptions, WorkQueue
from ._registration import Registration
from ._runtime import Runtime
from ._secrets import Secrets
from ._settings import Credentials, File, parse_servers

T = TypeVar("T")


class Quorate:
    """A client for all threads and event loops of a process. It connects when it is first used.

    Each method returns an object for `with` or `async with`. All times are in seconds. Plain callbacks run on threads
    of their own. Coroutine functions run on the event loop that has started their job.

    Args:
        servers: Such as "n1,n2:2181,n3/namespace". The default is QUORATE_CONNECT, and then 127.0.0.1:2181.
        tls: A directory with ca.crt, tls.crt and tls.key, or a file with the authorities. The default is QUORATE_TLS.
        token_file: A file with a token. Without another login, the default is QUORATE_TOKEN_FILE.
        auth: "password:USER:PASSWORD" or "token:TOKEN". Without another login, the default is QUORATE_AUTH.
        name: The name of this process for operators. The default has the host and the process id.
        application: The name under which rollouts list this process.
        labels: Let a stage choose this process.
        secret_keys: Files with private keys from "quorate config keygen".
        ttl: How long locks and instances outlive a dead process. The servers limit it.
        request_timeout: How long a request tries to reach a server before it raises `UnavailableError`.
    """

    def __init__(
        self,
        servers: str | None = None,
        *,
        tls: File | None = None,
        token_file: File | None = None,
        auth: str | None = None,
        name: str | None = None,
        application: str = "",
        labels: Mapping[str, str] | None = None,
        secret_keys: File | Sequence[File] = (),
        ttl: float = 10,
        request_timeout: float = 30,
    ) -> None:
        connect = (os.environ.get("QUORATE_CONNECT") or "127.0.0.1") if servers is None else servers
        addresses, namespace = parse_servers(connect)
        credentials = Credentials(tls, token_file, auth)
        self._runtime = Runtime(
            lambda: Http(addresses, credentials),
            namespace,
            None if name is None else check.text("name", name, ".{1,255}", "1 to 255 characters"),
            check.seconds("ttl", ttl, 1, 600),
            check.seconds("request_timeout", request_timeout, 0.1),
        )
        self._secrets = Secrets([secret_keys] if isinstance(secret_keys, str | os.PathLike) else secret_keys)
        self._process = {
            "application": check.text("application", application, ".{0,255}", "up to 255 characters"),
            "labels": check.texts("labels", labels),
        }

    def lock(self, path: str, *, key: str | EllipsisType = ..., timeout: float | None = None) -> Lock:
        """Returns an exclusive lock. It is not reentrant: a nested block raises `RuntimeError`.

        Args:
            key: Selects a lock below the path. It may be any text, including user input.
            timeout: The longest wait, after which the block raises `LockTimeoutError` and does not run. With 0, it
                only takes a free lock. None waits without a limit.
        """
        # None is an error, so that a missing field cannot select another lock.
        child = None if key is ... else check.text("key", key)
        seconds = math.inf if timeout is None else check.seconds("timeout", timeout)
        return Lock(Request(self._runtime, "locks", check.path("path", path), child, seconds))

    def election(self, path: str, lead: Callable[[Grant], object], *, health: HealthCheck | None = None) -> Election:
        """Calls `lead` whenever this process is elected. When the call ends, the process queues again.

        If the term is lost or should end, a coroutine is cancelled. A plain function must ask `Grant.wait`.
        A cancelled term passes on after its safe time, or at once if the coroutine catches the cancellation.

        Args:
            health: Runs each second. While it fails or takes over 4 s, this process leads only if no healthy one can.
        """
        check.function("lead", lead)
        check.function("health", health, optional=True)
        return Election(Request(self._runtime, "elections", check.path("path", path)), lead, health)

    def leader(self, path: str, *, on_change: Callable[[str | None], object] | None = None) -> Leader:
        """Follows the name of the leader of an election."""
        return Leader(self._runtime, check.path("path", path), on_change)

    @property
    def is_ready(self) -> bool:
        """For a readiness probe. It is False after a start with the values of a rollout, unless `health` has passed."""
        return not self._runtime.unready

    def config(
        self,
        path: str,
        parse: Callable[[str], T],
        *,
        default: T | EllipsisType = ...,
        on_change: Callable[[T], object] | None = None,
        health: HealthCheck | None = None,
        requests: RequestCounts | None = None,
    ) -> Config[T]:
        """Follows one value. Without a valid value or a default, the start raises `InvalidValueError`.

        Args:
            parse: Gets the decrypted text, and raises an exception to reject it. It also checks proposed values, so
                it must have no side effects.
            default: Applies while no value is stored, and until the first valid one.
            on_change: Gets the first value and each later one. An exception rejects the value.
            health: Runs during a stage. If it gets worse, the release is rolled back.
            requests: Returns how many requests the process has served, and how many of them have failed.
        """
        check.function("parse", parse)
        defaults = () if isinstance(default, EllipsisType) else (default,)

        def parse_one(texts: dict[str, str]) -> T:
            if path in texts:
                return parse(texts[path])
            if defaults:
                return defaults[0]
            raise UnreadableError(f"{path} has no value.")

        paths = [check.path("path", path)]
        callbacks = on_change, health, requests
        return Config(self._runtime, self._secrets, self._process, paths, parse_one, defaults, *callbacks)

    def config_tree(
        self,
        paths: str | Sequence[str],
        parse: Callable[[dict[str, str]], T],
        *,
        on_change: Callable[[T], object] | None = None,
        health: HealthCheck | None = None,
        requests: RequestCounts | None = None,
    ) -> Config[T]:
        """Is like `config` for up to 16 values or folders. `parse` gets the texts of a whole release by their paths."""
        check.function("parse", parse)
        roots = [check.path("path", each) for each in ([paths] if isinstance(paths, str) else paths)]
        check.integer("a number of paths", len(roots), 1, 16)
        return Config(self._runtime, self._secrets, self._process, roots, parse, (), on_change, health, requests)

    def register(
        self,
        service: str,
        host: str,
        port: int,
        *,
        health: HealthCheck | None = None,
        scheme: str = "http",
        zone: str = "",
        weight: int = 1,
        attributes: Mapping[str, str] | None = None,
        drain_timeout: float = 10,
    ) -> Registration:
        """Registers an instance. Start it when your server listens, and stop it before your server.

        Workers that register the same address are one instance. It gets calls while any of them is healthy.

        Args:
            health: Runs each second. False, an exception or 5 s without a result keep the callers away.
            drain_timeout: How long the end waits for the callers to finish their calls.
        """
        check.function("health", health, optional=True)
        check.text("host", host, r"(?!0\.0\.0\.0$|::$)[\w.:-]+", "a name or an address that callers can reach")
        instance = {
            "id": f"{host}:{port}",
            "host": host,
            "port": check.integer("port", port, 1, 65535),
            "scheme": check.text("scheme", scheme),
            "zone": check.text("zone", zone, ".*"),
            "weight": check.integer("weight", weight, 0, 1_000_000),
            "attributes": check.texts("attributes", attributes),
        }
        drain_timeout = check.seconds("drain_timeout", drain_timeout, 0, 50)
        return Registration(self._runtime, self._service(service), instance, health, drain_timeout)

    def discover(self, service: str, *, on_change: Callable[[Sequence[Instance]], object] | None = None) -> Discovery:
        """Follows the instances of a service. Keep the result, and call its `pick` for each request."""
        return Discovery(self._runtime, self._service(service), on_change)

    @overload
    def queue(self, path: str, **options: Unpack[QueueOptions]) -> WorkQueue[Any]: ...

    @overload
    def queue(self, path: str, codec: Codec[T], **options: Unpack[QueueOptions]) -> WorkQueue[T]: ...

    def queue(self, path: str, codec: Codec[Any] = Codec.JSON, **options: Unpack[QueueOptions]) -> WorkQueue[Any]:
        """Returns a work queue, which the first put or consumer creates. Give it the same options everywhere."""
        return WorkQueue(self._runtime, check.path("path", path), codec, options)

    def _service(self, name: str) -> Json:
        return {"service": check.segment("service", name), "root": f"{self._runtime.namespace}/services"}

    def close(self) -> None:
        """Stops all jobs. A lock whose block still runs is lost, and passes on when that block has ended.

        This method waits without a limit for the calls of `Grant.to_thread`, unless one of them is the caller.
        """
        refuse_event_loop("await aclose()")
        closed = self._runtime.close()
        if not self._is_in_callback():
            closed.result()

    async def aclose(self) -> None:
        """Is `close` for asyncio."""
        closed = self._runtime.close()
        if not self._is_in_callback():
            await asyncio.wrap_future(closed)

    def _is_in_callback(self) -> bool:
        job = calling_job()
        is_in_call = any(each._request.runtime is self._runtime and each._is_in_call() for each in enclosing())
        return is_in_call or (job is not None and job._runtime is self._runtime)

    def __enter__(self) -> Self:
        refuse_event_loop("async with")
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()
