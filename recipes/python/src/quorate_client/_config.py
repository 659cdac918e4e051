import asyncio
import contextlib
import os
import socket
from collections.abc import Callable, Coroutine
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

from . import _arguments as check
from ._safe_time import SafeTime
from ._errors import InvalidValueError, QuorateError, UnavailableError, UnreadableError, log
from ._health import HealthCheck, health_of
from ._http import Answer, Json
from ._job import Job, replace
from ._runtime import Activity, Runtime
from ._secrets import Secrets

T = TypeVar("T")

RequestCounts = Callable[[], tuple[int, int]]


@dataclass(frozen=True)
class _Parsed(Generic[T]):
    source: Json | None
    value: T


def _kind_of(error: Exception) -> str:
    """Returns a reason for other clients. The message of a parser can quote a password."""
    return str(error) if isinstance(error, UnreadableError) else f"{type(error).__name__}; see the log of the process"


class _Reader:
    """A reader of the HTTP API, which stays at one server."""

    def __init__(self, runtime: Runtime, opened: Answer) -> None:
        self._runtime = runtime
        self._opened = opened
        self._last_task = 0
        self._pid = os.getpid()  # A stage has not chosen a forked child.
        self.safe_until = opened.safe_until
        self.newest: Json | None = None
        self.on_poll: Callable[[bool], None] = lambda ready: None

    def allows(self, candidate: Json | None) -> bool:
        """Whether a candidate may be used now. The listener may still be busy with it after its rollback."""
        return self.safe_until.left() > 0 and candidate == self.newest and self._pid == os.getpid()

    def send(self, action: str, timeout: float, wait: float = 0, **fields: object) -> Coroutine[Any, Any, Answer]:
        fields["reader"] = self._opened.body["reader"]
        route = f"POST config/readers/{action}"
        return self._runtime.http.call(route, fields, timeout, wait=wait, only=self._opened.server)

    async def next_task(self) -> Json:
        while True:
            wait = max(0, self.safe_until.left()) / 3
            polled = await self.send("poll", 2 * wait, wait, afterTask=self._last_task, waitMillis=int(1000 * wait))
            if self.safe_until.left() <= 0:
                raise UnavailableError("The reader has lost contact with its server.")
            self.safe_until = polled.safe_until
            self.on_poll(polled.body["ready"])
            if task := polled.body.get("task"):
                self._last_task = task["id"]
                return dict(task)

    async def answer(self, task: Json, problem: str | None, **fields: Any) -> None:
        fields |= {"problem": problem} if problem else {}
        with contextlib.suppress(QuorateError):  # The next poll fails too.
            await self.send("answer", self._runtime.ttl, task=task["id"], **fields)


