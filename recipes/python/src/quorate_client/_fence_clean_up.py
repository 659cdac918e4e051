"""Deletes the rows of the locks that were used longest ago, as CleanUp does in Java. It never waits for a row."""

import random

from ._errors import log
from ._fence_table import FLOORS, Table

_KEEP = 10_000
_ONE_IN = 2000
_KEYS_MAX = 500  # MariaDB turns a longer list into a join.
# The rows of periods have milliseconds as their tokens, which stay below 2**44.
_REMOVABLE = f"(kind = 'lock' OR (kind = 'old' AND SUBSTR(path, 1, 1) <> '#' AND token > {2**44}))"


def is_due_after_new_row() -> bool:
    """Decides by chance, because a count would never be reached in short processes."""
    return random.SystemRandom().randrange(_ONE_IN) == 0


async def clean_up(table: Table) -> None:
    """Runs a round in the open transaction, and raises only if that cannot go on."""
    await table.sql.run("SAVEPOINT quorate_clean_up")
    try:
        await _round(table)
    except Exception as error:
        await table.sql.run("ROLLBACK TO SAVEPOINT quorate_clean_up")
        if table.sql.failure(error) not in ("conflict", "lock timeout"):
            _warn(
                table,
                "its old rows cannot be deleted. If the user lacks the permission, run:"
                f" GRANT DELETE ON quorate_fence TO <user>. The database says: {error}",
            )
    await table.sql.run("RELEASE SAVEPOINT quorate_clean_up")


async def _round(table: Table) -> None:
    header = await table.header()
    lower_key, floor, higher = header.floor_keys()[1], min(header.floors), max(header.floors)
    if not higher and not await _may_begin(table, lower_key):
        return
    if not (oldest := await _oldest(table, 2 * _KEEP, _KEEP)):
        return
    if await _lock(table, [lower_key]):
        floor, step = higher, oldest[0][1]
        if step > floor and len(oldest) == _KEEP:  # With a backlog, one step should cover many rounds.
            step = max([step, *(token for _, token in await _oldest(table, 100 * _KEEP, 1))])
        await table.raise_to(lower_key, max(floor, step))
    keys = [key for key, token in oldest if token <= floor]
    delete = "DELETE quorate_fence" if table.sql.dialect == "mysql" else "DELETE"
    for start in range(0, len(keys), _KEYS_MAX):
        if locked := await _lock(table, keys[start : start + _KEYS_MAX], f" AND token <= {floor:d}"):
            await table.sql.run(delete + _from(table, locked))


async def _may_begin(table: Table, lower_key: str) -> bool:
    """Returns whether the table needs its first round, and refuses the libraries that would rely on its rows."""
    sql = table.sql
    if not await sql.rows(f"SELECT 1 FROM quorate_fence LIMIT 1 OFFSET {_KEEP}") or not await _lock(table, [lower_key]):
        return False
    await sql.run("SAVEPOINT quorate_fence")
    try:
        if sql.dialect == "postgresql":
            await sql.run("SET LOCAL quorate.kind = ''")
        # InnoDB keeps a lock on the gap. Between the floors, it blocks nobody.
        await sql.run(f"INSERT INTO quorate_fence (path, token) VALUES ('{FLOORS[0]}-trial', 0)")
    except Exception as error:
        if sql.failure(error) != "missing kind":
            raise
        return True
    finally:
        await table.undo()
    _warn(table, "older libraries of Quorate may rely on its rows. See 'Upgrade a table' in docs/recipes/fencing.md.")
    return False


async def _oldest(table: Table, sample: int, count: int) -> list[tuple[str, int]]:
    """Returns the rows after the kept ones, the highest token first, from a sample of the table."""
    rows = await table.sql.rows(
        f"SELECT path, token FROM (SELECT path, token FROM quorate_fence WHERE {_REMOVABLE} LIMIT {sample}) sample"
        f" ORDER BY token DESC LIMIT {count} OFFSET {_KEEP}"
    )
    return [(_text(key), int(token)) for key, token in rows]


async def _lock(table: Table, keys: list[str], condition: str = "") -> list[str]:
    """Locks those of the rows that are free."""
    lock = "" if table.sql.dialect == "sqlite" else " FOR UPDATE SKIP LOCKED"
    return [_text(key) for (key,) in await table.sql.rows(f"SELECT path{_from(table, keys)}{condition}{lock}")]


def _from(table: Table, keys: list[str]) -> str:
    """InnoDB locks each row that it reads, so it must not choose a scan."""
    index = " FORCE INDEX (PRIMARY)" if table.sql.dialect == "mysql" else ""
    return f" FROM quorate_fence{index} WHERE path IN ({', '.join(map(table.sql.text, keys))})"


def _text(key: str | bytes) -> str:
    return key if isinstance(key, str) else key.decode()


def _warn(table: Table, reason: str) -> None:
    if not table.known.has_warned:
        table.known.has_warned = True
        log.warning("The table quorate_fence keeps growing, because %s", reason)
