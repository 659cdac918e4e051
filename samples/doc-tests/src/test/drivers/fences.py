"""The checks of FencesTest for Python. The arguments are the dialect, and the port or the file."""

import asyncio
import contextlib
import json
import logging
import os
import queue
import re
import sqlite3
import sys
import threading
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import patch

import asyncpg
import psycopg
import pymysql
from quorate_client import AlreadyCommittedError, Fence, GrantLostError, Quorate

dialect, place = sys.argv[1:]
URL = f"postgresql://quorate@127.0.0.1:{place}/postgres"
quorate, fence, warnings = Quorate(), Fence(dialect), []
logging.getLogger("quorate_client").addFilter(lambda record: warnings.append(record.getMessage()))


def connect():
    """With the driver's defaults."""
    if dialect == "sqlite":
        return sqlite3.connect(place, timeout=20, check_same_thread=False)
    if dialect == "mysql":
        return pymysql.connect(port=int(place), user="root", database="quorate")
    return psycopg.connect(URL)


def run(connection, statement):
    cursor = connection.cursor()
    cursor.execute(statement)
    return [row[-1] for row in cursor.fetchall()] if cursor.description else []


def sql(statement):
    rows = run(admin, statement)
    admin.commit()
    return rows


@contextlib.contextmanager
def raises(kind, text=""):
    try:
        yield
    except kind as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"Expected {kind} with '{text}'.")


def write(grant, state, with_fence=fence):
    with with_fence.transaction(db, grant):
        run(db, f"UPDATE invoice SET state = '{state}'")


def ignored_error_commits_or_raises():
    with quorate.lock("/locks/a") as grant:
        with raises(RuntimeError, "ignored a failed") if dialect == "postgresql" else contextlib.nullcontext():
            with fence.transaction(db, grant):
                run(db, "UPDATE invoice SET state = 'paid'")
                with raises(Exception):
                    run(db, "INSERT INTO invoice VALUES (7, 'again')")
        assert sql("SELECT state FROM invoice") == ["open" if dialect == "postgresql" else "paid"]
        with raises(RuntimeError, "has ended before"), fence.check(db.cursor(), grant):
            db.rollback()
        db.rollback()
        run(db, "UPDATE invoice SET state = 'early'")
        with raises(RuntimeError, "without an open transaction"):
            write(grant, "late")


def asynchronous_drivers_verify_too():
    async def use(connection):
        async with quorate.lock("/locks/a") as grant:
            async with fence.transaction(connection, grant):
                await connection.execute("UPDATE invoice SET state = state || '!'")
            with raises(RuntimeError, "ignored a failed"):
                async with fence.transaction(connection, grant):
                    with raises(Exception):
                        await connection.execute("SELECT 1 / 0")
        await connection.close()

    async def main():
        await use(await asyncpg.connect(URL))
        await use(await psycopg.AsyncConnection.connect(URL))

    if dialect == "postgresql":
        asyncio.run(main())
        assert sql("SELECT state FROM invoice") == ["open!!"]


def second_environment_is_refused():
    with quorate.lock("/locks/a") as grant:
        write(grant, "prod")
    with Quorate(os.environ["QUORATE_CONNECT"] + "/staging") as staging, staging.lock("/locks/a") as grant:
        with raises(RuntimeError, "another environment than /staging"):
            write(grant, "staging")


def frozen_holder_blocks_the_next_one_only_until_the_limit():
    if dialect == "sqlite":
        return
    show = "SHOW idle_in_transaction_session_timeout" if dialect == "postgresql" else "SHOW VARIABLES LIKE '%_timeout'"
    before = run(db, show)
    db.commit()
    with quorate.lock("/locks/a") as grant:
        write(grant, "first")
        frozen = connect()
        Fence(dialect, idle_timeout=0.3).check(frozen.cursor(), grant)
        write(grant, "next")
        with raises(Exception):
            frozen.commit()
    assert run(db, show) == before


