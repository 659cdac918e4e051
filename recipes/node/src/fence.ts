import * as check from './check.js';
import { DoneCleanUp, doneDefinitionOf, DoneTable } from './done-table.js';
import { AlreadyCommittedError, GrantLostError } from './errors.js';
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
import { Delivery, type Item } from './item.js';
import { type Grant, Request } from './lock.js';
import { ConflictError, type Dialect, Sql, type SqlConnection } from './sql.js';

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

/** An open transaction after the fence's statements. */
interface Entry {
  transaction: string;
  /** Runs in an open transaction. */
  cleanUp?: () => Promise<void>;
  repetition?: AlreadyCommittedError;
}

/**
 * Lets a SQL database refuse the transactions of former lock holders. It shares the table `quorate_fence` with Java and
 * Python, and deletes its old rows. Keep one object for each database.
 *
 * With an `Item` in place of a grant, a transaction takes effect exactly once. It uses the table `quorate_done`. Each
 * delivery can commit only one transaction.
 */
export class Fence {
  /** The statement that creates the table, for a migration. `transaction` creates a missing table itself. */
  readonly createTable: string;
  /** The same for the table of items. */
  readonly createDoneTable: string;
  readonly #doneCleanUps = new Map<string, DoneCleanUp>();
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
    this.createDoneTable = doneDefinitionOf(dialect);
  }

  /**
   * Runs work in a fenced transaction. A call that succeeds has committed.
   *
   * @param connection has no open transaction, and no other user until the call ends
   * @throws GrantLostError before the work, if a later holder has committed
   * @throws AlreadyCommittedError before the work, if an earlier delivery of the item has committed
   */
  async transaction<T>(connection: SqlConnection, grant: Grant | Item, work: () => T | PromiseLike<T>): Promise<T> {
    const table = this.#tableOn(connection);
    const state = connection as { getTransactionStatus?(): string; isTransaction?: boolean };
    if (state.isTransaction || /[TE]/.test(state.getTransactionStatus?.() ?? '')) {
      const reason = 'which may not see what the previous holder has committed';
      throw new Error(`Expected a connection without an open transaction, ${reason}. Commit it first.`);
    }
    try {
      const entry = await this.#begin(table, grant);
      if (entry.repetition) throw await committing(table, async () => entry.repetition);
      const result = await committing(table, async () => {
        const value = await work();
        await verify(table, entry, grant);
        return value;
      });
      // A failure must not make the caller repeat its committed work.
      if (entry.cleanUp) await cleanUpAlone(table, entry.cleanUp).catch(() => {});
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
   * @throws AlreadyCommittedError if an earlier delivery of the item has committed
   */
  async check(connection: SqlConnection, grant: Grant | Item): Promise<Passage> {
    const table = this.#tableOn(connection);
    const delivery = Delivery.of(grant);
    const entry = await (delivery ? this.#passItem(table, delivery) : joinLock(table, grant as Grant));
    if (entry.repetition) throw entry.repetition;
    await entry.cleanUp?.();
    return { verify: () => verify(table, entry, grant) };
  }

  /** Inserts the row of an item, and only then confirms the delivery, because the row may have been deleted. */
  async #passItem(table: Table, delivery: Delivery): Promise<Entry> {
    const { source, offer } = delivery;
    const [identity, token] = [offer.identity, BigInt(offer.fencingToken)];
    delivery.remainingMs();
    const done = new DoneTable(table, source.fullPath, source.ensemble);
    const transaction = await done.begin();
    const isNew = await done.insert(identity, token);
    const found = isNew ? undefined : await done.lock(identity);
    try {
      if (!(await delivery.confirm())) {
        throw new GrantLostError(`${delivery} is lost. The servers did not confirm that it is still held.`);
      }
      Request.passFence(delivery);
    } catch (error) {
      if (isNew) await done.delete([identity]); // in case the caller commits anyway
      throw error;
    }
    if (!isNew && found === undefined) {
      throw new ConflictError('The row of the item was deleted during this transaction. Repeat it.');
    }
    if (found === offer.fencingToken) {
      throw new Error(`${delivery} has committed a transaction already. Do all its work in one transaction.`);
    }

    const scope = source.ensemble + source.fullPath;
    const rows = this.#doneCleanUps.get(scope) ?? new DoneCleanUp();
    this.#doneCleanUps.set(scope, rows);
    delivery.afterAck = () => rows.onAcknowledged(identity);
    if (isNew) return { transaction, cleanUp: rows.isDue() ? () => rows.run(done, source) : undefined };
    await done.store(identity, token);
    const text = `${delivery} needs no work, because an earlier delivery has committed its transaction.`;
    delivery.alreadyCommitted = new AlreadyCommittedError(text);
    return { transaction, repetition: delivery.alreadyCommitted };
  }

  #tableOn(connection: SqlConnection): Table {
    if ('getConnection' in connection || 'idleCount' in connection) {
      throw new TypeError('Expected the connection for the transaction, found a pool.');
    }
    return new Table(new Sql(this.#dialect, connection), this.#known, this.#idleTimeoutMs);
  }

  async #begin(table: Table, grant: Grant | Item): Promise<Entry> {
    const delivery = Delivery.of(grant);
    const [name, definition] = delivery ? ['quorate_done', this.createDoneTable] : ['quorate_fence', this.createTable];
    for (let creations = 0; ; ) {
      try {
        return await (delivery
          ? attempt(table, () => this.#passItem(table, delivery))
          : beginLock(table, grant as Grant));
      } catch (error) {
        if (table.sql.failure(error) !== 'missing table' || creations++ === CREATIONS) throw error;
        await table.sql.run(definition).catch((cause) => {
          if (creations < CREATIONS) return;
          throw new Error(`The table ${name} is missing and cannot be created. Use: ${definition}`, { cause });
        });
      }
    }
  }
}

async function beginLock(table: Table, grant: Grant): Promise<Entry> {
  for (;;) {
    const entry = await attempt(table, async () => {
      const row = await lock(table, grant);
      return row.header.namespace > UNCLAIMED ? pass(table, grant, row, row.header) : undefined;
    });
    if (entry) return entry;
    // The header gets its own transaction, so that other locks do not wait for this one's work.
    await table.sql.run('ROLLBACK');
    await attempt(table, () => table.limitIdleTime().then(() => table.claim(Request.originOf(grant).namespace)));
    await table.sql.run('COMMIT');
  }
}

async function joinLock(table: Table, grant: Grant): Promise<Entry> {
  const row = await lock(table, grant);
  const { namespace } = Request.originOf(grant);
  return pass(table, grant, row, row.header.namespace > UNCLAIMED ? row.header : await table.claimIfFree(namespace));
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

async function cleanUpAlone(table: Table, step: () => Promise<void>): Promise<void> {
  await attempt(table, async () => {
    // A serializable scan would abort other transactions.
    if (table.sql.dialect === 'postgresql') await table.sql.run('SET TRANSACTION ISOLATION LEVEL READ COMMITTED');
    await table.limitIdleTime();
  });
  await committing(table, step);
}

async function lock(table: Table, grant: Grant): Promise<Row> {
  const row = await table.lock(keyOf(grant.path), BigInt(grant.fencingToken));
  // Each tenant can have its own table.
  if (!table.known.isVerified || row.header.namespace <= UNCLAIMED) await table.verify();
  table.known.isVerified = true;
  return row;
}

/** Records the token, or throws if a later holder may have committed. Without a header, the floors are unknown. */
async function pass(table: Table, grant: Grant, row: Row, header: Header | undefined): Promise<Entry> {
  const { namespace, confirm, warn } = Request.originOf(grant);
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
  const isDue = row.isNew && isDueAfterNewRow();
  return { transaction: row.transaction, cleanUp: isDue ? () => cleanUp(table, warn) : undefined };
}

async function verify(table: Table, { transaction }: Entry, grant: Grant | Item): Promise<void> {
  const { path } = grant;
  const isOpen = await table.isStillOpen(transaction).catch((cause) => {
    if (table.sql.failure(cause) !== 'aborted') throw cause;
    throw new Error(
      `The transaction under ${path} cannot commit, because its work has ignored a failed statement. PostgreSQL then ` +
        'rolls back all statements. Avoid the error, for example with ON CONFLICT, or roll back to a savepoint.',
      { cause },
    );
  });
  if (isOpen) return void Delivery.of(grant)?.remainingMs();
  throw new Error(
    `The transaction under ${path} has ended before its work did, so the later statements are not fenced. The work ` +
      'must not ignore a deadlock or a lost connection, run DDL, commit or roll back.',
  );
}
