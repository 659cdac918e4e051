import * as check from './check.js';
import { GrantLostError } from './errors.js';
import { cleanUp, isDueAfterNewRow } from './fence-clean-up.js';
import {
  definitionOf,
  type Header,
  keyOf,
  type Known,
  NAMESPACE,
  numberOf,
  type Row,
  Table,
  UNCLAIMED,
} from './fence-table.js';
import { type Grant, Request } from './lock.js';
import { type Dialect, Sql, type SqlConnection } from './sql.js';

/** With strict isolation, only one of the transactions that wait for a row wins each round. */
const ATTEMPTS = 100;
/** A failure to create the table can mean that another process is creating it. */
const CREATIONS = 3;

export interface FenceOptions {
  /**
   * The database rolls back a transaction that is idle for this time, so that a frozen process cannot block the next
   * holder. The default is 30,000. SQLite has no such limit.
   */
  idleTimeoutMs?: number;
}

/** A transaction that has passed the fence. */
export interface Passage {
  /** Call it once, after the last statement. It fails if the work has ignored an error that ended the transaction. */
  verify(): Promise<void>;
}

/**
 * Lets a SQL database refuse the transactions of former lock holders. It shares the table `quorate_fence` with Java and
 * Python, and deletes its old rows. Keep one object for each database.
 */
export class Fence {
  /** The statement that creates the table, for a migration. `transaction` creates a missing table itself. */
  readonly createTable: string;
  readonly #dialect: Dialect;
  readonly #idleTimeoutMs: number;
  readonly #known: Known = { isVerified: false, hasKind: true, hasWarned: false };

  /** Use `mysql` for MariaDB too. */
  constructor(dialect: Dialect, options: FenceOptions = {}) {
    check.matching(/^(postgresql|mysql|sqlite)$/, 'postgresql, mysql or sqlite')('dialect', dialect);
    check.options(options, { idleTimeoutMs: check.between(1, check.WEEK_MS) });
    this.#dialect = dialect;
    this.#idleTimeoutMs = Math.ceil(options.idleTimeoutMs ?? 30_000);
    this.createTable = definitionOf(dialect);
  }

  /**
   * Runs work in a fenced transaction. A call that succeeds has committed.
   *
   * @param connection has no open transaction, and no other user until the call ends
   * @throws GrantLostError before the work, if a later holder has committed
   */
  async transaction<T>(connection: SqlConnection, grant: Grant, work: () => T | PromiseLike<T>): Promise<T> {
    const table = this.#tableOn(connection);
    const state = connection as { getTransactionStatus?(): string; isTransaction?: boolean };
    if (state.isTransaction || /[TE]/.test(state.getTransactionStatus?.() ?? '')) {
      const reason = 'which may not see what the previous holder has committed';
      throw new Error(`Expected a connection without an open transaction, ${reason}. Commit it first.`);
    }
    try {
      const row = await this.#begin(table, grant);
      const result = await committing(table, async () => {
        const value = await work();
        await verify(table, row, grant);
        return value;
      });
      // A failure must not make the caller repeat its committed work.
      if (row.isNew && isDueAfterNewRow()) await cleanUpAlone(table, grant).catch(() => {});
      return result;
    } finally {
      await table.removeIdleLimit().catch(() => {}); // The connection has ended already.
    }
  }

  /**
   * Fences a transaction that you or a framework commit. Call it right after BEGIN, and roll back if it fails. It also
   * fails without a transaction, or if the table is unsafe. On MySQL and MariaDB, the connection keeps the idle limit.
   *
   * @throws GrantLostError if a later holder has committed, or if the call of the lock has already reported a loss
   */
  async check(connection: SqlConnection, grant: Grant): Promise<Passage> {
    const table = this.#tableOn(connection);
    const { namespace, warn } = Request.originOf(grant);
    const row = await lock(table, grant);
    await pass(table, grant, row, row.header.namespace > UNCLAIMED ? row.header : await table.claimIfFree(namespace));
    if (row.isNew && isDueAfterNewRow()) await cleanUp(table, warn);
    return { verify: () => verify(table, row, grant) };
  }

