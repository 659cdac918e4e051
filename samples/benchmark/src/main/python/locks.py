"""Takes locks in several threads for a given time, and prints the latency of each one in nanoseconds.

Arguments: quorate or kazoo, the server, the path, the number of threads, "new" or "same" names, and the seconds.
"""

import itertools
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack

from kazoo.client import KazooClient
from quorate_client import Grant, Quorate

Locks = Callable[[str], AbstractContextManager[object]]


def connect(library: str, server: str, clients: ExitStack) -> Locks:
    if library == "quorate":
        return clients.enter_context(Quorate(server)).lock
    kazoo = KazooClient(server)
    kazoo.start()
    clients.callback(kazoo.stop)
    return lambda path: kazoo.Lock(path)


class Resource:
    """Checks that a lock has one holder at a time, and that each token is higher than the previous one."""

    def __init__(self) -> None:
        self._inside = threading.Lock()
        self._token = 0

    def use(self, grant: object) -> None:
        if not self._inside.acquire(blocking=False):
            raise RuntimeError("Two threads hold one lock.")
        if isinstance(grant, Grant):
            if grant.fencing_token <= self._token:
                raise RuntimeError(f"Expected a token above {self._token}, found {grant.fencing_token}.")
            self._token = grant.fencing_token
        self._inside.release()


def main(library: str, server: str, path: str, threads: str, names: str, seconds: str) -> None:
    numbers, shared = itertools.count(), Resource()

    def work(_: int) -> list[int]:
        latencies, same = [], lock(path)
        while (start := time.perf_counter_ns()) < end:
            with lock(f"{path}-{next(numbers)}") if names == "new" else same as grant:
                (Resource() if names == "new" else shared).use(grant)
            latencies.append(time.perf_counter_ns() - start)
        return latencies

    with ExitStack() as clients, ThreadPoolExecutor(int(threads)) as pool:
        lock = connect(library, server, clients)
        with lock(path):  # connects the client
            pass
        begin = time.perf_counter_ns()
        end = begin + float(seconds) * 1e9
        latencies = list(itertools.chain.from_iterable(pool.map(work, range(int(threads)))))
        print(time.perf_counter_ns() - begin, *latencies)


if __name__ == "__main__":
    main(*sys.argv[1:])
