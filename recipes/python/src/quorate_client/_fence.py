import contextlib
from collections.abc import Awaitable, Callable
from typing import Any, TypeVar

from . import _arguments as check
from ._done_table import DoneCleanUp, DoneTable, create_done_statement
from ._errors import AlreadyCommittedError, GrantLostError, log
from ._fence_clean_up import clean_up, is_due_after_new_row
from ._fence_table import NAMESPACE, UNCLAIMED, Header, Known, Row, Table, create_statement, key_of, number_of
from ._item import Item
from ._lock import Grant, enclosing
from ._sql import ConflictError, Dialect, Sql, blocking

T = TypeVar("T")

_ATTEMPTS = 100  # With strict isolation, only one of the transactions that wait for a row wins each round.
_CREATIONS = 3  # A failure to create the table can mean that another process is creating it.


class Fence:
    """Lets a SQL database refuse the transactions of former lock holders. Keep one object for each database.

    It shares the table `quorate_fence` with Java and Node, and deletes its old rows. Use the dialect "mysql" for
    MariaDB too. The database rolls back a transaction that is idle for `idle_timeout` seconds, so that a frozen
    process cannot block the next holder. SQLite has no such limit.

    With an `Item` in place of a grant, a transaction takes effect exactly once. It uses the table `quorate_done`. If an
    earlier delivery has committed, the fence raises `AlreadyCommittedError` before the work. Each delivery can commit
    only one transaction.
    """

    create_table: str
    """The statement that creates the table, for a migration. `transaction` creates a missing table itself."""

    create_done_table: str
    """The same for the table of items."""

    def __init__(self, dialect: Dialect, *, idle_timeout: float = 30) -> None:
        check.text("dialect", dialect, "postgresql|mysql|sqlite", "postgresql, mysql or sqlite")
        self._dialect = dialect
        self._idle_timeout = check.seconds("idle_timeout", idle_timeout, 0.001)
        self._known = Known()
        self._done_clean_ups: dict[tuple[str, str], DoneCleanUp] = {}
        self.create_table = create_statement(dialect)
        self.create_done_table = create_done_statement(dialect)

    def transaction(self, connection: Any, grant: Grant | Item[Any]) -> "FencedTransaction":
        """Returns a fenced transaction for a `with` or `async with` block. A block that ends normally has committed.

        The connection is one of the DB-API, of psycopg for asyncio, or of asyncpg. It must have no open transaction.
        Raises `GrantLostError` before the block if a later holder has committed. Raises `RuntimeError` after the block
        if that has ignored an error which ended the transaction.
        """
        return FencedTransaction(self, connection, grant)

    def check(self, cursor: Any, grant: Grant | Item[Any]) -> "Passage":
        """Fences a transaction that a framework commits. Call it first in the transaction, and roll back if it fails.

        Enclose the work in a `with` block of the result, which raises if the transaction can no longer commit. On MySQL
        and MariaDB, the connection keeps the idle limit.

        Raises `GrantLostError` if a later holder has committed, or if the block of the grant has already reported a
        loss. Raises `RuntimeError` without a transaction, or if the table is unsafe.
        """
        return blocking(self._join(self._table(cursor, False), grant, False))

    async def acheck(self, cursor: Any, grant: Grant | Item[Any]) -> "Passage":
        """Is `check` for an asynchronous cursor, such as psycopg's, or for a connection of asyncpg."""
        return await self._join(self._table(cursor, True), grant, True)

    def _table(self, cursor: Any, may_suspend: bool) -> Table:
        return Table(Sql(self._dialect, cursor, may_suspend), self._known, self._idle_timeout)

    async def _join(self, table: Table, grant: Grant | Item[Any], may_suspend: bool) -> "Passage":
        if isinstance(grant, Item):
            passage = await self._pass_item(table, grant, may_suspend)
        else:
            row = await _lock(table, grant)
            header = row.header if row.header.namespace > UNCLAIMED else await table.claim_if_free(grant._namespace)
            passage = await _pass(table, grant, row, header, may_suspend)
        if passage._repetition:
            raise passage._repetition
        if passage._clean_up:
            await passage._clean_up()
        return passage

    async def _pass_item(self, table: Table, item: Item[Any], may_suspend: bool) -> "Passage":
        """Inserts the row of an item, and only then confirms the delivery, because the row may have been deleted."""
        source, identity = item._source, item._identity
        item.remaining()
        done = DoneTable(table, source.full_path, source.ensemble)
        transaction = await done.begin()
        is_new = await done.insert(identity, item.fencing_token)
        token = None if is_new else await done.lock(identity)
        try:
            if item._problem() or not await source.confirm(item._delivery, may_suspend):
                raise GrantLostError(f"{item} is lost. The servers did not confirm that it is still held.")
            for each in enclosing():
                each._pass_fence()
        except BaseException:
            if is_new:
                await done.delete([identity])  # in case the caller commits anyway
            raise
        if not is_new and token is None:
            raise ConflictError("The row of the item was deleted during this transaction. Repeat it.")
        if token == item.fencing_token:
            raise RuntimeError(f"{item} has committed a transaction already. Do all its work in one transaction.")

        rows = self._done_clean_ups.setdefault((source.full_path, source.ensemble), DoneCleanUp())
        item._after_ack.append(lambda: rows.acknowledged.append(identity))
        passage = Passage(table, transaction, item)
        if not is_new:
            await done.store(identity, item.fencing_token)
            text = f"{item} needs no work, because an earlier delivery has committed its transaction."
            item._already_committed = passage._repetition = AlreadyCommittedError(text)
        elif rows.is_due():
            passage._clean_up = lambda: rows.run(done, source, may_suspend)
        return passage


