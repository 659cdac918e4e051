"""Runs the statements of the fence on any driver. With a driver that blocks, no coroutine here ever suspends."""

import inspect
from collections.abc import Coroutine, Mapping
from typing import Any, Literal, TypeVar

T = TypeVar("T")
Dialect = Literal["postgresql", "mysql", "sqlite"]
Failure = Literal["missing table", "missing column", "missing kind", "conflict", "lock timeout", "aborted", "savepoint"]

_CODES: dict[object, Failure] = {
    "42P01": "missing table",
    "23502": "missing kind",
    "23514": "missing kind",
    "40001": "conflict",
    "40P01": "conflict",
    "55P03": "lock timeout",
    "25P02": "aborted",
    1146: "missing table",
    1054: "missing column",
    1364: "missing kind",
    3819: "missing kind",
    4025: "missing kind",
    1020: "conflict",
    1213: "conflict",
    1205: "lock timeout",
    1305: "savepoint",
}
_SQLITE_TEXTS: dict[str, Failure] = {
    "no such table": "missing table",
    "has no column named": "missing column",
    "quorate_fence.kind": "missing kind",
    "Upgrade the library": "missing kind",
    "no such savepoint": "savepoint",
}


class ConflictError(RuntimeError):
    """The transaction must be repeated."""


class Sql:
    """A cursor of the DB-API, an asynchronous one, or a connection of asyncpg."""

    def __init__(self, dialect: Dialect, cursor: Any, may_suspend: bool) -> None:
        self.dialect = dialect
        self._cursor = cursor
        self._may_suspend = may_suspend

    async def result(self, value: Any) -> Any:
        """Awaits the result of an asynchronous driver."""
        if not inspect.isawaitable(value):
            return value
        if not self._may_suspend:
            getattr(value, "close", lambda: None)()
            raise TypeError("Expected a driver that blocks. Use 'async with' or 'await acheck()' with this one.")
        return await value

    async def run(self, statement: str) -> None:
        await self.result(self._cursor.execute(statement))

    async def rows(self, query: str) -> list[list[Any]]:
        if hasattr(self._cursor, "fetch"):
            found = await self.result(self._cursor.fetch(query))
        else:
            await self.run(query)
            found = await self.result(self._cursor.fetchall())
        return [list(row.values() if isinstance(row, Mapping) else row) for row in found]

    def text(self, value: str) -> str:
        """Returns a literal, because placeholders and escapes differ by driver and server."""
        if self.dialect == "postgresql":
            return f"convert_from(decode('{value.encode().hex()}', 'hex'), 'UTF8') COLLATE \"default\""
        if self.dialect == "mysql":
            return f"_ascii x'{value.encode().hex()}'"
        return "'" + value.replace("'", "''") + "'"

    def failure(self, error: BaseException) -> Failure | None:
        """Classifies the error of a driver, also if a framework has wrapped it."""
        if isinstance(error, ConflictError):
            return "conflict"
        for each in filter(None, (error, error.__cause__)):
            if self.dialect == "sqlite":
                found = next((kind for text, kind in _SQLITE_TEXTS.items() if text in str(each)), None)
            elif self.dialect == "mysql":
                found = _CODES.get(each.args[0]) if each.args and isinstance(each.args[0], int) else None
            else:
                found = _CODES.get(getattr(each, "sqlstate", None) or getattr(each, "pgcode", None))
            if found:
                return found
        return None


def blocking(work: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine that does not suspend."""
    try:
        work.send(None)
    except StopIteration as end:
        result: T = end.value
        return result
    raise AssertionError("The coroutine has suspended.")
