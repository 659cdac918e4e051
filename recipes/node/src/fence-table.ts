// The rows of the table quorate_fence. ADR 0057 has the format and the rules, which Java and Python share.
import { createHash, randomUUID } from 'node:crypto';
import { ConflictError, type Dialect, type Sql } from './sql.js';

export const NAMESPACE = '#namespace';
export const FLOORS = ['#floor-a', '#floor-b'] as const;
/** The tokens of the row NAMESPACE that stand for no namespace. */
export const [MISSING, UNCLAIMED] = [0n, 1n];

const NO_TRANSACTION = 'Expected a transaction, found a connection in auto-commit mode.';
export const KEY_LENGTH = 255;
/** Does not fit into a double, and sorts before LOW as text. */
export const HIGH = 2n ** 53n + 1n;
const LOW = 99n;
/** The first half of the key of our advisory locks. */
const MARK = 0x71756f72;

/** The rows about the table itself. */
export interface Header {
  namespace: bigint;
  higher: { key: string; token: bigint };
  lower: { key: string; token: bigint };
}

/** The row of a lock, which this transaction has locked. */
export interface Row {
  token: bigint;
  isNew: boolean;
  seesLatest: boolean;
  header: Header;
  /** The id of the transaction on PostgreSQL, and otherwise the name of a savepoint that ends with it. */
  transaction: string;
}

/** What a fence has learned about its database. A wrong `hasKind` costs one statement. */
export interface Known {
  isVerified: boolean;
  isDoneVerified?: boolean;
  isMariaDb?: boolean;
  hasKind: boolean;
  hasWarned: boolean;
}

/** @internal */
export class Table {
  constructor(
    readonly sql: Sql,
    readonly known: Known,
    readonly idleTimeoutMs: number,
  ) {}

  /** On MySQL and MariaDB, the session's own limit waits in a user variable. */
  async limitIdleTime(): Promise<void> {
    if (this.sql.dialect === 'postgresql') {
      await this.sql.run(`SET LOCAL idle_in_transaction_session_timeout = ${this.idleTimeoutMs}`);
    } else if (this.sql.dialect === 'mysql') {
      const [limit, seconds] = [await this.#idleVariable(), Math.ceil(this.idleTimeoutMs / 1000)];
      await this.sql.run(`SET @quorate_idle = COALESCE(@quorate_idle, ${limit}), ${limit} = ${seconds}`);
    }
  }

  async removeIdleLimit(): Promise<void> {
    if (this.sql.dialect !== 'mysql') return;
    const limit = await this.#idleVariable();
    await this.sql.run(`SET ${limit} = CAST(COALESCE(@quorate_idle, ${limit}) AS UNSIGNED), @quorate_idle = NULL`);
  }

  async #idleVariable(): Promise<string> {
    this.known.isMariaDb ??= (await this.sql.rows('SELECT VERSION()'))[0][0].includes('MariaDB');
    return this.known.isMariaDb ? '@@SESSION.idle_transaction_timeout' : '@@SESSION.wait_timeout';
  }

  /** Limits the idle time, and locks or inserts the row of a key. PostgreSQL raises it to the token at once. */
  async lock(key: string, token: bigint): Promise<Row> {
    const { sql } = this;
    if (sql.dialect === 'postgresql') return this.#lockOnPostgres(key, token);
    await this.limitIdleTime();
    await this.#upsert(key, 0n, 'lock');
    const [isMySql, where] = [sql.dialect === 'mysql', `FROM quorate_fence WHERE path = ${sql.text(key)}`];
    // The insert has changed no existing row, so the subquery shows the row as the snapshot has it.
    const columns = [sql.number('token', 'found'), sql.number(`(SELECT token ${where})`, 'seen'), this.#header()];
    const [found, seen, ...header] = this.#only(
      await sql.rows(`SELECT ${columns} ${where}${isMySql ? ' FOR UPDATE' : ''}`),
    );
    if (seen !== found) {
      throw new ConflictError('The transaction has read data before the last holder committed. Repeat it.');
    }
    return {
      token: this.#token(found),
      isNew: found === '0',
      seesLatest: !isMySql,
      header: this.#headerOf(header),
      transaction: await this.markTransaction(),
    };
  }