async def _lock(table: Table, grant: Grant) -> Row:
    row = await table.lock(key_of(grant.path), grant.fencing_token)
    if not table.known.is_verified or row.header.namespace <= UNCLAIMED:  # Each tenant can have its own table.
        await table.verify()
        table.known.is_verified = True
    return row


async def _pass(table: Table, grant: Grant, row: Row, header: Header | None, may_suspend: bool) -> "Passage":
    """Records the token, or raises if a later holder may have committed. Without a header, the floors are unknown."""
    key, token, foreign = key_of(grant.path), grant.fencing_token, ""
    if header and header.namespace != number_of(grant._namespace):
        foreign = (
            f" The table quorate_fence belongs to another environment than {grant._namespace}, so give each environment"
            " its own schema. If the other one no longer uses this schema, run:"
            f" DELETE FROM quorate_fence WHERE path = '{NAMESPACE}'"
        )
    if row.token > token:
        raise GrantLostError(f"{grant} is lost. A holder with the token {row.token} has written since.{foreign}")
    if foreign:
        raise RuntimeError(foreign.strip())
    if row.is_new:
        floor = max(header.floors) if header else None
        if header and floor is not None and floor <= token and not row.sees_latest:
            floor = await table.latest_floor(header)
        # The clean-up may have deleted the row of a later holder.
        if (floor is None or token < floor) and not await grant._confirm(may_suspend):
            await table.store(key, 0)  # in case the caller commits anyway
            raise GrantLostError(f"{grant} is lost. The servers did not confirm that it is still held.")
    grant._pass_fence()
    if row.token != token:
        await table.store(key, token)
    passage = Passage(table, row.transaction, grant)
    if row.is_new and is_due_after_new_row():
        passage._clean_up = lambda: clean_up(table)
    return passage


class Passage:
    """A transaction that has passed the fence. The end of its `with` block verifies that it can still commit."""

    def __init__(self, table: Table, transaction: str, grant: Grant | Item[Any]) -> None:
        self._table = table
        self._transaction = transaction
        self._grant = grant
        self._clean_up: Callable[[], Awaitable[None]] | None = None
        self._repetition: AlreadyCommittedError | None = None

    def __enter__(self) -> None:
        pass

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        blocking(self.__aexit__(kind))

    async def __aenter__(self) -> None:
        pass

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        if kind:
            return
        subject = f"The transaction under {self._grant.path}"
        try:
            is_open = await self._table.is_still_open(self._transaction)
        except Exception as error:
            if self._table.sql.failure(error) != "aborted":
                raise
            raise RuntimeError(
                f"{subject} cannot commit, because its work has ignored a failed statement. PostgreSQL then rolls back"
                " all statements. Avoid the error, for example with ON CONFLICT, or roll back to a savepoint."
            ) from error
        if not is_open:
            raise RuntimeError(
                f"{subject} has ended before its work did, so the later statements are not fenced. The work must not"
                " ignore a deadlock or a lost connection, run DDL, commit or roll back."
            )
        if isinstance(self._grant, Item):
            self._grant.remaining()


