import time
from dataclasses import dataclass
from typing import Self

LOOK_INTERVAL = 0.25
"""The seconds between two looks at a safe time. Timers stand still while the machine sleeps."""


@dataclass(frozen=True)
class SafeTime:
    """A deadline on two clocks, which passes as soon as one of them has reached it.

    Only the wall clock counts the time in which a laptop or a virtual machine sleeps. A correction of that clock can
    shorten a safe time, but never extend it. The next renewal starts anew on both clocks.
    """

    monotonic: float
    wall: float

    @classmethod
    def now(cls) -> Self:
        return cls(time.monotonic(), time.time())

    def plus(self, seconds: float) -> "SafeTime":
        return SafeTime(self.monotonic + seconds, self.wall + seconds)

    def left(self) -> float:
        """Returns the remaining seconds, which can be negative."""
        return min(self.monotonic - time.monotonic(), self.wall - time.time())
