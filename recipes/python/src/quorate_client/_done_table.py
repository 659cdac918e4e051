"""The rows of the table `quorate_done`. ADR 0059 has the format and the rules, which Java and Node share."""

import re
import uuid
from collections import deque
from dataclasses import dataclass, field
from time import monotonic

from ._errors import QuorateError, log
from ._fence_table import HIGH, KEY_LENGTH, Table, key_of
from ._item import Source
from ._sql import Dialect

_ITEM_LENGTH = 40
_KEYS_MAX = 500
_BATCH_TIME = 0.05
_SWEEP_INTERVAL = 30
_IDENTITY = re.compile("[0-9a-f]{19}-[0-9a-z]{1,13}")


def create_done_statement(dialect: Dialect) -> str:
    text, engine = (" CHARACTER SET ascii COLLATE ascii_bin", " ENGINE=InnoDB") if dialect == "mysql" else ("", "")
    return (
        f"CREATE TABLE IF NOT EXISTS quorate_done (queue VARCHAR(255){text} NOT NULL, item VARCHAR(40){text} NOT NULL,"
        f" ensemble VARCHAR(16){text} NOT NULL, token BIGINT NOT NULL, PRIMARY KEY (queue, item)){engine}"
    )


class DoneTable:
    """The rows of one queue, on one connection."""

    def __init__(self, table: Table, queue: str, ensemble: str) -> None:
        self._table = table
        self.sql = table.sql
        self._queue = table.sql.text(key_of(queue))
        self._ensemble = table.sql.text(ensemble)

    def _where(self, items: list[str]) -> str:
        return f" WHERE queue = {self._queue} AND item IN ({', '.join(map(self.sql.text, items))})"

    def _from(self, items: list[str]) -> str:
        """InnoDB locks each row that it reads, so it must not choose a scan."""
        return (
            f" FROM quorate_done{' FORCE INDEX (PRIMARY)' if self.sql.dialect == 'mysql' else ''}{self._where(items)}"
        )

    async def begin(self) -> str:
        """Returns the mark of the transaction. It writes no row before it knows that a rollback would remove it."""
        await self._table.limit_idle_time()
        # This reports a missing table. It also lets the driver sqlite3 begin its transaction.
        await self.sql.run("DELETE FROM quorate_done WHERE 1 = 0")
        transaction = await self._table.mark_transaction()
        if not self._table.known.is_done_verified:
            await (self._verify_catalog() if self.sql.dialect == "mysql" else self._verify_with_rows())
            self._table.known.is_done_verified = True
        return transaction

    async def insert(self, item: str, token: int) -> bool:
        """Waits for an open transaction of the same item. Returns False if the row exists."""
        into = "INTO quorate_done (queue, item, ensemble, token)"
        row = f"{into} VALUES ({self._queue}, {self.sql.text(item)}, {self._ensemble}, {token:d})"
        if self.sql.dialect == "postgresql":
            return bool(await self.sql.rows(f"INSERT {row} ON CONFLICT DO NOTHING RETURNING 1"))
        is_mysql = self.sql.dialect == "mysql"
        await self.sql.run(f"INSERT IGNORE {row}" if is_mysql else f"INSERT {row} ON CONFLICT DO NOTHING")
        return await self.sql.rows("SELECT ROW_COUNT()" if is_mysql else "SELECT changes()") == [[1]]

    async def lock(self, item: str) -> int | None:
        """Returns the token of a row."""
        lock = "" if self.sql.dialect == "sqlite" else " FOR UPDATE"
        rows = await self.sql.rows(f"SELECT token{self._from([item])}{lock}")
        return int(rows[0][0]) if rows else None

    async def store(self, item: str, token: int) -> None:
        await self.sql.run(f"UPDATE quorate_done SET token = {token:d}{self._where([item])}")

    async def delete(self, items: list[str]) -> None:
        await self.sql.run(f"DELETE{' quorate_done' if self.sql.dialect == 'mysql' else ''}{self._from(items)}")

    async def delete_if_free(self, items: list[str]) -> None:
        lock = "" if self.sql.dialect == "sqlite" else " FOR UPDATE SKIP LOCKED"
        if items and (locked := await self._items(f"SELECT item{self._from(items)}{lock}")):
            await self.delete(locked)

    async def page(self, after: str) -> list[str]:
        """Returns the next items that this ensemble has delivered."""
        return await self._items(
            f"SELECT item FROM quorate_done WHERE queue = {self._queue} AND ensemble = {self._ensemble}"
            f" AND item > {self.sql.text(after)} ORDER BY item LIMIT {_KEYS_MAX}"
        )

    async def _items(self, query: str) -> list[str]:
        return [each if isinstance(each, str) else each.decode() for (each,) in await self.sql.rows(query)]

    async def _verify_with_rows(self) -> None:
        stem = f"/{uuid.uuid4()}".ljust(KEY_LENGTH - 1, "/")
        one, other = DoneTable(self._table, stem + "a", "0"), DoneTable(self._table, stem + "A", "0")
        lower, upper = (stem[: _ITEM_LENGTH - 1] + end for end in "aA")
        await self.sql.run("SAVEPOINT quorate_fence")
        try:
            is_key = await one.insert(lower, HIGH) and not await one.insert(lower, HIGH)
            self._expect(is_key, "the columns queue and item are not the primary key")
            is_exact = await one.insert(upper, HIGH) and await other.insert(lower, HIGH)
            self._expect(is_exact, "the key ignores case or its end")
            self._expect(await one.lock(lower) == HIGH, "the token is not a 64-bit integer")
        finally:
            await self._table.undo()

    async def _verify_catalog(self) -> None:
        """A trial row would leave a lock on its gap, on which two transactions can deadlock."""
        ours = "table_schema = DATABASE() AND table_name = 'quorate_done'"
        columns = f"FROM information_schema.columns WHERE {ours} AND"
        checks = {
            "the token is not a 64-bit integer": f"SELECT COUNT(*) {columns} column_name = 'token'"
            " AND data_type = 'bigint'",
            "the key ignores case or its end": f"SELECT COUNT(*) = 3 {columns} character_maximum_length >="
            f" CASE column_name WHEN 'queue' THEN {KEY_LENGTH} WHEN 'item' THEN {_ITEM_LENGTH} WHEN 'ensemble' THEN 16"
            " END AND (collation_name IS NULL OR RIGHT(collation_name, 3) <> '_ci')",
            "the columns queue and item are not the primary key": "SELECT COUNT(*) = 2 AND MIN(column_name IN ('queue',"
            " 'item') AND sub_part IS NULL) FROM information_schema.statistics"
            f" WHERE {ours} AND index_name = 'PRIMARY'",
            "it does not support transactions": "SELECT COUNT(*) FROM information_schema.tables"
            f" JOIN information_schema.engines USING (engine) WHERE {ours} AND transactions = 'YES'",
        }
        for problem, query in checks.items():
            self._expect(bool((await self.sql.rows(query))[0][0]), problem)

    def _expect(self, condition: bool, otherwise: str) -> None:
        if not condition:
            definition = create_done_statement(self.sql.dialect)
            raise RuntimeError(f"The table quorate_done is unsafe, because {otherwise}. Use: {definition}")