  #tableOn(connection: SqlConnection): Table {
    if ('getConnection' in connection || 'idleCount' in connection) {
      throw new TypeError('Expected the connection for the transaction, found a pool.');
    }
    return new Table(new Sql(this.#dialect, connection), this.#known, this.#idleTimeoutMs);
  }

  async #begin(table: Table, grant: Grant): Promise<Row> {
    for (let creations = 0; ; ) {
      try {
        const row = await attempt(table, async () => {
          const locked = await lock(table, grant);
          if (locked.header.namespace > UNCLAIMED) await pass(table, grant, locked, locked.header);
          return locked;
        });
        if (row.header.namespace > UNCLAIMED) return row;
        // The header gets its own transaction, so that other locks do not wait for this one's work.
        await table.sql.run('ROLLBACK');
        await attempt(table, () => table.limitIdleTime().then(() => table.claim(Request.originOf(grant).namespace)));
        await table.sql.run('COMMIT');
      } catch (error) {
        if (table.sql.failure(error) !== 'missing table' || creations++ === CREATIONS) throw error;
        await table.sql.run(this.createTable).catch((cause) => {
          if (creations < CREATIONS) return;
          throw new Error(`The table quorate_fence is missing and cannot be created. Use: ${this.createTable}`, {
            cause,
          });
        });
      }
    }
  }
}

/** Begins a transaction with a step, and repeats that after a conflict. Rolls back if it fails. */
async function attempt<T>({ sql }: Table, step: () => Promise<T>): Promise<T> {
  for (let attempts = 1; ; attempts++) {
    await sql.run(sql.dialect === 'sqlite' ? 'BEGIN IMMEDIATE' : 'BEGIN');
    try {
      return await step();
    } catch (error) {
      await sql.run('ROLLBACK').catch(() => {});
      if (attempts === ATTEMPTS || sql.failure(error) !== 'conflict') throw error;
    }
  }
}

/** Ends the open transaction after a last step. */
async function committing<T>({ sql }: Table, step: () => Promise<T>): Promise<T> {
  try {
    const result = await step();
    await sql.run('COMMIT');
    return result;
  } catch (error) {
    await sql.run('ROLLBACK').catch(() => {}); // The connection or the transaction has ended already.
    throw error;
  }
}

async function cleanUpAlone(table: Table, grant: Grant): Promise<void> {
  await attempt(table, async () => {
    // A serializable scan would abort other transactions.
    if (table.sql.dialect === 'postgresql') await table.sql.run('SET TRANSACTION ISOLATION LEVEL READ COMMITTED');
    await table.limitIdleTime();
  });
  await committing(table, () => cleanUp(table, Request.originOf(grant).warn));
}

async function lock(table: Table, grant: Grant): Promise<Row> {
  const row = await table.lock(keyOf(grant.path), BigInt(grant.fencingToken));
  // Each tenant can have its own table.
  if (!table.known.isVerified || row.header.namespace <= UNCLAIMED) await table.verify();
  table.known.isVerified = true;
  return row;
}

/** Records the token, or throws if a later holder may have committed. Without a header, the floors are unknown. */
async function pass(table: Table, grant: Grant, row: Row, header: Header | undefined): Promise<void> {
  const { namespace, confirm } = Request.originOf(grant);
  const [key, token] = [keyOf(grant.path), BigInt(grant.fencingToken)];
  const lost = (reason: string) => new GrantLostError(`${grant.path} (token ${token}) is lost. ${reason}`.trim());
  const foreign =
    header && header.namespace !== numberOf(namespace)
      ? `The table quorate_fence belongs to another environment than ${namespace}, so give each environment its own ` +
        `schema. If the other one has left this schema, run: DELETE FROM quorate_fence WHERE path = '${NAMESPACE}'`
      : '';
  if (row.token > token) throw lost(`A holder with the token ${row.token} has written since. ${foreign}`);
  if (foreign) throw new Error(foreign);
  if (row.isNew) {
    let floor = header?.higher.token;
    if (header && header.higher.token <= token && !row.seesLatest) floor = await table.latestFloor(header);
    // The clean-up may have deleted the row of a later holder.
    if ((floor === undefined || token < floor) && !(await confirm())) {
      await table.store(key, 0n); // in case the caller commits anyway
      throw lost('The servers did not confirm that it is still held.');
    }
  }
  Request.passFence(grant);
  if (row.token !== token) await table.store(key, token);
}

async function verify(table: Table, row: Row, { path }: Grant): Promise<void> {
  const isOpen = await table.isStillOpen(row).catch((cause) => {
    if (table.sql.failure(cause) !== 'aborted') throw cause;
    throw new Error(
      `The transaction under ${path} cannot commit, because its work has ignored a failed statement. PostgreSQL then ` +
        'rolls back all statements. Avoid the error, for example with ON CONFLICT, or roll back to a savepoint.',
      { cause },
    );
  });
  if (isOpen) return;
  throw new Error(
    `The transaction under ${path} has ended before its work did, so the later statements are not fenced. The work ` +
      'must not ignore a deadlock or a lost connection, run DDL, commit or roll back.',
  );
}
