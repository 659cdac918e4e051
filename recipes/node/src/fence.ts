import { createHash, randomUUID } from 'node:crypto';
import * as check from './check.js';
import { GrantLostError } from './errors.js';
import { type Grant, Request } from './lock.js';

const KEY_LENGTH = 255;
/** Does not fit into a double, and sorts before LOW as text. */
const HIGH = 2n ** 53n + 1n;
const LOW = 99n;

/** One connection of `pg`, `mysql2/promise` or `node:sqlite`. A pool does not work. */
export type SqlConnection =
  { query(sql: string): Promise<unknown> } | { exec(sql: string): unknown; prepare(sql: string): { all(): unknown[] } };

type Run = (sql: string) => Promise<{ token: string }[]>;

/**
 * Lets a SQL database refuse the transactions of former lock holders. It shares the table `quorate_fence` with Java and
 * Python. Keep one object for each database.
 */
export class Fence {
  /** The statement that creates the table. Run it once, for example in a migration. */
  readonly createTable: string;
  readonly #dialect: string;
  #isVerified = false;

  /** Use `mysql` for MariaDB too. */
  constructor(dialect: 'postgresql' | 'mysql' | 'sqlite') {
    check.matching(/^(postgresql|mysql|sqlite)$/, 'postgresql, mysql or sqlite')('dialect', dialect);
    this.#dialect = dialect;
    const [text, engine] =
      dialect === 'mysql' ? [' CHARACTER SET ascii COLLATE ascii_bin', ' ENGINE=InnoDB'] : ['', ''];
    const columns = `path VARCHAR(255)${text} NOT NULL PRIMARY KEY, token BIGINT NOT NULL`;
    this.createTable = `CREATE TABLE IF NOT EXISTS quorate_fence (${columns})${engine}`;
  }

  /**
   * Fences the open transaction of a connection. Call it right after BEGIN, and roll back if it fails. It also fails
   * without a transaction, or if the table is unsafe.
   *
   * @throws GrantLostError if a later holder has committed, or if the call of the lock has already reported a loss
   */
  async check(connection: SqlConnection, grant: Grant): Promise<void> {
    const { path, fencingToken } = grant;
    const run = runnerOf(connection);
    await this.#requireTransaction(run);
    // A frozen holder would block the next one.
    if (this.#dialect === 'postgresql') await run('SET LOCAL idle_in_transaction_session_timeout = 30000');
    const newest = await this.#raise(run, keyOf(path), BigInt(fencingToken));
    if (!this.#isVerified) await this.#verify(run);
    if (newest > fencingToken) {
      const text = `${path} (token ${fencingToken}) is lost. A holder with the token ${newest} has written since.`;
      throw new GrantLostError(text);
    }
    Request.passFence(grant);
  }

  /** Locks a row, raises its token, and returns it. It uses literals, because drivers can round large numbers. */
  async #raise(run: Run, key: string, token: bigint): Promise<bigint> {
    const hex = Buffer.from(key).toString('hex');
    const isMySql = this.#dialect === 'mysql';
    let path = `'${key.replaceAll("'", "''")}'`;
    let update = 'CONFLICT (path) DO UPDATE SET token = MAX(token, EXCLUDED.token)';
    if (this.#dialect === 'postgresql') {
      path = `convert_from(decode('${hex}', 'hex'), 'UTF8') COLLATE "default"`;
      update = 'CONFLICT (path) DO UPDATE SET token = GREATEST(quorate_fence.token, EXCLUDED.token)';
    } else if (isMySql) {
      path = `_ascii x'${hex}'`;
      update = `DUPLICATE KEY UPDATE token = GREATEST(token, ${token})`;
    }
    await run(`INSERT INTO quorate_fence (path, token) VALUES (${path}, ${token}) ON ${update}`);
    const query = `SELECT CAST(token AS ${isMySql ? 'CHAR' : 'TEXT'}) AS token FROM quorate_fence WHERE path = ${path}`;
    const rows = await run(isMySql ? `${query} FOR UPDATE` : query); // A plain SELECT could read an older snapshot.
    this.#expect(rows.length === 1, 'the column path is not a primary key of 255 characters');
    this.#expect(/^\d+$/.test(rows[0].token), 'the token is not a 64-bit integer');
    return BigInt(rows[0].token);
  }

  async #requireTransaction(run: Run): Promise<void> {
    const message = 'Expected a transaction, found a connection in auto-commit mode.';
    const isSqlite = this.#dialect === 'sqlite';
    try {
      await run(isSqlite ? 'BEGIN' : 'SAVEPOINT quorate_fence');
      await run(isSqlite ? 'ROLLBACK' : 'RELEASE SAVEPOINT quorate_fence');
    } catch (cause) {
      if (isSqlite) return;
      throw new Error(message, { cause });
    }
    if (isSqlite) throw new Error(message);
  }

  /** Writes trial rows, and rolls them back. */
  async #verify(run: Run): Promise<void> {
    const stem = `#${randomUUID()}`.padEnd(KEY_LENGTH - 1, '#');
    await run('SAVEPOINT quorate_fence');
    for (const token of [HIGH, LOW]) {
      this.#expect((await this.#raise(run, `${stem}a`, token)) === HIGH, 'the token is not a 64-bit integer');
    }
    this.#expect((await this.#raise(run, `${stem}A`, LOW)) === LOW, 'the key ignores case or its end');
    await run('ROLLBACK TO SAVEPOINT quorate_fence');
    this.#expect((await this.#raise(run, `${stem}a`, LOW)) === LOW, 'it does not support transactions');
    await run('ROLLBACK TO SAVEPOINT quorate_fence');
    await run('RELEASE SAVEPOINT quorate_fence');
    this.#isVerified = true;
  }

  #expect(condition: boolean, otherwise: string): void {
    if (!condition)
      throw new Error(`The table quorate_fence is unsafe, because ${otherwise}. Use: ${this.createTable}`);
  }
}

function runnerOf(connection: SqlConnection): Run {
  if ('getConnection' in connection || 'idleCount' in connection) {
    throw new TypeError('Expected the connection with the open transaction, found a pool.');
  }
  return async (sql) => {
    if ('query' in connection) {
      const result = await connection.query(sql);
      return Array.isArray(result) ? result[0] : (result as { rows: unknown }).rows;
    }
    return sql.startsWith('SELECT') ? connection.prepare(sql).all() : connection.exec(sql);
  };
}

/** Must agree with FenceTable.key in Java. */
function keyOf(path: string): string {
  const readable = path.replace(/[^!-~]|#/gu, '_');
  if (readable === path && path.length <= KEY_LENGTH) return path;
  const digest = `#${createHash('sha256').update(path).digest('hex')}`;
  return readable.slice(0, KEY_LENGTH - digest.length) + digest;
}
