import asyncio
import base64
import contextlib
import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import Future
from datetime import datetime
from typing import Any, Generic, TypedDict, TypeVar, Unpack

from . import _arguments as check
from ._codec import Codec
from ._consumer import Consumer
from ._errors import GrantLostError, QueueFullError, RefusedError
from ._http import Json
from ._item import Item
from ._lock import Grant
from ._loop import refuse_event_loop
from ._runtime import Activity, Runtime

T = TypeVar("T")

_YEAR = 365 * 24 * 3600


class QueueOptions(TypedDict, total=False):
    """The keyword arguments of `Quorate.queue`."""

    max_attempts: int
    """An item becomes a dead letter after so many. The default is 10."""

    backoff: tuple[float, float]
    """The first and the longest pause after a failure. It doubles with each attempt, by default from 1 to 300 s."""

    max_hold: float
    """An attempt fails after so many seconds. By default there is no limit."""

    remember_ids: float
    """How long the id of an acknowledged item prevents a duplicate. The default is 300 s."""

    capacity: int
    """The most items that no consumer holds, with the dead letters. The default is 10,000."""

    capacity_bytes: int
    """The most data of the queue. The default is 4 MiB."""


class PutOptions(TypedDict, total=False):
    """The keyword arguments of `WorkQueue.put`."""

    priority: int
    """0 to 9, where higher ones go first. The default is 4."""

    delay: float
    """The seconds for which the item stays hidden."""

    time: datetime
    """The item stays hidden until the servers' clock shows this time. It needs a time zone."""

    id: str
    """The put does nothing if the queue has an item with this id, or has just finished one."""

    key: str
    """Items of one key run one at a time, in the order of their puts."""

    guard: Grant | Item[Any]
    """The put raises `GrantLostError` if the servers have ended this grant or delivery."""


class WorkQueue(Generic[T]):
    """A queue whose items Python, Node and Java share. See `Quorate.queue`. Thread-safe."""

    def __init__(self, runtime: Runtime, path: str, codec: Codec[T], options: QueueOptions) -> None:
        if not isinstance(codec, Codec):
            raise TypeError(f"Expected a Codec as codec, found {codec!r}.")
        _require_known(options, QueueOptions)
        self._runtime = runtime
        self._path = path
        self._codec = codec
        self._limits = _limits_of(options)
        self._attempts = _attempts_of(options)

    def put(self, value: T, **options: Unpack[PutOptions]) -> str:
        """Puts an item of at most 1,000,000 bytes, and returns its id when a majority of the servers has it on disk.

        Raises `QueueFullError` at a capacity. Without an `id`, it raises `OutcomeUnknownError` if the answer gets lost.
        With an `id`, it repeats the request, and you can do the same after `UnavailableError`.
        """
        return self.put_all([value], **options)[0]

    async def aput(self, value: T, **options: Unpack[PutOptions]) -> str:
        """Is `put` for asyncio."""
        return (await self.aput_all([value], **options))[0]

    def put_all(self, values: Sequence[T], **options: Unpack[PutOptions]) -> list[str]:
        """Is like `put` for up to 1,000 items with less than 1 MiB together. It puts all of them or none."""
        refuse_event_loop("await aput()")
        with self._putting(values, options) as ids:
            return ids.result()

    async def aput_all(self, values: Sequence[T], **options: Unpack[PutOptions]) -> list[str]:
        """Is `put_all` for asyncio."""
        with self._putting(values, options) as ids:
            return await asyncio.wrap_future(ids)

    def consumer(self, handle: Callable[[Item[T]], object], *, concurrency: int = 1) -> Consumer:
        """Calls `handle` for each item, with up to `concurrency` calls at a time. Its end waits for running calls.

        A call that returns acknowledges its item. After an exception, the item is retried, and finally becomes a dead
        letter. If the item is lost, a coroutine is cancelled. A plain function must ask `Item.remaining`.
        """
        check.function("handle", handle)
        check.integer("concurrency", concurrency, 1, 256)
        return Consumer(self._runtime, self._path, self._attempts, self._codec, handle, concurrency)

    @contextlib.contextmanager
    def _putting(self, values: Sequence[T], options: PutOptions) -> Iterator[Future[list[str]]]:
        if isinstance(values, str | bytes) or not isinstance(values, Sequence):
            raise TypeError(f"Expected a list as values, found {type(values).__name__}.")
        check.integer("a number of values", len(values), 0, 1 if "id" in options else 1000)
        shared = _fields_of(options)
        fields: Json = {"path": self._runtime.namespace + self._path, **self._limits}
        fields["items"] = [{"valueBase64": self._encode(each), **shared} for each in values]
        if "guard" in options:
            fields["guard"] = options["guard"].guard

        async def send(activity: Activity[list[str]]) -> None:
            activity.report(await self._send(fields, "id" in options) if fields["items"] else [])

        activity = self._runtime.spawn(send)
        try:
            yield activity.ready
        finally:
            self._runtime.prepare_for_uwsgi(activity.cancel())

    def _encode(self, value: T) -> str:
        payload = self._codec.encode(value)
        return base64.b64encode(payload.encode() if isinstance(payload, str) else payload).decode()

    async def _send(self, fields: Json, is_repeatable: bool) -> list[str]:
        http = self._runtime.http
        try:
            answer = await (http.call if is_repeatable else http.call_once)(
                "POST queues/put", fields, self._runtime.timeout
            )
        except RefusedError as error:
            if kind := {"queue-full": QueueFullError, "grant-lost": GrantLostError}.get(error.code):
                raise kind(error.detail) from None
            raise
        return list(answer.body["ids"])


