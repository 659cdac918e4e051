"""The rows of the table `quorate_fence`. ADR 0057 has the format and the rules, which Java and Node share."""

import hashlib
import re
import uuid
from dataclasses import dataclass
from typing import Any

from ._sql import ConflictError, Dialect, Sql

NAMESPACE = "#namespace"
FLOORS = ("#floor-a", "#floor-b")
MISSING, UNCLAIMED = 0, 1  # The tokens of the row NAMESPACE that stand for no namespace.
NO_TRANSACTION = "Expected a transaction, found a connection in auto-commit mode."

KEY_LENGTH = 255
HIGH = 2**53 + 1  # Does not fit into a double, and sorts before _LOW as text.
_LOW = 99
_MARK = 0x71756F72  # The first half of the key of our advisory locks.
_HEADER = ", ".join(
    f"(SELECT token FROM quorate_fence WHERE path = '{key}') AS h{i}" for i, key in enumerate((NAMESPACE, *FLOORS))
)


@dataclass
class Header:
    """The rows about the table itself."""

    namespace: int
    floors: tuple[int, int]

    @staticmethod
    def of(row: list[int | None]) -> "Header":
        namespace, a, b = (int(each or 0) for each in row)
        return Header(namespace, (a, b))

    def floor_keys(self) -> tuple[str, str]:
        """Returns the keys of the higher and the lower floor."""
        return FLOORS if self.floors[0] >= self.floors[1] else (FLOORS[1], FLOORS[0])


@dataclass
class Row:
    """The row of a lock, which this transaction has locked."""

    token: int
    is_new: bool
    sees_latest: bool
    header: Header
    transaction: str
    """The id of the transaction on PostgreSQL, and otherwise the name of a savepoint that ends with it."""


