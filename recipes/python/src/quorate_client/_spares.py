import asyncio
import math
from collections import deque
from time import monotonic
from typing import Generic, Protocol, TypeVar


class Revocable(Protocol):
    @property
    def ttl(self) -> float: ...

    def revoke(self) -> object: ...


T = TypeVar("T", bound=Revocable)

_IDLE_MAX = 0.5


class Spares(Generic[T]):
    """The leases that locks have left for the next ones. Confined to the event loop."""

    def __init__(self) -> None:
        self.is_in_demand = False
        """Whether locks follow each other so closely that a lease should be kept."""
        self._idle: deque[tuple[float, T]] = deque()
        self._last_take = -math.inf
        self._timer: asyncio.TimerHandle | None = None
        self._is_closed = False

    def take(self) -> T | None:
        """Returns the newest lease, so that surplus ones become old."""
        now = monotonic()
        self.is_in_demand, self._last_take = now - self._last_take < _IDLE_MAX, now
        return self._idle.pop()[1] if self._idle and self._idle[-1][0] > now else None

    def put(self, lease: T) -> None:
        self._idle.append((monotonic() + min(_IDLE_MAX, lease.ttl / 4), lease))
        if self._is_closed or not self._timer:
            self._revoke_old()

    def close(self) -> None:
        self._is_closed = True
        self._revoke_old()

    def _revoke_old(self) -> None:
        while self._idle and (self._is_closed or self._idle[0][0] <= monotonic()):
            self._idle.popleft()[1].revoke()
        self._timer = asyncio.get_running_loop().call_at(self._idle[0][0], self._revoke_old) if self._idle else None
