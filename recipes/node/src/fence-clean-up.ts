// Deletes the rows of the locks that were used longest ago, as CleanUp does in Java. It never waits for a row.
import { messageOf } from './errors.js';
import { FLOORS, type Table } from './fence-table.js';

const KEEP = 10_000;
const ONE_IN = 2000;
/** MariaDB turns a longer list into a join. */
const KEYS_MAX = 500;
/** The rows of periods have milliseconds as their tokens, which stay below 2 ** 44. */
const REMOVABLE = `(kind = 'lock' OR (kind = 'old' AND path NOT LIKE '#%' AND token > ${2 ** 44}))`;

/** Decides by chance, because a count would never be reached in short processes. */
export function isDueAfterNewRow(): boolean {
  return Math.random() * ONE_IN < 1;
}

/** @internal Runs a round in the open transaction, and throws only if that cannot go on. */
export async function cleanUp(table: Table, warn: (message: string) => void): Promise<void> {
  const { sql, known } = table;
  let problem: string | undefined;
  await sql.run('SAVEPOINT quorate_clean_up');
  try {
    problem = await round(table);
  } catch (error) {
    await sql.run('ROLLBACK TO SAVEPOINT quorate_clean_up');
    if (sql.failure(error) !== 'conflict' && sql.failure(error) !== 'lock timeout') {
      const remedy = 'If the user lacks the permission, run: GRANT DELETE ON quorate_fence TO <user>.';
      problem = `its old rows cannot be deleted. ${remedy} The database says: ${messageOf(error)}`;
    }
  }
  await sql.run('RELEASE SAVEPOINT quorate_clean_up');
  if (problem && !known.hasWarned) {
    known.hasWarned = true;
    warn(`The table quorate_fence keeps growing, because ${problem}`);
  }
}

/** Returns the reason if the table must keep its rows. */
async function round(table: Table): Promise<string | undefined> {
  const { sql } = table;
  const { higher, lower } = await table.header();
  const isLowerFree = async () => (await lock(table, [lower.key])).length > 0;
  if (!higher.token) {
    const isFull = (await sql.rows(`SELECT 1 FROM quorate_fence LIMIT 1 OFFSET ${KEEP}`)).length > 0;
    if (!isFull || !(await isLowerFree())) return undefined;
    if (await acceptsFormat1(table)) {
      return "older libraries of Quorate may rely on its rows. See 'Upgrade a table' in docs/recipes/fencing.md.";
    }
  }
  const rows = await oldest(table, 2 * KEEP, KEEP);
  if (!rows.length) return undefined;
  let floor = lower.token;
  if (await isLowerFree()) {
    floor = higher.token;
    // With a backlog, one step should cover many rounds.
    const [far] = rows[0].token > floor && rows.length === KEEP ? await oldest(table, 100 * KEEP, 1) : [];
    for (const token of [floor, (far ?? rows[0]).token]) await table.raise(lower.key, token);
  }
  const keys = rows.filter(({ token }) => token <= floor).map(({ key }) => key);
  for (let start = 0; start < keys.length; start += KEYS_MAX) {
    const locked = await lock(table, keys.slice(start, start + KEYS_MAX), ` AND token <= ${floor}`);
    if (locked.length) await sql.run(`DELETE${sql.dialect === 'mysql' ? ' quorate_fence' : ''}${from(table, locked)}`);
  }
  return undefined;
}

/** Tries the insert of a library that takes a missing row for a new lock. */
async function acceptsFormat1(table: Table): Promise<boolean> {
  const { sql } = table;
  await sql.run('SAVEPOINT quorate_fence');
  try {
    if (sql.dialect === 'postgresql') await sql.run("SET LOCAL quorate.kind = ''");
    // InnoDB keeps a lock on the gap. Between the floors, it blocks nobody.
    await sql.run(`INSERT INTO quorate_fence (path, token) VALUES ('${FLOORS[0]}-trial', 0)`);
    return true;
  } catch (error) {
    if (sql.failure(error) === 'missing kind') return false;
    throw error;
  } finally {
    await table.undo();
  }
}

/** Returns the rows after the kept ones, the highest token first, from a sample of the table. */
async function oldest({ sql }: Table, sample: number, count: number): Promise<{ key: string; token: bigint }[]> {
  const rows = await sql.rows(
    `SELECT path, ${sql.number('token', 'digits')}
      FROM (SELECT path, token FROM quorate_fence WHERE ${REMOVABLE} LIMIT ${sample}) sample
      ORDER BY token DESC LIMIT ${count} OFFSET ${KEEP}`,
  );
  return rows.map(([key, token]) => ({ key, token: BigInt(token) }));
}

/** Locks those of the rows that are free. */
async function lock(table: Table, keys: string[], condition = ''): Promise<string[]> {
  const suffix = table.sql.dialect === 'sqlite' ? '' : ' FOR UPDATE SKIP LOCKED';
  return (await table.sql.rows(`SELECT path${from(table, keys)}${condition}${suffix}`)).flat();
}

/** InnoDB locks each row that it reads, so it must not choose a scan. */
function from({ sql }: Table, keys: string[]): string {
  const index = sql.dialect === 'mysql' ? ' FORCE INDEX (PRIMARY)' : '';
  return ` FROM quorate_fence${index} WHERE path IN (${keys.map((key) => sql.text(key))})`;
}