class Config(Job, Generic[T]):
    """Keeps the last valid configuration, and takes part in rollouts. See `Quorate.config`."""

    problem: str | None
    """Why the newest values were rejected, or None if they are in use."""

    _ONLY_READS = True

    def __init__(
        self,
        runtime: Runtime,
        secrets: Secrets,
        process: Json,
        paths: list[str],
        parse: Callable[[dict[str, str]], T],
        default: tuple[T, ...],
        on_change: Callable[[T], object] | None,
        health: HealthCheck | None,
        requests: RequestCounts | None,
    ) -> None:
        super().__init__(runtime, f"The configuration {', '.join(paths)}")
        check.function("on_change", on_change, optional=True)
        check.function("health", health, optional=True)
        check.function("requests", requests, optional=True)
        self.problem = None
        self._fault: str | None = None
        self._requests = requests
        self._was_read = False
        # The changes with which the process has started, until they are stored. None is a deletion.
        self._unstored: Json = {}
        # The values of an earlier ensemble, which the present one lacks.
        self._ensemble, self._kept = "", dict[str, Any]()
        self._secrets = secrets
        self._process = process
        self._paths = paths
        self._parse = parse
        self._on_change = on_change
        self._health = health
        self._last_valid = _Parsed(None, default[0]) if default else None
        # A candidate comes with its reader. One field keeps the pair consistent.
        self._in_use: tuple[_Parsed[T] | None, _Reader | None] = (None, None)

    @property
    def value(self) -> T:
        """The present value. It comes from memory, so read it for each use."""
        self._runtime.catch_up()
        parsed, reader = self._in_use
        if parsed and reader and not reader.allows(parsed.source):
            parsed = self._last_valid or parsed
        if parsed is None:
            raise self._not_started()
        self._was_read = self._was_read or parsed is self._in_use[0]
        return parsed.value

    async def _run(self, activity: Activity[None]) -> None:
        self._updates: asyncio.Queue[tuple[Json, _Reader | None]] = asyncio.Queue()
        self._answers: set[asyncio.Task[None]] = set()
        self._applying = asyncio.Lock()
        applier = asyncio.create_task(self._apply_all(activity))
        if self in self._runtime.unready:
            self._beside(self._await_health())
        try:
            await super()._run(activity)
        finally:
            if self._in_use[1]:
                with contextlib.suppress(TimeoutError):
                    async with asyncio.timeout(self._runtime.ttl), self._applying:
                        applier.cancel()
                        await self._restore()
            applier.cancel()

    async def _attempt(self, activity: Activity[None]) -> None:
        runtime = self._runtime
        fields = {
            **self._process,
            "paths": [runtime.namespace + path for path in self._paths],
            "name": runtime.name,
            "ttlMillis": int(runtime.ttl * 1000),
            "validates": True,
            "checksHealth": self._health is not None,
            "host": socket.gethostname(),
            "starting": self._in_use[0] is None,
        }
        opened = await runtime.http.call("POST config/readers/open", fields, runtime.timeout)
        if opened.body["ensemble"] != self._ensemble:
            self._ensemble = opened.body["ensemble"]
            self._kept = dict((self._last_valid and self._last_valid.source) or {})
        if "reader" not in opened.body:
            self._warn(opened.body["warning"])
            if fields["starting"]:
                runtime.unready.discard(self)  # Stored values need no rollout.
            return replace(self._updates, (self._with_kept({**opened.body, "kind": "apply"}), None))
        reader = _Reader(runtime, opened)
        if fields["starting"]:
            reader.on_poll = lambda ready: (runtime.unready.discard if ready else runtime.unready.add)(self)
        stored = None
        try:
            while True:
                task = self._with_kept(await reader.next_task())
                if task["kind"] == "apply":
                    stored, reader.newest = task.get("stored"), task["values"]
                    replace(self._updates, (task, reader))
                else:
                    self._beside(self._judge(task, reader))
        except UnavailableError as error:
            self._warn(str(error))  # Only this server has failed, so even the start goes on.
        finally:
            reader.safe_until = SafeTime(0, 0)
            if stored is not None:
                replace(self._updates, ({"values": stored}, None))
            for each in self._answers:
                each.cancel()
            runtime.clean_up(reader.send("close", 1))

    def _with_kept(self, task: Json) -> Json:
        """Adds the values that are missing only because the ensemble is another one, for example an empty one."""
        if task["kind"] == "apply" and self._kept:
            stored = task["stored" if "stored" in task else "values"]
            self._kept = {path: it for path, it in self._kept.items() if path not in stored}
            if self._kept:
                log.warning("%s keeps %s, which another ensemble lacks.", self._title, ", ".join(self._kept))
        return task | {name: self._kept | task[name] for name in ("values", "stored") if name in task}

    async def _await_health(self) -> None:
        """A child that was forked during a start with a candidate has no rollout that could declare it ready."""
        while await self._check_health():
            await asyncio.sleep(1)
        self._runtime.unready.discard(self)

    def _beside(self, work: Coroutine[Any, Any, None]) -> None:
        task = asyncio.create_task(work)
        self._answers.add(task)
        task.add_done_callback(self._answers.discard)

    async def _judge(self, task: Json, reader: _Reader) -> None:
        if task["kind"] != "check":
            return await reader.answer(task, await self._check_health(), **await self._activity_so_far())
        fault = None
        try:
            await self._read(task["values"])
        except Exception as error:
            log.warning("%s refuses a proposed value: %s", self._title, self._secrets.describe(error))
            fault = _kind_of(error)
        await reader.answer(task, fault)

    async def _check_health(self) -> str | None:
        try:
            health = health_of(await self._call(self._health)) if self._health else "UP"
        except Exception as error:
            log.warning("%s has a health check that fails: %s", self._title, self._secrets.describe(error))
            return _kind_of(error)
        return None if health == "UP" else f"the process is {health}"

    async def _activity_so_far(self) -> Json:
        fields: Json = {"used": self._was_read or self._on_change is not None}
        fields["needsRestart"] = bool(self._unstored) or self in self._runtime.unready
        try:
            if self._requests:
                fields["served"], fields["failed"] = (int(count) % 2**31 for count in await self._call(self._requests))
            elif self._runtime.has_forked:
                fields["served"] = 0  # The workers of a server such as gunicorn serve in its place.
        except Exception as error:
            log.warning("%s cannot count the requests: %r", self._title, error)
        return fields

    async def _read(self, values: Json) -> _Parsed[T]:
        def parse() -> T:
            texts = {}
            for path, content in values.items():
                if "value" not in content:
                    raise UnreadableError(f"Expected UTF-8 in {path}, found other data.")
                texts[path.removeprefix(self._runtime.namespace)] = self._secrets.reveal(path, content["value"])
            return self._parse(texts)

        for known in (self._in_use[0], self._last_valid):
            if known and known.source == values:
                return known
        return _Parsed(values, await self._call(parse))

    async def _apply_all(self, activity: Activity[None]) -> None:
        """Runs beside the polls, so that slow callbacks do not cost the contact."""
        while True:
            task, reader = await self._updates.get()
            async with self._applying:
                values, stored = task["values"], task["stored" if "stored" in task else "values"]
                self._unstored = {path: it for path, it in self._unstored.items() if stored.get(path) != it}
                if "stored" in task and not self._in_use[0]:
                    self._unstored = {at: values.get(at) for at in values | stored if values.get(at) != stored.get(at)}
                    with contextlib.suppress(Exception):  # A start with a candidate needs a value to return to.
                        self._last_valid = await self._read(stored)
                update = self._apply(values, reader if "stored" in task else None)
                await self._await_application(update, "parse or on_change")
            if reader:
                self._beside(reader.answer(task, self._fault, **await self._activity_so_far()))
            if self._in_use[0] is None and not activity.ready.done():
                activity.ready.set_exception(InvalidValueError(f"{self._title} is invalid: {self.problem}"))
            elif reader:
                self._works(activity)
            else:
                activity.report(None)

    async def _apply(self, values: Json, trial: _Reader | None) -> None:
        try:
            parsed = await self._read(values)
            if trial and not trial.allows(values):
                return
            await self._switch(parsed, trial)
            self.problem = self._fault = None
            if trial is None:
                self._last_valid = parsed
        except Exception as error:
            problem, self.problem = self.problem, self._secrets.describe(error)
            self._fault = _kind_of(error)
            if problem != self.problem:
                log.warning("%s has rejected a value: %s", self._title, self.problem)
            await self._restore()

    async def _switch(self, parsed: _Parsed[T] | None, trial: _Reader | None) -> None:
        before, self._in_use = self._in_use[0], (parsed, trial)
        self._was_read = self._was_read and parsed is before
        if parsed and parsed is not before and self._on_change:
            await self._call(self._on_change, parsed.value)

    async def _restore(self) -> None:
        try:
            await self._switch(self._last_valid, None)
        except Exception as error:
            log.error("%s could not restore its last valid value: %s", self._title, self._secrets.describe(error))
