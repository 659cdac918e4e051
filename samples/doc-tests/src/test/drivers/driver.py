"""Runs the commands of Drivers.java with the library, on threads or as asyncio tasks. driver.mjs has the same ones."""
import asyncio
import collections
import contextlib
import json
import logging
import os
import sqlite3
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import yaml
from quorate_client import Fence, GrantLostError, LockTimeoutError, Quorate

THREADS = sys.argv[1] == "threads"
quorate, health, jobs, stopped, tasks = None, "UP", {}, set(), {}


# With threads, no coroutine ever suspends, so each command runs on a thread without an event loop.
def spawn(coroutine):
    if not THREADS:
        return asyncio.create_task(coroutine)
    threading.Thread(target=next, args=(coroutine.__await__(), None), daemon=True).start()


@contextlib.asynccontextmanager
async def blocking(manager):
    with manager as value:
        yield value


def use(manager):
    return blocking(manager) if THREADS else manager


async def until(condition):
    while True:
        time.sleep(0.01) if THREADS else await asyncio.sleep(0.01)
        if condition():
            return


class Command:
    def __init__(self, name):
        self.name = name

    def say(self, *words):
        os.write(1, (" ".join(map(str, (self.name, *words))) + "\n").encode())

    async def run(self, verb, *arguments):
        try:
            await getattr(self, verb)(*arguments)
            self.say("ended")
        except asyncio.CancelledError:
            self.say("failed AbortError")
        except Exception as error:
            self.say("failed", type(error).__name__, error)

    async def keep(self, job):
        async with use(job) as jobs[self.name]:
            self.say("started")
            await until(lambda: self.name in stopped)

    async def connect(self, ttl, servers=None, tls=None, token_file=None):
        global quorate
        quorate = Quorate(servers, ttl=int(ttl), tls=tls, token_file=token_file, secret_keys="shop.key")

    async def close(self):
        quorate.close() if THREADS else await quorate.aclose()

    async def leap(self, seconds):
        """Moves only the wall clock, as the sleep of a machine does."""
        before = time.time
        time.time = lambda: before() + int(seconds)

    async def ask(self, name):
        jobs[name].remaining()

    async def stop(self, name):
        stopped.add(name)

    async def cancel(self, name):
        tasks[name].cancel()

    async def hold(self, path, timeout="none", key=...):
        """Never asks the grant, so only the library can report a loss."""
        seconds = {"none": None, "try": 0}[timeout] if timeout.isalpha() else float(timeout)
        try:
            await self.hold_for(quorate.lock(path, key=key, timeout=seconds))
        except LockTimeoutError:
            if timeout != "try":
                raise
            self.say("taken")

    async def hold_for(self, lock):
        async with use(lock) as grant:
            jobs[self.name] = grant
            self.say("granted", grant.path, grant.fencing_token)
            await until(lambda: self.name in stopped)

    async def nest(self, path):
        async with use(quorate.lock(path)), use(quorate.lock(path)):
            pass

    async def block(self, path, file):
        async with use(quorate.lock(path)):
            self.say("granted")
            while not os.path.exists(file):
                time.sleep(0.01)

    async def commit(self, path, file, how):
        """Commits a fenced transaction when the file exists, or before that in a nested lock."""
        fence, db = Fence("sqlite"), sqlite3.connect(":memory:", check_same_thread=False)
        db.execute(fence.create_table)

        def nested():
            with quorate.lock(path + "-inner") as inner, db:
                fence.check(db.cursor(), inner)

        async with use(quorate.lock(path)) as grant:
            with db:
                if how == "nested":
                    nested() if THREADS else await grant.to_thread(nested)
                else:
                    fence.check(db.cursor(), grant)
                self.say("granted")
                while not os.path.exists(file):
                    time.sleep(0.01)
            try:
                if how == "asking":
                    grant.remaining()
            except GrantLostError as error:
                raise ExceptionGroup("as from a TaskGroup", [error]) from None

    async def lose(self, path, other):
        """Reports a loss while its task "b" waits for another lock."""
        async with quorate.lock(path):
            tasks["b"] = spawn(Command("b").run("commit", other, ".", "plain"))
            await asyncio.sleep(0)
            raise GrantLostError("Planted.")

    async def delegate(self, path, how):
        """Ends while a thread that the library cannot know still works, and says how long the lock was safe."""
        async def work(grant):
            self.say("granted")
            try:
                if how == "timeout":
                    await asyncio.wait_for(asyncio.Event().wait(), 0.01)
                await asyncio.Event().wait()
            except asyncio.CancelledError:
                if how == "translated":
                    raise ValueError from None
                if how == "cleanup":
                    await quorate.lock(path, timeout=0).aacquire()
                raise
            finally:
                safe_until.append(time.monotonic() + grant.remaining())

        safe_until, lock = [], quorate.lock(path)
        with contextlib.suppress(asyncio.CancelledError, TimeoutError, ValueError):
            if how == "acquire":
                grant = await lock.aacquire()
                try:
                    await work(grant)
                finally:
                    await asyncio.shield(lock.arelease(grant))
            else:
                async with lock as grant:
                    await work(grant)
        async with lock:
            assert time.monotonic() >= safe_until[0], "The next holder has entered too early."

    async def execute(self, path, file, how):
        """Works in a thread until the file exists, and never asks the grant."""
        def work():
            self.say("works")
            if how == "closing":
                quorate.close()
            while not os.path.exists(file):
                time.sleep(0.01)

        if how == "leader":
            return await self.keep(quorate.election(path, lambda term: term.to_thread(work)))
        async with quorate.lock(path) as grant:
            await (asyncio.shield(grant.to_thread(work)) if how == "shielded" else grant.to_thread(work))

    async def late(self, path):
        async with quorate.lock(path) as grant:
            ThreadPoolExecutor().submit(quorate.close).result()  # No cancellation arrives while the loop is blocked.
            await grant.to_thread(self.say, "works")

    async def drop(self, path):
        """Cancels a call that still waits for a thread."""
        pool, dropped = ThreadPoolExecutor(1), threading.Event()
        pool.submit(dropped.wait)

        async def fail():
            asyncio.get_running_loop().set_default_executor(pool)
            async with quorate.lock(path) as grant:
                call = asyncio.create_task(grant.to_thread(self.say, "failed"))
                await asyncio.sleep(0)
            call.cancel()
            await asyncio.wait([call])
            dropped.set()

        asyncio.run(fail())

    async def background(self, path):
        """The block fails, but its unrelated thread keeps no lock, and can take it itself."""
        def work():
            released.wait()
            with quorate.lock(path, timeout=0):
                self.say("granted")

        released, loop = threading.Event(), asyncio.get_running_loop()
        before = set(vars(loop))
        with contextlib.suppress(ValueError):
            async with quorate.lock(path):
                worker = asyncio.create_task(asyncio.to_thread(work))
                await asyncio.sleep(0)
                raise ValueError
        released.set()
        await worker
        assert set(vars(loop)) == before, "The library has changed the event loop."

    async def manual(self, path):
        """Releases from another thread, and then once too often."""
        lock = quorate.lock(path)
        grant = lock.acquire()
        self.say("granted")
        await until(lambda: self.name in stopped)
        ThreadPoolExecutor().submit(lock.release, grant).result()
        lock.release(grant)

    async def retry(self, path):
        """Neither an earlier error nor the timeout of a nested lock delays a release."""
        lock = quorate.lock(path, timeout=0)
        try:
            raise TimeoutError
        except TimeoutError:
            lock.release(lock.acquire())
        with contextlib.suppress(LockTimeoutError), lock, quorate.lock(path, timeout=0):
            pass
        lock.release(lock.acquire())

    async def stuck(self, path):
        """A handler of the application blocks the thread of the library."""
        class Stuck(logging.Handler):
            def emit(self, record):
                threading.Event().wait()

        logger = logging.getLogger("quorate_client")
        logger.setLevel(logging.DEBUG)
        logger.addHandler(Stuck())
        await self.hold(path, "1")

    async def burst(self, path, count, limit):
        """Takes different free locks, with at most so many at a time."""
        slots, results = (threading if THREADS else asyncio).Semaphore(int(limit)), []

        async def enter(key):
            try:
                async with use(slots), use(quorate.lock(path, key=str(key))):
                    await until(lambda: True)
                results.append(None)
            except Exception as error:
                results.append(error)

        began = time.monotonic()
        tasks[path] = [spawn(enter(key)) for key in range(int(count))]
        await until(lambda: len(results) == int(count))
        assert not any(results), next(filter(None, results))
        self.say("took", round(1000 * (time.monotonic() - began)))

    async def abandon(self, path):
        loop, lock = asyncio.new_event_loop(), quorate.lock(path)
        loop.run_until_complete(lock.__aenter__())
        loop.close()
        with lock:
            pass

    async def plain(self, path):
        with quorate.lock(path):
            pass

    async def crowd(self, path, count):
        lock, inside, tokens = quorate.lock(path), [], []

        async def enter():
            async with use(lock) as grant:
                inside.append(grant)
                await until(lambda: True)
                tokens.append(grant.fencing_token if inside == [grant] else 0)
                inside.remove(grant)

        tasks[path] = [spawn(enter()) for _ in range(int(count))]
        await until(lambda: len(tokens) == int(count))
        assert 0 not in tokens and tokens == sorted(set(tokens)), tokens

    async def elect(self, path, file):
        """After the end of a term, its work goes on until the file exists."""
        async def lead(term):
            self.say("elected", term.fencing_token)
            try:
                term.wait() if THREADS else await asyncio.Event().wait()
            finally:
                self.say("deposed")
                await until(lambda: os.path.exists(file))

        await self.keep(quorate.election(path, (lambda term: next(lead(term).__await__(), None)) if THREADS else lead))

    async def config(self, path):
        def listen(value):
            self.say("is", value)
            while value == 99:
                time.sleep(1)
            assert value != 13, "unlucky"

        await self.keep(quorate.config(path, int, on_change=listen))

    async def once(self, path):
        await self.keep(quorate.config(path, int))

    async def tree(self, path):
        def parse(texts):
            parsers = {"json": json.loads, "yml": yaml.safe_load, "txt": lambda text: {"a": text},
                       "properties": lambda text: {"a": json.loads(f'"{text.split("a=")[1]}"')}, "int": int}
            return [parsers[name.rpartition(".")[2]](text)["a"].encode().hex() for name, text in texts.items()]

        await self.keep(quorate.config_tree(path, parse, on_change=lambda values: self.say("is", *values)))

    async def value(self, name):
        self.say("is", jobs[name].value)

    async def register(self, port):
        await self.keep(quorate.register("pay", "10.0.0.7", int(port), health=lambda: health))

    async def feel(self, state):
        global health
        health = state

    async def discover(self):
        await self.keep(quorate.discover("pay", on_change=lambda now: self.say("has", len(now))))

    async def pick(self, name, *outcomes):
        """The instance with the port N has the outcome N: a status, or an exception."""
        calls = collections.Counter()
        for _ in range(200):
            with contextlib.suppress(ValueError), jobs[name].pick() as pick:
                calls[pick.instance.port] += 1
                pick.answered(int(outcomes[pick.instance.port - 1]))
        self.say("called", *(calls[port + 1] for port in range(len(outcomes))))

    async def mistakes(self):
        for number, mistake in enumerate((
            lambda: Quorate(10_000), lambda: Quorate(""), lambda: Quorate("http://n1"), lambda: Quorate("n1:0"),
            lambda: Quorate("n1/a,n2/a"), lambda: Quorate(ttl=10_000), lambda: Quorate(tls="missing"),
            lambda: Quorate(auth="digest:a:b"), lambda: Quorate(secret_keys="shop.key.pub"),
            lambda: quorate.lock("a"), lambda: quorate.lock("/a/"), lambda: quorate.lock("/a/../b"),
            lambda: quorate.lock("/a", timeout=-1), lambda: quorate.lock("/a", key=""),
            lambda: quorate.lock("/a", key=None), lambda: quorate.election("/a", None),
            lambda: quorate.config("/a", 1), lambda: quorate.config_tree([], dict), lambda: quorate.discover("a/b"),
            lambda: quorate.register("a", "0.0.0.0", 1), lambda: quorate.register("a", "h", "80"), lambda: Fence("h2"),
        )):
            with contextlib.suppress(TypeError, ValueError):
                mistake()
                raise AssertionError(f"Mistake {number} was accepted.")

    async def fence(self, name, dialect, place, mode):
        """The mode is create, commit or auto-commit."""
        import asyncpg, psycopg, pymysql, sqlite3  # noqa: E401
        fence, grant, url = Fence(dialect), jobs[name], f"postgresql://quorate@127.0.0.1:{place}/postgres"
        first = {"create": fence.create_table, "commit": "BEGIN", "auto-commit": "SELECT 1"}[mode]
        if dialect == "postgresql" and not THREADS and mode != "create":
            for connect in (asyncpg.connect, lambda url: psycopg.AsyncConnection.connect(url, autocommit=True)):
                connection = await connect(url)
                try:
                    await connection.execute(first)
                    await fence.acheck(connection if connect is asyncpg.connect else connection.cursor(), grant)
                    await connection.execute("COMMIT")
                finally:
                    await connection.close()
            return
        with contextlib.closing({
            "postgresql": lambda: psycopg.connect(url, autocommit=True),
            "mysql": lambda: pymysql.connect(port=int(place), user="root", database="quorate", autocommit=True),
            "sqlite": lambda: sqlite3.connect(place, isolation_level=None),
        }[dialect]()) as connection:
            connection.cursor().execute(first)
            if mode != "create":
                fence.check(connection.cursor(), grant)
                connection.cursor().execute("COMMIT")

    async def fork(self, path, config):
        """The child leaves the block of its parent, takes another lock, and waits for a new value."""
        try:
            with quorate.lock(path):
                if child := os.fork():
                    self.say("child has ended with", os.waitpid(child, 0)[1])
                    return await until(lambda: self.name in stopped)
        except Exception as error:
            with quorate.lock(path + "-child"):
                self.say("child got", type(error).__name__)
                await until(lambda: jobs[config].value == 2)
            quorate.close()
            os._exit(0)


async def main():
    while line := await asyncio.to_thread(sys.stdin.readline):
        name, *words = line.split()
        tasks[name] = spawn(Command(name).run(*words))


asyncio.run(main())
