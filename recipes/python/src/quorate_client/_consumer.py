import asyncio
import contextlib
import traceback
from collections.abc import Callable
from time import monotonic
from typing import Any

from ._codec import Codec
from ._errors import QuorateError, describe, has_code, log
from ._http import Answer, Json, ignore_failure
from ._item import Item, Source
from ._job import Job
from ._runtime import Activity, Runtime
from ._safe_time import LOOK_INTERVAL

_CAUSE_BYTES = 600
_PAUSE = 0.2


class _UndecodableError(Exception):
    """Its cause is the exception of the codec."""


class Consumer(Job):
    """Passes the items of a queue to a handler. See `WorkQueue.consumer`."""

    def __init__(
        self,
        runtime: Runtime,
        path: str,
        options: Json,
        codec: Codec[Any],
        handle: Callable[[Item[Any]], object],
        concurrency: int,
    ) -> None:
        super().__init__(runtime, f"The consumer of {path}")
        self._path = path
        self._options = options
        self._codec = codec
        self._handle = handle
        self._concurrency = concurrency

    async def _run(self, activity: Activity[None]) -> None:
        # The handlers of lost items can outlast their source, and still count.
        running: dict[Item[Any], asyncio.Task[None]] = {}
        self._running = running
        try:
            await super()._run(activity)
        finally:
            await self._finish(list(running.values()))

    async def _finish(self, tasks: list[asyncio.Task[None]]) -> None:
        if tasks:
            await self._await_application(asyncio.wait(tasks), "its handlers")

    async def _attempt(self, activity: Activity[None]) -> None:
        runtime = self._runtime
        fields = {"path": runtime.namespace + self._path, "name": runtime.name, "ttlMillis": int(runtime.ttl * 1000)}
        opened = await runtime.http.call("POST queues/consumers/open", fields | self._options, runtime.timeout)
        run = _Run(self, Source(runtime, self._path, opened))
        runtime.http.fit_to(run.source.ttl)
        polls = asyncio.create_task(run.poll(activity))
        polls.add_done_callback(ignore_failure)
        try:
            await asyncio.shield(polls)
        finally:
            run.is_closing = True
            while not polls.done() and run.tasks():
                await self._finish(run.tasks())
            polls.cancel()
            # Closing would release the items whose work was cut short, and so not count their attempts.
            if not run.has_lost_items:
                closed = runtime.clean_up(run.source.call("close", {}, run.source.ttl / 2))
                if activity.is_cancelled:
                    await asyncio.wait([closed])

    def _decode_and_handle(self, item: Item[Any]) -> object:
        try:
            item.value = self._codec.decode(item._payload)
        except Exception as error:
            raise _UndecodableError from error
        return self._handle(item)


