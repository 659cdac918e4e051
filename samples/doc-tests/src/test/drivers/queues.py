"""The checks of QueueLibrariesTest for Python. They run at the same time, each on its own queue."""

import asyncio
import contextlib
import json
import os
import queue
import socket
import socketserver
import threading
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime

from quorate_client import Codec, GrantLostError, OutcomeUnknownError, QueueFullError, Quorate, RefusedError

SERVER = os.environ["QUORATE_CONNECT"].split(",")[0]
QUICK = {"backoff": (0.002, 0.002)}
quorate = Quorate()


@contextlib.contextmanager
def raises(kind, text=""):
    try:
        yield
    except kind as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"Expected {kind} with '{text}'.")


def get(endpoint, path):
    with urllib.request.urlopen(f"http://{SERVER}/v1/{endpoint}?path={path}") as response:
        return json.load(response)


def sizes(path):
    return {name: count for name, count in get("queues", path).items() if count and name not in ("path", "ageMillis")}


def handlers_overlap_up_to_the_concurrency_and_keys_keep_their_order(path):
    numbers, together, seen = quorate.queue(path), threading.Barrier(3), queue.Queue()
    for key in "abcdef":
        numbers.put_all([1, 2], key=key)

    def handle(item):
        if together.wait(30) == 0:
            assert sizes(path)["inFlight"] == 3
        together.wait(30)
        seen.put((item.key, item.value, item.attempt))

    with numbers.consumer(handle, concurrency=3):
        found = [seen.get(timeout=30) for _ in range(12)]
    assert sorted(found, key=lambda it: it[0]) == [(key, value, 1) for key in "abcdef" for value in (1, 2)], found
    assert sizes(path) == {}


def options_reach_the_queue(path):
    texts, seen = quorate.queue(path, Codec.TEXT), queue.Queue()
    texts.put("delayed", delay=3600)
    texts.put("timed", time=datetime(2100, 1, 1, tzinfo=UTC))
    assert [texts.put(each, id="one") for each in ("é", "duplicate")] == ["one", "one"]
    quorate.queue(path, Codec.BYTES).put(b"urgent", priority=9)
    with texts.consumer(lambda item: seen.put(item.value)):
        assert [seen.get(timeout=30) for _ in range(2)] == ["urgent", "é"]
    assert sizes(path) == {"delayed": 2}


def failed_and_undecodable_items_become_dead_letters(path):
    mails, attempts = quorate.queue(path, max_attempts=2, **QUICK), queue.Queue()
    quorate.queue(path, Codec.BYTES).put(b"\xff{")
    mails.put("mail")

    def fail(item):
        attempts.put(item.attempt)
        raise ValueError("no mailbox \ud800")

    with mails.consumer(fail):
        assert [attempts.get(timeout=30) for _ in range(2)] == [1, 2]
    undecodable, failed = get("queues/dead-letters", path)["deadLetters"]
    assert undecodable["cause"].startswith("It cannot be decoded: ") and undecodable["valueBase64"] == "/3s="
    assert failed["cause"].startswith("ValueError: no mailbox") and "queues.py" in failed["cause"], failed


def bad_puts_raise_clear_errors(path):
    small = quorate.queue(path, Codec.TEXT, capacity=1)
    for size in (1 << 20, 5 << 20):
        with raises(RefusedError, "too-large"):
            small.put("a" * size)
    with quorate.lock(path + "-lock") as grant:
        small.put("a" * 1_000_000, guard=grant)
    with raises(GrantLostError):
        small.put("late", guard=grant)
    with raises(QueueFullError, "limited to 1 items"):
        small.put("b")
    for options in ({"key": None}, {"guard": None}, {"dealy": 1}, {"time": datetime(2100, 1, 1)}):
        with raises(TypeError):
            small.put("c", **options)
    assert sizes(path) == {"ready": 1}


def lost_item_cancels_its_coroutine(path):
    async def main():
        slow, events = quorate.queue(path, max_hold=3, **QUICK), asyncio.Queue()

        async def handle(item):
            try:
                if item.attempt == 1:
                    await asyncio.Event().wait()
            except asyncio.CancelledError:
                with raises(GrantLostError, "took longer than max"):
                    item.remaining()
                events.put_nowait("cancelled")  # A lost item is not acknowledged, although this returns.
            else:
                events.put_nowait(item.attempt)

        async with slow.consumer(handle):
            await slow.aput(None)
            assert [await events.get(), await events.get()] == ["cancelled", 2]

    asyncio.run(asyncio.wait_for(main(), 30))


def stop_takes_no_more_items_and_keeps_the_running_one(path):
    work, running, may_end = quorate.queue(path), threading.Event(), threading.Event()
    work.put_all([1, 2])

    def handle(item):
        consumer.stop()  # does not wait for its caller
        running.set()
        may_end.wait(30)
        work.put(item.value + 10, guard=item)

    consumer = work.consumer(handle)
    consumer.start()
    assert running.wait(30) and sizes(path) == {"ready": 1, "inFlight": 1, "consumers": 1}
    may_end.set()
    while "consumers" in sizes(path):
        pass
    assert sizes(path) == {"ready": 2}


def put_without_an_answer_is_repeated_only_with_an_id(path):
    drops = [True, True]

    class Proxy(socketserver.BaseRequestHandler):
        def handle(self):
            host, port = SERVER.split(":")
            with socket.create_connection((host, int(port))) as server:
                threading.Thread(target=self.forward, args=(server,), daemon=True).start()
                while (data := server.recv(1 << 16)) and not (b'"ids"' in data and drops and drops.pop()):
                    self.request.sendall(data)

        def forward(self, server):
            with contextlib.suppress(OSError):
                while data := self.request.recv(1 << 16):
                    server.sendall(data)

    proxy = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Proxy)
    proxy.daemon_threads = True
    threading.Thread(target=proxy.serve_forever, daemon=True).start()
    with Quorate(f"127.0.0.1:{proxy.server_address[1]}") as client:
        with raises(OutcomeUnknownError, "may have taken effect"):
            client.queue(path).put(1)
        assert client.queue(path).put(2, id="two") == "two"
    assert not drops and sizes(path) == {"ready": 2}


CHECKS = (
    handlers_overlap_up_to_the_concurrency_and_keys_keep_their_order,
    options_reach_the_queue,
    failed_and_undecodable_items_become_dead_letters,
    bad_puts_raise_clear_errors,
    lost_item_cancels_its_coroutine,
    stop_takes_no_more_items_and_keeps_the_running_one,
    put_without_an_answer_is_repeated_only_with_an_id,
)
list(ThreadPoolExecutor(len(CHECKS)).map(lambda check: check(f"/python/{check.__name__}"), CHECKS))
quorate.close()
print("passed")