def first_checks_overlap():
    if dialect == "sqlite":
        return
    sql(fence.create_table)
    together = threading.Barrier(4)

    def check(key):
        with quorate.lock("/locks", key=str(key)) as grant, contextlib.closing(connect()) as connection:
            together.wait(20)
            Fence(dialect).check(connection.cursor(), grant)
            together.wait(20)
            connection.commit()

    list(ThreadPoolExecutor(4).map(check, range(4)))


def fill(columns, kind):
    """Adds 12,000 rows with higher tokens than all grants so far, and lets each new row begin a clean-up."""
    with quorate.lock("/locks/now") as now:
        rows = ", ".join(f"('/orders/{i}', {now.fencing_token}{kind})" for i in range(12_000))
    sql(f"INSERT INTO quorate_fence ({columns}) VALUES {rows}")
    with patch("random.SystemRandom.randrange", return_value=0):
        for key in range(4):
            with quorate.lock("/locks/new", key=str(key)) as grant:
                fence.check(db.cursor(), grant) if key % 2 else write(grant, "open")
                db.commit()
    return sql("SELECT COUNT(*) FROM quorate_fence")[0]


def clean_up_refuses_only_former_holders():
    with quorate.lock("/locks/a") as former:
        pass
    with quorate.lock("/locks/a") as later:
        write(later, "later")
    with quorate.lock("/locks/lasting") as lasting:
        assert fill("path, token, kind", ", 'lock'") < 10_010
        assert not sql("SELECT path FROM quorate_fence WHERE path = '/locks/a'")
        write(lasting, "lasting")
    for _ in range(2):
        with raises(GrantLostError, "did not confirm"):
            fence.check(db.cursor(), former)
        db.commit()


def table_of_format_1_keeps_its_rows():
    sql(re.sub(r", kind .*''\)", "", fence.create_table))
    assert fill("path, token", "") > 12_000
    assert any("older libraries" in each for each in warnings), warnings


def handle_each(name, count, handle, **options):
    """Passes `count` new items to a handler, and waits for its calls. Returns the exception or None for each call."""
    items = quorate.queue(f"/queues/{dialect}-{place}/{name}", backoff=(0.002, 0.002), **options)
    items.put_all(list(range(count)))
    ends, pending = [], queue.Queue()

    def call(item):
        try:
            handle(item)
        except Exception as error:
            pending.put(
                (error, isinstance(error, AlreadyCommittedError) or item.attempt == options.get("max_attempts"))
            )
            raise
        pending.put((None, True))

    with items.consumer(call):
        while sum(is_last for _, is_last in ends) < max(1, count):
            ends.append(pending.get(timeout=30))
    return [error for error, _ in ends]


def append(item, with_fence=fence):
    with with_fence.transaction(db, item):
        run(db, f"INSERT INTO invoice VALUES ({100 + item.value + 100 * item.attempt}, 'item')")


def append_with_check(item):
    try:
        with fence.check(db.cursor(), item):
            run(db, f"INSERT INTO invoice VALUES ({100 + item.value + 100 * item.attempt}, 'item')")
        db.commit()
    finally:
        db.rollback()


def effects():
    return sql("SELECT COUNT(*) FROM invoice WHERE state = 'item'")[0]


def item_that_fails_after_its_commit_takes_effect_once():
    for number, commit in enumerate((append, append_with_check)):
        sql("DELETE FROM invoice")
        # The second transaction of the first delivery fails.
        second, repeated = handle_each(f"once-{number}", 1, lambda item, it=commit: (it(item), it(item)))
        assert "has committed a transaction already" in str(second), second
        assert isinstance(repeated, AlreadyCommittedError) and effects() == 1
    with raises(Exception, "quorate_fence"):
        sql("SELECT * FROM quorate_fence")


def item_that_is_lost_unnoticed_leaves_no_row():
    def handle(item):
        server = os.environ["QUORATE_CONNECT"].split(",")[0]
        urllib.request.urlopen(f"http://{server}/v1/znodes/delete", json.dumps({"path": item.guard["znode"]}).encode())
        assert item.remaining() > 0
        with raises(GrantLostError, "did not confirm"):
            fence.check(db.cursor(), item)
        db.commit()

    sql(fence.create_done_table)
    assert handle_each("lost", 1, handle, max_attempts=1) == [None]
    assert not sql("SELECT item FROM quorate_done")


