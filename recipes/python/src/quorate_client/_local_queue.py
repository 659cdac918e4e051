import asyncio
from collections import OrderedDict
from typing import Generic, TypeVar

T = TypeVar("T")


class LocalQueue(Generic[T]):
    """Lets the requests of this process for one path in, one after the other. Confined to the event loop.

    A request that leaves can pass a `T` to the next one, if that accepts it.
    """

    def __init__(self) -> None:
        self.is_taken = False
        self.appetite = 2
        """How many tokens the next request may ask for."""
        self._waiters: OrderedDict[asyncio.Future[T | None], bool] = OrderedDict()

    def __len__(self) -> int:
        return len(self._waiters)

    def enter(self, accepts: bool) -> asyncio.Future[T | None]:
        """Returns a future for the moment of entry. Pass it to `abandon` unless you use its result."""
        entry: asyncio.Future[T | None] = asyncio.get_running_loop().create_future()
        if self.is_taken:
            self._waiters[entry] = accepts
        else:
            self.is_taken = True
            entry.set_result(None)
        return entry

    def abandon(self, entry: asyncio.Future[T | None]) -> T | None:
        """Returns what was passed to the request just before it gave up."""
        self._waiters.pop(entry, None)
        if entry.cancel() or entry.cancelled():
            return None
        self.leave(None)
        return entry.result()

    def next_accepts(self) -> bool:
        """Returns whether the next request would accept what `leave` passes on now."""
        return next((accepts for entry, accepts in self._waiters.items() if not entry.done()), False)

    def leave(self, passed: T | None) -> None:
        while self._waiters:
            entry, _ = self._waiters.popitem(last=False)
            if not entry.done():
                entry.set_result(passed)
                return
        self.is_taken = False
