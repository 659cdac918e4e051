// The rows of the table quorate_done. ADR 0059 has the format and the rules, which Java and Python share.
import { randomUUID } from 'node:crypto';

import { now } from './async.js';
import { messageOf, QuorateError } from './errors.js';
import { HIGH, KEY_LENGTH, keyOf, type Table } from './fence-table.js';
import type { Source } from './item.js';
import type { Dialect, Sql } from './sql.js';

const ITEM_LENGTH = 40;
const KEYS_MAX = 500;
const BATCH_MS = 50;
const SWEEP_INTERVAL_MS = 30_000;
const IDENTITY = /^[0-9a-f]{19}-[0-9a-z]{1,13}$/;

export function doneDefinitionOf(dialect: Dialect): string {
  const [text, engine] = dialect === 'mysql' ? [' CHARACTER SET ascii COLLATE ascii_bin', ' ENGINE=InnoDB'] : ['', ''];
  const columns = [
    `queue VARCHAR(255)${text} NOT NULL`,
    `item VARCHAR(40)${text} NOT NULL`,
    `ensemble VARCHAR(16)${text} NOT NULL`,
    'token BIGINT NOT NULL',
  ];
  return `CREATE TABLE IF NOT EXISTS quorate_done (${columns.join(', ')}, PRIMARY KEY (queue, item))${engine}`;
}

/** @internal The rows of one queue, on one connection. */
export class DoneTable {
  readonly sql: Sql;
  readonly #table: Table;
  readonly #queue: string;
  readonly #ensemble: string;

  constructor(table: Table, queue: string, ensemble: string) {
    this.sql = table.sql;
    this.#table = table;
    this.#queue = table.sql.text(keyOf(queue));
    this.#ensemble = table.sql.text(ensemble);
  }

  #where(items: string[]): string {
    return ` WHERE queue = ${this.#queue} AND item IN (${items.map((each) => this.sql.text(each))})`;
  }

  /** InnoDB locks each row that it reads, so it must not choose a scan. */
  #from(items: string[]): string {
    return ` FROM quorate_done${this.sql.dialect === 'mysql' ? ' FORCE INDEX (PRIMARY)' : ''}${this.#where(items)}`;
  }

  /** Returns the mark of the transaction. It writes no row before it knows that a rollback would remove it. */
  async begin(): Promise<string> {
    const table = this.#table;
    await table.limitIdleTime();
    const transaction = await table.markTransaction();
    if (!table.known.isDoneVerified) {
      await this.sql.run('DELETE FROM quorate_done WHERE 1 = 0'); // reports a missing table
      await (this.sql.dialect === 'mysql' ? this.#verifyCatalog() : this.#verifyWithRows());
      table.known.isDoneVerified = true;
    }
    return transaction;
  }

  /** Waits for an open transaction of the same item. Returns false if the row exists. */
  async insert(item: string, token: bigint): Promise<boolean> {
    const { sql } = this;
    const values = [this.#queue, sql.text(item), this.#ensemble, token];
    const row = `INTO quorate_done (queue, item, ensemble, token) VALUES (${values})`;
    if (sql.dialect !== 'mysql') return (await sql.rows(`INSERT ${row} ON CONFLICT DO NOTHING RETURNING 1`)).length > 0;
    await sql.run(`INSERT IGNORE ${row}`);
    return (await sql.rows('SELECT ROW_COUNT()'))[0][0] === '1';
  }

  /** Returns the token of a row as text. */
  async lock(item: string): Promise<string | undefined> {
    const { sql } = this;
    const lock = sql.dialect === 'sqlite' ? '' : ' FOR UPDATE';
    return (await sql.rows(`SELECT ${sql.number('token', 'token')}${this.#from([item])}${lock}`))[0]?.[0];
  }

  async store(item: string, token: bigint): Promise<void> {
    await this.sql.run(`UPDATE quorate_done SET token = ${token}${this.#where([item])}`);
  }

  async delete(items: string[]): Promise<void> {
    await this.sql.run(`DELETE${this.sql.dialect === 'mysql' ? ' quorate_done' : ''}${this.#from(items)}`);
  }

  async deleteIfFree(items: string[]): Promise<void> {
    const lock = this.sql.dialect === 'sqlite' ? '' : ' FOR UPDATE SKIP LOCKED';
    const locked = items.length ? (await this.sql.rows(`SELECT item${this.#from(items)}${lock}`)).flat() : [];
    if (locked.length) await this.delete(locked);
  }

  /** Returns the next items that this ensemble has delivered. */
  async page(after: string): Promise<string[]> {
    const rows = await this.sql.rows(
      `SELECT item FROM quorate_done WHERE queue = ${this.#queue} AND ensemble = ${this.#ensemble}
        AND item > ${this.sql.text(after)} ORDER BY item LIMIT ${KEYS_MAX}`,
    );
    return rows.flat();
  }

  async #verifyWithRows(): Promise<void> {
    const stem = `/${randomUUID()}`.padEnd(KEY_LENGTH - 1, '/');
    const [one, other] = [...'aA'].map((end) => new DoneTable(this.#table, stem + end, '0'));
    const [lower, upper] = [...'aA'].map((end) => stem.slice(0, ITEM_LENGTH - 1) + end);
    await this.sql.run('SAVEPOINT quorate_fence');
    try {
      const isKey = (await one.insert(lower, HIGH)) && !(await one.insert(lower, HIGH));
      this.#expect(isKey, 'the columns queue and item are not the primary key');
      const isExact = (await one.insert(upper, HIGH)) && (await other.insert(lower, HIGH));
      this.#expect(isExact, 'the key ignores case or its end');
      this.#expect((await one.lock(lower)) === String(HIGH), 'the token is not a 64-bit integer');
    } finally {
      await this.#table.undo();
    }
  }

  /** A trial row would leave a lock on its gap, on which two transactions can deadlock. */
  async #verifyCatalog(): Promise<void> {
    const ours = "table_schema = DATABASE() AND table_name = 'quorate_done'";
    const columns = `FROM information_schema.columns WHERE ${ours} AND`;
    const checks = {
      'the token is not a 64-bit integer': `SELECT COUNT(*) ${columns} column_name = 'token' AND data_type = 'bigint'`,
      'the key ignores case or its end': `SELECT COUNT(*) = 3 ${columns} character_maximum_length >=
        CASE column_name WHEN 'queue' THEN ${KEY_LENGTH} WHEN 'item' THEN ${ITEM_LENGTH} WHEN 'ensemble' THEN 16 END
        AND (collation_name IS NULL OR RIGHT(collation_name, 3) <> '_ci')`,
      'the columns queue and item are not the primary key': `SELECT COUNT(*) = 2
        AND MIN(column_name IN ('queue', 'item') AND sub_part IS NULL)
        FROM information_schema.statistics WHERE ${ours} AND index_name = 'PRIMARY'`,
      'it does not support transactions': `SELECT COUNT(*) FROM information_schema.tables
        JOIN information_schema.engines USING (engine) WHERE ${ours} AND transactions = 'YES'`,
    };
    for (const [problem, query] of Object.entries(checks)) {
      this.#expect((await this.sql.rows(query))[0][0] === '1', problem);
    }
  }

  #expect(condition: boolean, otherwise: string): void {
    if (condition) return;
    const definition = doneDefinitionOf(this.sql.dialect);
    throw new Error(`The table quorate_done is unsafe, because ${otherwise}. Use: ${definition}`);
  }
}