@dataclass
class DoneCleanUp:
    """Deletes the rows of one queue. A fence has no connection of its own, so this runs on those of later items.

    A sweep finds each row that a batch has missed, so threads may overlap, and a failed round is dropped.
    """

    acknowledged: deque[str] = field(default_factory=lambda: deque(maxlen=20 * _KEYS_MAX))
    _next_batch: float = 0
    _next_sweep: float = 0
    _swept_to: str = ""
    _has_warned: bool = False

    def is_due(self) -> bool:
        now = monotonic()
        has_batch = len(self.acknowledged) >= (1 if now >= self._next_batch else _KEYS_MAX)
        return has_batch or now >= self._next_sweep

    async def run(self, done: DoneTable, source: Source, may_suspend: bool) -> None:
        """Runs a round in the open transaction, and raises only if that cannot go on. It never waits for a row."""
        self._next_batch = monotonic() + _BATCH_TIME
        await done.sql.run("SAVEPOINT quorate_clean_up")
        try:
            await done.delete_if_free(self._batch())
            if monotonic() >= self._next_sweep:
                await self._sweep(done, source, may_suspend)
        except Exception as error:
            await done.sql.run("ROLLBACK TO SAVEPOINT quorate_clean_up")
            is_passing = isinstance(error, QuorateError) or done.sql.failure(error) in ("conflict", "lock timeout")
            if not is_passing and not self._has_warned:
                self._has_warned = True
                log.warning("The table quorate_done keeps growing, because its rows cannot be deleted: %s", error)
        await done.sql.run("RELEASE SAVEPOINT quorate_clean_up")

    def _batch(self) -> list[str]:
        batch: list[str] = []
        try:
            while len(batch) < _KEYS_MAX:
                batch.append(self.acknowledged.popleft())
        except IndexError:
            pass
        return batch

    async def _sweep(self, done: DoneTable, source: Source, may_suspend: bool) -> None:
        """Judges one page. After a full one, the next round continues."""
        self._next_sweep = monotonic() + _SWEEP_INTERVAL
        page = await done.page(self._swept_to)
        if identities := [each for each in page if _IDENTITY.fullmatch(each)]:
            await done.delete_if_free(await source.finished(identities, may_suspend))
        self._swept_to = page[-1] if len(page) == _KEYS_MAX else ""
        if self._swept_to:
            self._next_sweep = 0