def only_rows_of_finished_items_are_deleted():
    def commit_and_fail(item):
        append(item)
        raise ValueError

    handle_each("rows", 1, commit_and_fail, max_attempts=1)
    ((dead,), (ensemble,)) = sql("SELECT item FROM quorate_done"), sql("SELECT ensemble FROM quorate_done")
    stale, foreign = "0" * 19 + "-a", "0" * 19 + "-b"
    for item, owner in ((stale, ensemble), (foreign, "other")):
        sql(f"INSERT INTO quorate_done VALUES ('/queues/{dialect}-{place}/rows', '{item}', '{owner}', 1)")
    sql("DELETE FROM invoice")
    fresh = Fence(dialect)
    with patch("quorate_client._done_table._BATCH_TIME", 0):
        assert handle_each("rows", 20, lambda item: append(item, fresh), max_attempts=1) == [None] * 20
    rows = sql("SELECT item FROM quorate_done")
    assert effects() == 20 and {dead, foreign} < set(rows) and stale not in rows and len(rows) < 8, rows


def unsafe_place_for_an_item_gets_no_row():
    def handle(item):
        sql(fence.create_done_table.replace(", PRIMARY KEY (queue, item)", ""))
        with raises(RuntimeError, "not the primary key"):
            append(item, Fence(dialect))
        with contextlib.closing(connect()) as automatic, raises(RuntimeError, "auto-commit"):
            if dialect == "mysql":
                automatic.autocommit(True)
            else:
                automatic.autocommit = True
            fence.check(automatic.cursor(), item)

    assert handle_each("unsafe", 1, handle, max_attempts=1) == [None]
    assert not sql("SELECT item FROM quorate_done")


def asynchronous_drivers_commit_an_item_once():
    async def use(item):
        connection = await (asyncpg.connect if item.attempt == 1 else psycopg.AsyncConnection.connect)(URL)
        try:
            async with Fence(dialect).transaction(connection, item):
                await connection.execute(f"INSERT INTO invoice VALUES ({item.attempt}, 'item')")
        finally:
            await connection.close()
        raise ValueError("after the commit")

    if dialect == "postgresql":
        errors = handle_each("async", 1, lambda item: asyncio.run(use(item)))
        assert [type(each) for each in errors] == [ValueError, AlreadyCommittedError] and effects() == 1, errors


def committed_item_is_left_for_node():
    items, committed = quorate.queue(f"/queues/{dialect}-{place}/for-node é"), threading.Event()
    items.put(0)

    def handle(item):
        consumer.stop()
        append(item)
        committed.set()
        raise ValueError

    consumer = items.consumer(handle)
    consumer.start()
    assert committed.wait(30)
    quorate.close()


if dialect == "postgresql":  # Java has committed this item, and has not acknowledged it.
    with contextlib.closing(connect()) as db:
        assert isinstance(handle_each("for-python é", 0, append)[0], AlreadyCommittedError)

for each in (
    ignored_error_commits_or_raises,
    asynchronous_drivers_verify_too,
    second_environment_is_refused,
    frozen_holder_blocks_the_next_one_only_until_the_limit,
    first_checks_overlap,
    clean_up_refuses_only_former_holders,
    table_of_format_1_keeps_its_rows,
    item_that_fails_after_its_commit_takes_effect_once,
    item_that_is_lost_unnoticed_leaves_no_row,
    only_rows_of_finished_items_are_deleted,
    unsafe_place_for_an_item_gets_no_row,
    asynchronous_drivers_commit_an_item_once,
    committed_item_is_left_for_node,
):
    with contextlib.closing(connect()) as admin, contextlib.closing(connect()) as db:
        for table in ("quorate_fence", "quorate_done", "invoice"):
            sql(f"DROP TABLE IF EXISTS {table}")
        sql("CREATE TABLE invoice (id INT PRIMARY KEY, state VARCHAR(20))")
        sql("INSERT INTO invoice VALUES (7, 'open')")
        each()
print("passed")