/**
 * @internal Deletes the rows of one queue. A fence has no connection of its own, so this runs on those of later items.
 * A sweep finds each row that a batch has missed, so rounds may overlap, and a failed one is dropped.
 */
export class DoneCleanUp {
  readonly #acknowledged: string[] = [];
  #nextBatch = 0;
  #nextSweep = 0;
  #sweptTo = '';
  #hasWarned = false;

  onAcknowledged(identity: string): void {
    if (this.#acknowledged.length < 20 * KEYS_MAX) this.#acknowledged.push(identity);
  }

  isDue(): boolean {
    return this.#acknowledged.length >= (now() >= this.#nextBatch ? 1 : KEYS_MAX) || now() >= this.#nextSweep;
  }

  /** Runs a round in the open transaction, and throws only if that cannot go on. It never waits for a row. */
  async run(done: DoneTable, source: Source): Promise<void> {
    const { sql } = done;
    this.#nextBatch = now() + BATCH_MS;
    await sql.run('SAVEPOINT quorate_clean_up');
    try {
      await done.deleteIfFree(this.#acknowledged.splice(0, KEYS_MAX));
      if (now() >= this.#nextSweep) await this.#sweep(done, source);
    } catch (error) {
      await sql.run('ROLLBACK TO SAVEPOINT quorate_clean_up');
      const failure = sql.failure(error);
      if (!(error instanceof QuorateError || failure === 'conflict' || failure === 'lock timeout' || this.#hasWarned)) {
        this.#hasWarned = true;
        const reason = `its rows cannot be deleted: ${messageOf(error)}`;
        source.context.warn(`The table quorate_done keeps growing, because ${reason}`);
      }
    }
    await sql.run('RELEASE SAVEPOINT quorate_clean_up');
  }

  /** Judges one page. After a full one, the next round continues. */
  async #sweep(done: DoneTable, source: Source): Promise<void> {
    this.#nextSweep = now() + SWEEP_INTERVAL_MS;
    const page = await done.page(this.#sweptTo);
    const identities = page.filter((each) => IDENTITY.test(each));
    if (identities.length) await done.deleteIfFree(await source.finished(identities));
    this.#sweptTo = page.length === KEYS_MAX ? page[KEYS_MAX - 1] : '';
    if (this.#sweptTo) this.#nextSweep = 0;
  }
}