class _Run:
    """The polls and the items of one source. Confined to the event loop of the library."""

    def __init__(self, consumer: Consumer, source: Source) -> None:
        self.source = source
        self.is_closing = self.has_lost_items = False
        self._consumer = consumer
        self._running = consumer._running
        self._items: dict[int, Item[Any]] = {}

    def tasks(self) -> list[asyncio.Task[None]]:
        return [self._running[each] for each in self._items.values()]

    async def poll(self, activity: Activity[None]) -> None:
        """Ends only with an error or a cancellation. The first poll does not wait, so it shows a refusal at once."""
        consumer, source = self._consumer, self.source
        cursor, wait, rests_until = 0, 0.0, 0.0
        while True:
            if consumer._loop and consumer._loop.is_closed():
                self.is_closing = True
                consumer._end()
            free = consumer._concurrency - (len(self._running) - len(self._items))
            limit = 0 if self.is_closing or monotonic() < rests_until else max(0, free)
            fields = {"cursor": cursor, "limit": limit, "waitMillis": int(wait * 1000)}
            try:
                answer = await source.call("poll", fields, source.ttl / 2, wait)
            except Exception as error:
                if not self._items or has_code(error, "lease-ended") or source.safe_until.left() <= 0:
                    self.has_lost_items = bool(self._items)
                    for each in self._items.values():
                        each._lose(describe(error))
                    raise
                # If only the takes fail, a poll without them keeps the items.
                consumer._warn(describe(error))
                rests_until = monotonic() + 1
                await asyncio.sleep(_PAUSE)
            else:
                cursor, wait = answer.body["cursor"], source.ttl / 4
                self._accept(answer)
                if limit or not activity.ready.done():
                    consumer._works(activity)

    def _accept(self, answer: Answer) -> None:
        self.source.safe_until = answer.safe_until
        sent = answer.safe_until.plus(-answer.body["safeForMillis"] / 1000)
        for offer in answer.body["items"]:
            item: Item[Any] = Item(self.source, offer, sent)
            self._items[item._delivery] = item
            self._running[item] = asyncio.create_task(self._process(item))
        for loss in answer.body["lost"]:
            if lost := self._items.get(loss["delivery"]):
                lost._lose(loss["reason"])

    async def _process(self, item: Item[Any]) -> None:
        try:
            loop = self._consumer._loop
            is_wanted = not self.is_closing and self.source.safe_until.left() > 0 and not (loop and loop.is_closed())
            outcome, cause = await self._work(item) if is_wanted else ("release", "")
            was_lost = item._loss.done()
            item._lose("Its handler has ended.", is_expected=True)
            if (refusal := await self._settle(item, outcome, cause)) is None:
                for action in item._after_ack if outcome == "ack" else ():
                    action()
            elif not was_lost:
                log.warning("%s may be delivered again, because its result is not stored. %s", item, refusal)
        finally:
            del self._items[item._delivery], self._running[item]

    async def _work(self, item: Item[Any]) -> tuple[str, str]:
        """Returns the outcome and its cause."""
        consumer = self._consumer
        work = asyncio.create_task(consumer._call(consumer._decode_and_handle, item, stop=item._stop))
        while not (await asyncio.wait([work], timeout=LOOK_INTERVAL))[0]:
            item._problem()  # This reports a loss even while a poll hangs.
        error = work.exception()
        if item._problem():  # The work may have been cut short.
            return "fail", item._loss.result()
        if error is None or _reports(error, item._already_committed):
            return "ack", ""
        if isinstance(error, _UndecodableError) and error.__cause__:
            log.error("%s cannot be decoded, and becomes a dead letter.", item, exc_info=error.__cause__)
            return "reject", _cause_of(error.__cause__)
        log.warning("The handler of %s has failed.", item, exc_info=error)
        return "fail", _cause_of(error)

    async def _settle(self, item: Item[Any], outcome: str, cause: str) -> str | None:
        """Repeats a result while the source lives. Returns the reason if it is not stored."""
        cause = cause.encode(errors="replace")[:_CAUSE_BYTES].decode(errors="ignore")
        fields = {"results": [{"delivery": item._delivery, "outcome": outcome, "cause": cause}]}
        while not self.has_lost_items:
            with contextlib.suppress(QuorateError):
                refused = (await self.source.call("settle", fields, self.source.ttl)).body["refused"]
                return refused[0]["reason"] if refused else None
            await asyncio.sleep(_PAUSE)
        return "Its consumer has ended."


def _reports(error: BaseException | None, report: BaseException | None) -> bool:
    """Also looks into an exception that a framework has wrapped, and into the group of a `TaskGroup`."""
    if error is None or report is None:
        return False
    if isinstance(error, ExceptionGroup):
        return all(_reports(each, report) for each in error.exceptions)
    return error is report or error.__cause__ is report


def _cause_of(error: BaseException) -> str:
    places = [f"  at {each.filename}:{each.lineno}" for each in traceback.extract_tb(error.__traceback__)[-1:]]
    return "".join([*traceback.format_exception_only(error), *places])
