import asyncio
import math
from dataclasses import dataclass, replace
from typing import Self

from ._errors import RefusedError
from ._http import Json
from ._runtime import Runtime


@dataclass(frozen=True, repr=False)
class Lease:
    """Serves one lock, one leadership or one instance at a time. Its id is a secret."""

    runtime: Runtime
    id: str
    ttl: float
    reuse: int = 0
    """From the release that has kept this lease."""

    @classmethod
    async def create(cls, runtime: Runtime, deadline: float = math.inf) -> Self:
        fields = {"name": runtime.name, "ttlMillis": int(runtime.ttl * 1000)}
        created = (await runtime.http.call("POST leases/create", fields, runtime.timeout, deadline=deadline)).body
        lease = cls(runtime, created["lease"], created["ttlMillis"] / 1000)
        runtime.http.fit_to(lease.ttl)
        return lease

    def revoke(self) -> asyncio.Task[object]:
        return self.runtime.clean_up(self.runtime.http.call("POST leases/revoke", {"lease": self.id}, self.ttl / 2))

    async def recycle(self, held: Json) -> None:
        """Releases a lock, and makes this lease a spare if the server allows that."""
        fields = {**held, "keepLease": True}
        try:
            released = await self.runtime.http.call("POST locks/release", fields, self.ttl / 2)
        except RefusedError as error:
            self.runtime.http.is_refused_as_unknown(error, "keepLease")
            await self.revoke()
        else:
            if "reuse" in released.body:
                self.runtime.spares.put(replace(self, reuse=released.body["reuse"]))