  async #lockOnPostgres(key: string, token: bigint): Promise<Row> {
    const { sql, idleTimeoutMs } = this;
    const [[transaction, isolation, lockTimeout]] = await sql.rows(
      `SELECT txid_current()::text AS id, current_setting('transaction_isolation') AS isolation,
        current_setting('lock_timeout') AS own, set_config('quorate.kind', 'lock', true) AS kind,
        set_config('idle_in_transaction_session_timeout', '${idleTimeoutMs}', true) AS idle,
        CASE current_setting('lock_timeout') WHEN '0'
          THEN set_config('lock_timeout', '${idleTimeoutMs + 5000}', true) END AS waiting`,
    );
    const [row] = await sql.rows(
      `INSERT INTO quorate_fence (path, token) SELECT ${sql.text(key)}, ${token} WHERE txid_current() = ${transaction}
        ON CONFLICT (path) DO UPDATE SET token =
          CASE quorate_fence.token WHEN 0 THEN 0 ELSE GREATEST(quorate_fence.token, EXCLUDED.token) END
        RETURNING token::text, (xmax = 0 OR token = 0)::text AS is_new,
          set_config('lock_timeout', ${sql.text(lockTimeout)}, true) AS own`,
    );
    if (!row) throw new Error(NO_TRANSACTION);
    return {
      token: this.#token(row[0]),
      isNew: row[1] === 'true',
      seesLatest: isolation !== 'repeatable read',
      header: await (isolation === 'serializable' ? this.#headerWithoutRead() : this.header()),
      transaction,
    };
  }

