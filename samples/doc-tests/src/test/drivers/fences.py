"""The checks of FencesTest for Python. The arguments are the dialect, and the port or the file."""

import asyncio
import contextlib
import logging
import os
import re
import sqlite3
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import patch

import asyncpg
import psycopg
import pymysql
from quorate_client import Fence, GrantLostError, Quorate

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


for each in (
    ignored_error_commits_or_raises,
    asynchronous_drivers_verify_too,
    second_environment_is_refused,
    frozen_holder_blocks_the_next_one_only_until_the_limit,
    first_checks_overlap,
    clean_up_refuses_only_former_holders,
    table_of_format_1_keeps_its_rows,
):
    with contextlib.closing(connect()) as admin, contextlib.closing(connect()) as db:
        for table in ("quorate_fence", "invoice"):
            sql(f"DROP TABLE IF EXISTS {table}")
        sql("CREATE TABLE invoice (id INT PRIMARY KEY, state VARCHAR(20))")
        sql("INSERT INTO invoice VALUES (7, 'open')")
        each()
print("passed")
