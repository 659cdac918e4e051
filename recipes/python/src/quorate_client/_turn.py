from ._http import Answer
from ._lease import Lease
from ._safe_time import SafeTime

TOKENS_MAX = 64


class Turn:
    """The time in which this process holds a lock at the servers, and passes it among its waiters.

    The servers tell how many tokens it owns, and how long it may last. See ADR 0040.
    """

    def __init__(self, lease: Lease, answer: Answer, allowed: dict[str, int] | None) -> None:
        self.lease, self.answer = lease, answer
        self.grants = 0
        self._tokens = allowed["tokens"] if allowed else 1
        self._end = SafeTime.now().plus(allowed["millis"] / 1000 if allowed else 0)

    def next_token(self) -> int:
        self.grants += 1
        return int(self.answer.body["fencingToken"]) + self.grants - 1

    def can_continue(self) -> bool:
        has_time = self._end.left() > 0 and self.answer.safe_until.left() > self.lease.ttl / 4
        return self.grants < self._tokens and has_time and not self.answer.body["recalled"]