def _require_known(options: Mapping[str, object], kind: type) -> None:
    for name in options.keys() - kind.__annotations__.keys():
        raise TypeError(f"Expected one of {', '.join(kind.__annotations__)} as an option, found {name}.")


def _limits_of(options: Mapping[str, object]) -> Json:
    names = {"capacity": "capacity", "capacity_bytes": "capacityBytes"}
    return {field: check.integer(name, options[name], 1, 2**53 - 1) for name, field in names.items() if name in options}


def _attempts_of(options: QueueOptions) -> Json:
    fields: Json = {}
    if "max_attempts" in options:
        fields["maxAttempts"] = check.integer("max_attempts", options["max_attempts"], 1, 1_000_000)
    if "backoff" in options:
        first, longest = options["backoff"]
        fields["backoff"] = {
            "firstMillis": _millis("the first pause", first, 0.002),
            "longestMillis": _millis("the longest pause", longest, first),
        }
    if "max_hold" in options:
        fields["maxHoldMillis"] = _millis("max_hold", options["max_hold"], 0.001)
    if "remember_ids" in options:
        fields["rememberIdsMillis"] = _millis("remember_ids", options["remember_ids"], 0)
    return fields


def _millis(name: str, seconds: float, least: float, most: float = _YEAR) -> int:
    return math.ceil(1000 * check.seconds(name, seconds, least, most))


def _fields_of(options: PutOptions) -> Json:
    """None is an error, so that a missing field cannot remove an order or a guard."""
    _require_known(options, PutOptions)
    fields: Json = {}
    for name, value in options.items():
        if name in ("id", "key"):
            fields[name] = check.text(name, value, "(?s).{1,256}", "1 to 256 characters")
        elif name == "priority":
            fields[name] = check.integer(name, value, 0, 9)
        elif name == "delay":
            fields["delayMillis"] = _millis(name, options["delay"], 0, 10 * _YEAR)
        elif name == "time":
            if not isinstance(value, datetime) or value.utcoffset() is None:
                raise TypeError(f"Expected a datetime with a time zone as time, found {value!r}.")
            fields["timeMillis"] = max(0, math.ceil(1000 * value.timestamp()))
        elif not isinstance(value, Grant | Item):
            raise TypeError(f"Expected a Grant or an Item as guard, found {value!r}.")
    return fields
