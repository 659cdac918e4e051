// Runs the statements of the fence on the drivers pg, mysql2 and node:sqlite.

export type Dialect = 'postgresql' | 'mysql' | 'sqlite';

/** One connection of `pg`, `mysql2/promise` or `node:sqlite`. */
export type SqlConnection =
  { query(sql: string): Promise<unknown> } | { exec(sql: string): unknown; prepare(sql: string): { all(): unknown[] } };

type Failure =
  'missing table' | 'missing column' | 'missing kind' | 'conflict' | 'lock timeout' | 'aborted' | 'savepoint';

const CODES: Record<string, Failure> = {
  '42P01': 'missing table',
  '23502': 'missing kind',
  '23514': 'missing kind',
  '40001': 'conflict',
  '40P01': 'conflict',
  '55P03': 'lock timeout',
  '25P02': 'aborted',
  1146: 'missing table',
  1054: 'missing column',
  1364: 'missing kind',
  3819: 'missing kind',
  4025: 'missing kind',
  1020: 'conflict',
  1213: 'conflict',
  1205: 'lock timeout',
  1305: 'savepoint',
};

const SQLITE_TEXTS: [string, Failure][] = [
  ['no such table', 'missing table'],
  ['has no column named', 'missing column'],
  ['quorate_fence.kind', 'missing kind'],
  ['Upgrade the library', 'missing kind'],
  ['no such savepoint', 'savepoint'],
];

/** @internal The transaction must be repeated. */
export class ConflictError extends Error {}

/** The next statement of the connection fails too, and reports the cause to its caller. */
function surviveEndOfSession(): void {}

/** @internal */
export class Sql {
  readonly #connection: SqlConnection;

  constructor(
    readonly dialect: Dialect,
    connection: SqlConnection,
  ) {
    this.#connection = connection;
    // The idle limit ends the session while no statement runs. An 'error' without a listener would end the process.
    // A pool of mysql2 wraps the same connection anew for each user.
    const inner = dialect === 'mysql' && 'connection' in connection ? connection.connection : connection;
    const events = inner as Partial<NodeJS.EventEmitter>;
    if (events.listeners && !events.listeners('error').includes(surviveEndOfSession)) {
      events.on?.('error', surviveEndOfSession);
    }
  }

  async run(statement: string): Promise<void> {
    const connection = this.#connection;
    await ('query' in connection ? connection.query(statement) : connection.exec(statement));
  }

  /** Returns the columns of each row as text. */
  async rows(query: string): Promise<string[][]> {
    const connection = this.#connection;
    const result = 'query' in connection ? await connection.query(query) : [connection.prepare(query).all()];
    const rows: object[] = Array.isArray(result) ? result[0] : (result as { rows: object[] }).rows;
    return rows.map((row) => Object.values(row).map((value) => String(value ?? '')));
  }

  /** Selects a number as text, because drivers can round large ones. */
  number(expression: string, name: string): string {
    return `CAST(${expression} AS ${this.dialect === 'mysql' ? 'CHAR' : 'TEXT'}) AS ${name}`;
  }

  /** Returns a literal, because placeholders and escapes differ by driver and server. */
  text(value: string): string {
    const hex = Buffer.from(value).toString('hex');
    if (this.dialect === 'postgresql') return `convert_from(decode('${hex}', 'hex'), 'UTF8') COLLATE "default"`;
    return this.dialect === 'mysql' ? `_ascii x'${hex}'` : `'${value.replaceAll("'", "''")}'`;
  }

  failure(error: unknown): Failure | undefined {
    if (error instanceof ConflictError) return 'conflict';
    const { code, errno, message } = Object(error) as { code?: string; errno?: number; message?: string };
    if (this.dialect === 'sqlite') return SQLITE_TEXTS.find(([text]) => message?.includes(text))?.[1];
    return CODES[String(this.dialect === 'mysql' ? errno : code)];
  }
}