class Table:
    def __init__(self, sql: Sql, known: "Known", idle_timeout: float) -> None:
        self.sql = sql
        self.known = known
        self._idle_ms = int(idle_timeout * 1000)

    async def limit_idle_time(self) -> None:
        """On MySQL and MariaDB, the session's own limit waits in a user variable."""
        if self.sql.dialect == "postgresql":
            await self.sql.run(f"SET LOCAL idle_in_transaction_session_timeout = {self._idle_ms}")
        elif self.sql.dialect == "mysql":
            limit, seconds = await self._idle_variable(), -(-self._idle_ms // 1000)
            await self.sql.run(f"SET @quorate_idle = COALESCE(@quorate_idle, {limit}), {limit} = {seconds}")

    async def remove_idle_limit(self) -> None:
        if self.sql.dialect == "mysql":
            limit = await self._idle_variable()
            await self.sql.run(
                f"SET {limit} = CAST(COALESCE(@quorate_idle, {limit}) AS UNSIGNED), @quorate_idle = NULL"
            )

    async def _idle_variable(self) -> str:
        if self.known.is_mariadb is None:
            self.known.is_mariadb = "MariaDB" in (await self.sql.rows("SELECT VERSION()"))[0][0]
        return "@@SESSION.idle_transaction_timeout" if self.known.is_mariadb else "@@SESSION.wait_timeout"

    async def lock(self, key: str, token: int) -> Row:
        """Limits the idle time, and locks or inserts the row of a key. PostgreSQL raises it to the token at once."""
        if self.sql.dialect == "postgresql":
            return await self._lock_on_postgres(key, token)
        await self.limit_idle_time()
        await self._upsert(key, 0, "lock")
        is_mysql, where = self.sql.dialect == "mysql", f"FROM quorate_fence WHERE path = {self.sql.text(key)}"
        # The insert has changed no existing row, so the subquery shows the row as the snapshot has it.
        query = f"SELECT token, (SELECT token {where}) AS seen, {_HEADER} {where}"
        found, seen, *header = self._only(await self.sql.rows(query + (" FOR UPDATE" if is_mysql else "")))
        if seen != found:
            raise ConflictError("The transaction has read data before the last holder committed. Repeat it.")
        return Row(int(found), found == 0, not is_mysql, Header.of(header), await self.mark_transaction())

    async def _lock_on_postgres(self, key: str, token: int) -> Row:
        ((transaction, isolation, lock_timeout, *_),) = await self.sql.rows(
            "SELECT txid_current()::text AS id, current_setting('transaction_isolation') AS isolation,"
            " current_setting('lock_timeout') AS own, set_config('quorate.kind', 'lock', true) AS kind,"
            f" set_config('idle_in_transaction_session_timeout', '{self._idle_ms}', true) AS idle,"
            " CASE current_setting('lock_timeout') WHEN '0'"
            f" THEN set_config('lock_timeout', '{self._idle_ms + 5000}', true) END AS waiting"
        )
        rows = await self.sql.rows(
            f"INSERT INTO quorate_fence (path, token) SELECT {self.sql.text(key)}, {token:d}"
            f" WHERE txid_current() = {transaction} ON CONFLICT (path) DO UPDATE SET token ="
            " CASE quorate_fence.token WHEN 0 THEN 0 ELSE GREATEST(quorate_fence.token, EXCLUDED.token) END"
            " RETURNING token, xmax = 0 OR token = 0 AS is_new,"
            f" set_config('lock_timeout', {self.sql.text(lock_timeout)}, true) AS own"
        )
        if not rows:
            raise RuntimeError(NO_TRANSACTION)
        header = await (self._header_without_read() if isolation == "serializable" else self.header())
        return Row(int(rows[0][0]), rows[0][1], isolation != "repeatable read", header, transaction)

    async def _header_without_read(self) -> Header:
        """A serializable read would conflict with each insert into the same page of the index."""
        await self.sql.run("SAVEPOINT quorate_fence")
        header = Header.of([await self.raise_to(key, 0) for key in (NAMESPACE, *FLOORS)])
        await self.undo()
        return header

    async def undo(self) -> None:
        """Rolls back to the savepoint `quorate_fence`, and releases it."""
        await self.sql.run("ROLLBACK TO SAVEPOINT quorate_fence")
        await self.sql.run("RELEASE SAVEPOINT quorate_fence")

    async def mark_transaction(self) -> str:
        """Returns a mark for `is_still_open`. Raises `RuntimeError` in auto-commit mode."""
        if self.sql.dialect == "postgresql":
            ((transaction,),) = await self.sql.rows("SELECT txid_current()::text")
            if not await self.is_still_open(transaction):
                raise RuntimeError(NO_TRANSACTION)
            return str(transaction)
        name = f"quorate_{uuid.uuid4().hex}"
        try:
            # On SQLite, a savepoint would begin a transaction. On MySQL, it would do nothing.
            await self.sql.run("BEGIN" if self.sql.dialect == "sqlite" else f"SAVEPOINT {name}")
            await self.sql.run("ROLLBACK" if self.sql.dialect == "sqlite" else f"ROLLBACK TO SAVEPOINT {name}")
        except Exception as error:
            if self.sql.dialect == "sqlite":
                await self.sql.run(f"SAVEPOINT {name}")
                return name
            if self.sql.failure(error) == "savepoint":
                raise RuntimeError(NO_TRANSACTION) from error
            raise
        if self.sql.dialect == "sqlite":
            raise RuntimeError(NO_TRANSACTION)
        return name

    async def is_still_open(self, transaction: str) -> bool:
        """Returns whether a marked transaction is the current one. It can use up the mark."""
        if self.sql.dialect == "postgresql":
            return await self.sql.rows("SELECT txid_current()::text") == [[transaction]]
        try:
            await self.sql.run(f"RELEASE SAVEPOINT {transaction}")
        except Exception as error:
            if self.sql.failure(error) != "savepoint":
                raise
            return False
        return True

    async def header(self) -> Header:
        return Header.of((await self.sql.rows(f"SELECT {_HEADER}"))[0])

    async def latest_floor(self, header: Header) -> int | None:
        """Reads the higher floor past the snapshot. Returns None if that would mean waiting."""
        lock = "LOCK IN SHARE MODE" if self.known.is_mariadb else "FOR SHARE"
        key = header.floor_keys()[0]
        rows = await self.sql.rows(f"SELECT token FROM quorate_fence WHERE path = '{key}' {lock} SKIP LOCKED")
        return int(rows[0][0]) if rows else None

    async def store(self, key: str, token: int) -> None:
        await self.sql.run(f"UPDATE quorate_fence SET token = {token:d} WHERE path = {self.sql.text(key)}")

    async def raise_to(self, key: str, token: int) -> int:
        """Locks a row that is never deleted, raises its token, and returns it."""
        if self.sql.dialect == "postgresql":
            await self.sql.run("SET LOCAL quorate.kind = 'kept'")
            rows = await self.sql.rows(
                f"INSERT INTO quorate_fence (path, token) VALUES ({self.sql.text(key)}, {token:d}) ON CONFLICT (path)"
                " DO UPDATE SET token = GREATEST(quorate_fence.token, EXCLUDED.token) RETURNING token"
            )
        else:
            await self._upsert(key, token, "kept")
            lock = " FOR UPDATE" if self.sql.dialect == "mysql" else ""  # A plain read could see an older snapshot.
            rows = await self.sql.rows(f"SELECT token FROM quorate_fence WHERE path = {self.sql.text(key)}{lock}")
        return int(self._only(rows)[0])

    async def _upsert(self, key: str, token: int, kind: str) -> None:
        """Works with and without the column `kind`. Not for PostgreSQL, where a failure aborts the transaction."""

        def statement(has_kind: bool) -> str:
            column, value = (", kind", f", '{kind}'") if has_kind else ("", "")
            insert = f"INSERT INTO quorate_fence (path, token{column}) VALUES ({self.sql.text(key)}, {token:d}{value})"
            if self.sql.dialect == "mysql":
                return f"{insert} ON DUPLICATE KEY UPDATE token = GREATEST(token, {token:d})"
            return f"{insert} ON CONFLICT (path) DO UPDATE SET token = MAX(token, EXCLUDED.token)"

        has_kind = self.known.has_kind
        try:
            await self.sql.run(statement(has_kind))
        except Exception as error:
            if self.sql.failure(error) != ("missing column" if has_kind else "missing kind"):
                raise
            self.known.has_kind = not has_kind
            await self.sql.run(statement(not has_kind))

    async def claim(self, namespace: str) -> Header:
        """Writes the header, unless another transaction has done that. Returns the latest one."""
        owner = await self.raise_to(NAMESPACE, MISSING)
        if owner == MISSING:
            for key in FLOORS:
                await self.raise_to(key, 0)
        if owner <= UNCLAIMED:
            owner = await self.raise_to(NAMESPACE, number_of(namespace))
        return Header(owner, (await self.header()).floors)

    async def claim_if_free(self, namespace: str) -> Header | None:
        """Returns None instead of waiting for the work of another lock, whose transaction is writing the header."""
        if self.sql.dialect == "postgresql":
            ((is_free,),) = await self.sql.rows(f"SELECT pg_try_advisory_xact_lock({_MARK}, -1)")
            return await self.claim(namespace) if is_free else None
        if self.sql.dialect == "sqlite":
            return await self.claim(namespace)
        limit = "@@SESSION.innodb_lock_wait_timeout"
        ((own, ends_transaction),) = await self.sql.rows(f"SELECT {limit}, @@innodb_rollback_on_timeout")
        await self.sql.run(f"SET {limit} = {own if ends_transaction else 1}")
        try:
            return await self.claim(namespace)
        except Exception as error:
            if ends_transaction or self.sql.failure(error) != "lock timeout":
                raise
            return None
        finally:
            await self.sql.run(f"SET {limit} = {own}")

    async def verify(self) -> None:
        """Raises `RuntimeError` if the table is unsafe."""
        if self.sql.dialect == "mysql":
            return await self._verify_catalog()
        stem = f"#{uuid.uuid4()}".ljust(KEY_LENGTH - 1, "#")
        await self.sql.run("SAVEPOINT quorate_fence")
        for token in (HIGH, _LOW):
            self._expect(await self.raise_to(stem + "a", token) == HIGH, "the token is not a 64-bit integer")
        self._expect(await self.raise_to(stem + "A", _LOW) == _LOW, "the key ignores case or its end")
        await self.undo()

    async def _verify_catalog(self) -> None:
        """A trial row would leave a lock on its gap, on which two transactions can deadlock."""
        ours = "table_schema = DATABASE() AND table_name = 'quorate_fence'"
        column = f"SELECT COUNT(*) FROM information_schema.columns WHERE {ours} AND column_name"
        checks = {
            "the token is not a 64-bit integer": f"{column} = 'token' AND data_type = 'bigint'",
            "the key ignores case or its end": f"{column} = 'path' AND character_maximum_length >= {KEY_LENGTH}"
            " AND (collation_name IS NULL OR RIGHT(collation_name, 3) <> '_ci')",
            "the column path is not the primary key": "SELECT COUNT(*) = 1 AND MIN(column_name = 'path' AND sub_part"
            f" IS NULL) FROM information_schema.statistics WHERE {ours} AND index_name = 'PRIMARY'",
            "it does not support transactions": "SELECT COUNT(*) FROM information_schema.tables"
            f" JOIN information_schema.engines USING (engine) WHERE {ours} AND transactions = 'YES'",
        }
        for problem, query in checks.items():
            self._expect(bool((await self.sql.rows(query))[0][0]), problem)

    def _only(self, rows: list[list[int | None]]) -> list[Any]:
        self._expect(len(rows) == 1, "the column path is not a primary key of 255 characters")
        return rows[0]

    def _expect(self, condition: bool, otherwise: str) -> None:
        if not condition:
            definition = create_statement(self.sql.dialect)
            raise RuntimeError(f"The table quorate_fence is unsafe, because {otherwise}. Use: {definition}")


@dataclass
class Known:
    """What a fence has learned about its database."""

    is_verified: bool = False
    is_done_verified: bool = False
    is_mariadb: bool | None = None
    has_kind: bool = True
    """A wrong value costs one statement."""
    has_warned: bool = False


def create_statement(dialect: Dialect) -> str:
    text, engine = (" CHARACTER SET ascii COLLATE ascii_bin", " ENGINE=InnoDB") if dialect == "mysql" else ("", "")
    default = " DEFAULT current_setting('quorate.kind')" if dialect == "postgresql" else ""
    return (
        f"CREATE TABLE IF NOT EXISTS quorate_fence (path VARCHAR(255){text} NOT NULL PRIMARY KEY,"
        f" token BIGINT NOT NULL, kind VARCHAR(4) NOT NULL{default} CHECK (kind <> '')){engine}"
    )


def key_of(path: str) -> str:
    """Must agree with FenceTable.key in Java."""
    readable = re.sub("[^!-~]|#", "_", path)
    if readable == path and len(path) <= KEY_LENGTH:
        return path
    digest = "#" + hashlib.sha256(path.encode()).hexdigest()
    return readable[: KEY_LENGTH - len(digest)] + digest


def number_of(namespace: str) -> int:
    """Must agree with TableSetup.numberOf in Java."""
    return int(hashlib.sha256(namespace.encode()).hexdigest()[:8], 16) + 2