  /** A serializable read would conflict with each insert into the same page of the index. */
  async #headerWithoutRead(): Promise<Header> {
    const tokens = [];
    await this.sql.run('SAVEPOINT quorate_fence');
    for (const key of [NAMESPACE, ...FLOORS]) tokens.push(String(await this.raise(key, 0n)));
    await this.undo();
    return this.#headerOf(tokens);
  }

  /** Rolls back to the savepoint `quorate_fence`, and releases it. */
  async undo(): Promise<void> {
    await this.sql.run('ROLLBACK TO SAVEPOINT quorate_fence');
    await this.sql.run('RELEASE SAVEPOINT quorate_fence');
  }

  /** Returns a mark for `isStillOpen`. Fails in auto-commit mode. */
  async markTransaction(): Promise<string> {
    const { sql } = this;
    if (sql.dialect === 'postgresql') {
      const [[transaction]] = await sql.rows('SELECT txid_current()::text');
      if (await this.isStillOpen(transaction)) return transaction;
      throw new Error(NO_TRANSACTION);
    }
    // Without a transaction, a savepoint would begin one on SQLite, and do nothing on MySQL.
    const name = `quorate_${randomUUID().replaceAll('-', '')}`;
    if (sql.dialect === 'sqlite') {
      const [begun] = await Promise.allSettled([sql.run('BEGIN')]);
      await sql.run(begun.status === 'fulfilled' ? 'ROLLBACK' : `SAVEPOINT ${name}`);
      if (begun.status === 'fulfilled') throw new Error(NO_TRANSACTION);
      return name;
    }
    try {
      await sql.run(`SAVEPOINT ${name}`);
      await sql.run(`ROLLBACK TO SAVEPOINT ${name}`);
      return name;
    } catch (cause) {
      throw sql.failure(cause) === 'savepoint' ? new Error(NO_TRANSACTION, { cause }) : cause;
    }
  }

  /** Returns whether a marked transaction is the current one. It can use up the mark. */
  async isStillOpen(transaction: string): Promise<boolean> {
    const { sql } = this;
    if (sql.dialect === 'postgresql') return (await sql.rows('SELECT txid_current()::text'))[0][0] === transaction;
    try {
      await sql.run(`RELEASE SAVEPOINT ${transaction}`);
      return true;
    } catch (error) {
      if (sql.failure(error) === 'savepoint') return false;
      throw error;
    }
  }

  async header(): Promise<Header> {
    return this.#headerOf((await this.sql.rows(`SELECT ${this.#header()}`))[0]);
  }

  #header(): string {
    return [NAMESPACE, ...FLOORS]
      .map((key, i) => this.sql.number(`(SELECT token FROM quorate_fence WHERE path = '${key}')`, `h${i}`))
      .join(', ');
  }

  #headerOf(columns: string[]): Header {
    const [namespace, ...floors] = columns.map((text) => this.#token(text || '0'));
    const [a, b] = floors.map((token, i) => ({ key: FLOORS[i], token }));
    return a.token >= b.token ? { namespace, higher: a, lower: b } : { namespace, higher: b, lower: a };
  }

  /** Reads the higher floor past the snapshot. Returns nothing if that would mean waiting. */
  async latestFloor({ higher }: Header): Promise<bigint | undefined> {
    const lock = this.known.isMariaDb ? 'LOCK IN SHARE MODE' : 'FOR SHARE';
    const [row] = await this.sql.rows(`${this.#select(higher.key)} ${lock} SKIP LOCKED`);
    return row && this.#token(row[0]);
  }

  #select(key: string): string {
    return `SELECT ${this.sql.number('token', 'token')} FROM quorate_fence WHERE path = ${this.sql.text(key)}`;
  }

  async store(key: string, token: bigint): Promise<void> {
    await this.sql.run(`UPDATE quorate_fence SET token = ${token} WHERE path = ${this.sql.text(key)}`);
  }

  /** Locks a row that is never deleted, raises its token, and returns it. */
  async raise(key: string, token: bigint): Promise<bigint> {
    const { sql } = this;
    let query = this.#select(key) + (sql.dialect === 'mysql' ? ' FOR UPDATE' : ''); // past the snapshot
    if (sql.dialect === 'postgresql') {
      await sql.run("SET LOCAL quorate.kind = 'kept'");
      query = `INSERT INTO quorate_fence (path, token) VALUES (${sql.text(key)}, ${token}) ON CONFLICT (path)
        DO UPDATE SET token = GREATEST(quorate_fence.token, EXCLUDED.token) RETURNING token::text`;
    } else {
      await this.#upsert(key, token, 'kept');
    }
    return this.#token(this.#only(await sql.rows(query))[0]);
  }

  /** Works with and without the column `kind`. Not for PostgreSQL, where a failure aborts the transaction. */
  async #upsert(key: string, token: bigint, kind: string): Promise<void> {
    const { sql, known } = this;
    const statement = (hasKind: boolean) => {
      const [column, value] = hasKind ? [', kind', `, '${kind}'`] : ['', ''];
      const update =
        sql.dialect === 'mysql'
          ? `DUPLICATE KEY UPDATE token = GREATEST(token, ${token})`
          : 'CONFLICT (path) DO UPDATE SET token = MAX(token, EXCLUDED.token)';
      const values = `(${sql.text(key)}, ${token}${value})`;
      return `INSERT INTO quorate_fence (path, token${column}) VALUES ${values} ON ${update}`;
    };
    const { hasKind } = known;
    try {
      await sql.run(statement(hasKind));
    } catch (error) {
      if (sql.failure(error) !== (hasKind ? 'missing column' : 'missing kind')) throw error;
      known.hasKind = !hasKind;
      await sql.run(statement(!hasKind));
    }
  }

  /** Writes the header, unless another transaction has done that. Returns the latest one. */
  async claim(namespace: string): Promise<Header> {
    let owner = await this.raise(NAMESPACE, MISSING);
    if (owner === MISSING) for (const key of FLOORS) await this.raise(key, 0n);
    if (owner <= UNCLAIMED) owner = await this.raise(NAMESPACE, numberOf(namespace));
    return { ...(await this.header()), namespace: owner };
  }

  /** Returns nothing instead of waiting for the work of another lock, whose transaction is writing the header. */
  async claimIfFree(namespace: string): Promise<Header | undefined> {
    const { sql } = this;
    if (sql.dialect === 'sqlite') return this.claim(namespace);
    if (sql.dialect === 'postgresql') {
      const [[isFree]] = await sql.rows(`SELECT pg_try_advisory_xact_lock(${MARK}, -1)::text`);
      return isFree === 'true' ? this.claim(namespace) : undefined;
    }
    const limit = '@@SESSION.innodb_lock_wait_timeout';
    const [[own, endsTransaction]] = await sql.rows(`SELECT ${limit}, @@innodb_rollback_on_timeout`);
    if (endsTransaction !== '0') return this.claim(namespace);
    await sql.run(`SET ${limit} = 1`);
    try {
      return await this.claim(namespace);
    } catch (error) {
      if (sql.failure(error) === 'lock timeout') return undefined;
      throw error;
    } finally {
      await sql.run(`SET ${limit} = ${own}`);
    }
  }

  /** Throws if the table is unsafe. */
  async verify(): Promise<void> {
    if (this.sql.dialect === 'mysql') return this.#verifyCatalog();
    const stem = `#${randomUUID()}`.padEnd(KEY_LENGTH - 1, '#');
    await this.sql.run('SAVEPOINT quorate_fence');
    for (const token of [HIGH, LOW]) {
      this.#expect((await this.raise(`${stem}a`, token)) === HIGH, 'the token is not a 64-bit integer');
    }
    this.#expect((await this.raise(`${stem}A`, LOW)) === LOW, 'the key ignores case or its end');
    await this.undo();
  }

  /** A trial row would leave a lock on its gap, on which two transactions can deadlock. */
  async #verifyCatalog(): Promise<void> {
    const ours = "table_schema = DATABASE() AND table_name = 'quorate_fence'";
    const column = `SELECT COUNT(*) FROM information_schema.columns WHERE ${ours} AND column_name`;
    const checks = {
      'the token is not a 64-bit integer': `${column} = 'token' AND data_type = 'bigint'`,
      'the key ignores case or its end': `${column} = 'path' AND character_maximum_length >= ${KEY_LENGTH}
        AND (collation_name IS NULL OR RIGHT(collation_name, 3) <> '_ci')`,
      'the column path is not the primary key': `SELECT COUNT(*) = 1 AND MIN(column_name = 'path' AND sub_part IS NULL)
        FROM information_schema.statistics WHERE ${ours} AND index_name = 'PRIMARY'`,
      'it does not support transactions': `SELECT COUNT(*) FROM information_schema.tables
        JOIN information_schema.engines USING (engine) WHERE ${ours} AND transactions = 'YES'`,
    };
    for (const [problem, query] of Object.entries(checks)) {
      this.#expect((await this.sql.rows(query))[0][0] === '1', problem);
    }
  }

  #only(rows: string[][]): string[] {
    this.#expect(rows.length === 1, 'the column path is not a primary key of 255 characters');
    return rows[0];
  }

  #token(text: string): bigint {
    this.#expect(/^\d+$/.test(text), 'the token is not a 64-bit integer');
    return BigInt(text);
  }

  #expect(condition: boolean, otherwise: string): void {
    if (condition) return;
    throw new Error(`The table quorate_fence is unsafe, because ${otherwise}. Use: ${definitionOf(this.sql.dialect)}`);
  }
}

export function definitionOf(dialect: Dialect): string {
  const [text, engine] = dialect === 'mysql' ? [' CHARACTER SET ascii COLLATE ascii_bin', ' ENGINE=InnoDB'] : ['', ''];
  const kind = dialect === 'postgresql' ? " DEFAULT current_setting('quorate.kind')" : '';
  const columns = [
    `path VARCHAR(255)${text} NOT NULL PRIMARY KEY`,
    'token BIGINT NOT NULL',
    `kind VARCHAR(4) NOT NULL${kind} CHECK (kind <> '')`,
  ];
  return `CREATE TABLE IF NOT EXISTS quorate_fence (${columns.join(', ')})${engine}`;
}

/** Must agree with FenceTable.key in Java. */
export function keyOf(path: string): string {
  const readable = path.replace(/[^!-~]|#/gu, '_');
  if (readable === path && path.length <= KEY_LENGTH) return path;
  const digest = `#${createHash('sha256').update(path).digest('hex')}`;
  return readable.slice(0, KEY_LENGTH - digest.length) + digest;
}

/** Must agree with TableSetup.numberOf in Java. */
export function numberOf(namespace: string): bigint {
  return BigInt(createHash('sha256').update(namespace).digest().readUInt32BE() + 2);
}