class FencedTransaction:
    """The result of `Fence.transaction`. It serves one block."""

    def __init__(self, fence: Fence, connection: Any, grant: Grant | Item[Any]) -> None:
        self._fence = fence
        self._connection = connection
        self._grant = grant

    def __enter__(self) -> None:
        blocking(self._enter(False))

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        blocking(self.__aexit__(kind))

    async def __aenter__(self) -> None:
        await self._enter(True)

    async def _enter(self, may_suspend: bool) -> None:
        connection, fence = self._connection, self._fence
        if _has_transaction(connection):
            raise RuntimeError(
                "Expected a connection without an open transaction, which may not see what the previous holder has"
                " committed. Commit it first, or use check() inside it."
            )
        is_asyncpg = hasattr(connection, "fetch")
        cursor = connection if is_asyncpg else await fence._table(None, may_suspend).sql.result(connection.cursor())
        self._table = fence._table(cursor, may_suspend)
        # Such a driver begins each transaction itself, and must be told about its end.
        self._is_implicit = fence._dialect != "mysql" and getattr(connection, "autocommit", True) is False
        try:
            if self._is_implicit:
                await self._end("commit")
            self._passage = await self._begin(may_suspend)
            if self._passage._repetition:
                await self._end("commit")
                raise self._passage._repetition
        except BaseException:
            await self._leave()
            raise

    async def _begin(self, may_suspend: bool) -> Passage:
        table, grant = self._table, self._grant

        async def enter() -> Passage | None:
            if isinstance(grant, Item):
                return await self._fence._pass_item(table, grant, may_suspend)
            row = await _lock(table, grant)
            return await _pass(table, grant, row, row.header, may_suspend) if row.header.namespace > UNCLAIMED else None

        async def claim() -> None:
            assert not isinstance(grant, Item)
            await table.limit_idle_time()
            await table.claim(grant._namespace)

        creations = 0
        while True:
            try:
                if passage := await self._attempt(enter):
                    return passage
                # The header gets its own transaction, so that other locks do not wait for this one's work.
                await self._end("rollback")
                await self._attempt(claim)
                await self._end("commit")
            except Exception as error:
                if table.sql.failure(error) != "missing table" or creations == _CREATIONS:
                    raise
                creations += 1
                await self._create(creations == _CREATIONS)

    async def _create(self, is_last_attempt: bool) -> None:
        name, statement = "quorate_fence", self._fence.create_table
        if isinstance(self._grant, Item):
            name, statement = "quorate_done", self._fence.create_done_table
        try:
            await self._attempt(lambda: self._table.sql.run(statement))
            await self._end("commit")
        except Exception as error:
            if is_last_attempt:
                raise RuntimeError(f"The table {name} is missing and cannot be created. Use: {statement}") from error

    async def _attempt(self, step: Callable[[], Awaitable[T]]) -> T:
        """Begins a transaction with a step, and repeats that after a conflict. Rolls back if it raises."""
        attempts = 0
        while True:
            attempts += 1
            try:
                if not self._is_implicit:
                    await self._table.sql.run("BEGIN IMMEDIATE" if self._fence._dialect == "sqlite" else "BEGIN")
                return await step()
            except BaseException as error:
                await self._roll_back()
                if attempts == _ATTEMPTS or self._table.sql.failure(error) != "conflict":
                    raise

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        has_committed = False
        try:
            if not kind:
                await self._passage.__aexit__(None)
                await self._end("commit")
                has_committed = True
                if self._passage._clean_up:
                    await self._clean_up(self._passage._clean_up)
        finally:
            if not has_committed:
                await self._roll_back()
            await self._leave()

    async def _clean_up(self, step: Callable[[], Awaitable[None]]) -> None:
        """A failure must not make the caller repeat its committed work."""
        table = self._table

        async def run() -> None:
            if table.sql.dialect == "postgresql":  # A serializable scan would abort other transactions.
                await table.sql.run("SET TRANSACTION ISOLATION LEVEL READ COMMITTED")
            await table.limit_idle_time()
            await step()

        try:
            await self._attempt(run)
            await self._end("commit")
        except Exception:
            log.debug("The clean-up of the fence's table has failed.", exc_info=True)

    async def _end(self, how: str) -> None:
        if self._is_implicit:
            await self._table.sql.result(getattr(self._connection, how)())
        else:
            await self._table.sql.run(how.upper())

    async def _roll_back(self) -> None:
        with contextlib.suppress(Exception):  # The connection or the transaction has ended already.
            await self._end("rollback")

    async def _leave(self) -> None:
        with contextlib.suppress(Exception):
            await self._table.remove_idle_limit()


def _has_transaction(connection: Any) -> bool:
    """The DB-API has no such question, so each driver has its own answer."""
    if hasattr(connection, "is_in_transaction"):  # asyncpg
        return bool(connection.is_in_transaction())
    if hasattr(connection, "in_transaction"):  # sqlite3, which always has one without autocommit
        return bool(connection.in_transaction) and getattr(connection, "autocommit", True) is not False
    if hasattr(connection, "server_status"):  # PyMySQL
        return bool(connection.server_status & 1)
    return bool(getattr(getattr(connection, "info", None), "transaction_status", 0) in (2, 3))  # psycopg
