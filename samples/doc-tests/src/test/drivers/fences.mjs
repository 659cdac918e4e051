// The checks of FencesTest for Node. The arguments are the dialect, and the port or the file.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { AlreadyCommittedError, Fence, Quorate } = require('quorate-client');

const [dialect, place] = process.argv.slice(2);
const warnings = [];
const quorate = new Quorate({ logger: { warn: (message) => warnings.push(message) } });
const fence = new Fence(dialect);
let db;

async function connect() {
  if (dialect === 'sqlite') return new (require('node:sqlite').DatabaseSync)(place);
  if (dialect === 'mysql') return require('mysql2/promise').createConnection(`mysql://root@127.0.0.1:${place}/quorate`);
  const client = new (require('pg').Client)(`postgresql://quorate@127.0.0.1:${place}/postgres`);
  await client.connect();
  return client;
}

async function sql(statement, connection = db) {
  const result = connection.query ? await connection.query(statement) : [connection.prepare(statement).all()];
  const rows = result.rows ?? result[0];
  return Array.isArray(rows) ? rows.map((row) => Object.values(row).at(-1)) : [];
}

const write = (grant, state) => fence.transaction(db, grant, () => sql(`UPDATE invoice SET state = '${state}'`));

/** Adds 12,000 rows with higher tokens than all grants so far, and lets each new row begin a clean-up. */
async function fill(columns, kind) {
  const token = await quorate.lock('/locks/now', (grant) => grant.fencingToken);
  const rows = Array.from({ length: 12_000 }, (_, i) => `('/orders/${i}', ${token}${kind})`);
  await sql(`INSERT INTO quorate_fence (${columns}) VALUES ${rows}`);
  const { random } = Math;
  Math.random = () => 0;
  for (const key of '0123') {
    await quorate.lock('/locks/new', { key }, (grant) => (key % 2 ? checkAndCommit(grant) : write(grant, 'open')));
  }
  Math.random = random;
  return Number(await sql('SELECT COUNT(*) FROM quorate_fence'));
}

async function checkAndCommit(grant) {
  await sql('BEGIN');
  await fence.check(db, grant).finally(() => sql('COMMIT'));
}

const queues = `/queues/${dialect}-${place}`;

/** Passes `count` new items to a handler, and waits for its calls. Returns the error or undefined for each call. */
async function handleEach(name, count, handle, options = {}) {
  const items = quorate.queue(`${queues}/${name}`, { backoff: { firstMs: 2, longestMs: 2 }, ...options });
  const [errors, all] = [[], Promise.withResolvers()];
  let left = Math.max(1, count);
  await items.putAll([...Array(count).keys()]);
  const consumer = await items.consumer(async (item) => {
    const [{ reason }] = await Promise.allSettled([handle(item)]);
    errors.push(reason);
    const isLast = !reason || reason instanceof AlreadyCommittedError || item.attempt === options.maxAttempts;
    if (isLast && --left === 0) all.resolve();
    if (reason) throw reason;
  });
  await all.promise;
  await consumer.close();
  return errors;
}

const insert = (item) => sql(`INSERT INTO invoice VALUES (${100 + item.value + 100 * item.attempt}, 'item')`);
const append = (item, withFence = fence) => withFence.transaction(db, item, () => insert(item));
const effects = async () => Number(await sql("SELECT COUNT(*) FROM invoice WHERE state = 'item'"));

async function appendWithCheck(item) {
  await sql('BEGIN');
  try {
    const passage = await fence.check(db, item);
    await insert(item);
    await passage.verify();
  } catch (error) {
    await sql('ROLLBACK');
    throw error;
  }
  await sql('COMMIT');
}

const checks = {
  ignoredErrorCommitsOrFails: () =>
    quorate.lock('/locks/a', async (grant) => {
      const call = fence.transaction(db, grant, async () => {
        await sql("UPDATE invoice SET state = 'paid'");
        await assert.rejects(sql("INSERT INTO invoice VALUES (7, 'again')"));
      });
      await (dialect === 'postgresql' ? assert.rejects(call, /ignored a failed/) : call);
      assert.deepEqual(await sql('SELECT state FROM invoice'), [dialect === 'postgresql' ? 'open' : 'paid']);
      await assert.rejects(
        fence.transaction(db, grant, () => sql('ROLLBACK')),
        /has ended before/,
      );
    }),

  async secondEnvironmentIsRefused() {
    await quorate.lock('/locks/a', (grant) => write(grant, 'prod'));
    const staging = new Quorate({ servers: `${process.env.QUORATE_CONNECT}/staging` });
    await assert.rejects(
      staging.lock('/locks/a', (grant) => write(grant, 'staging')),
      /another environment than \/staging/,
    );
    await staging.close();
  },

  async frozenHolderEndsItsTransaction_butNotTheProcess() {
    if (dialect === 'sqlite') return;
    const show = dialect === 'mysql' ? "SHOW VARIABLES LIKE '%_timeout'" : 'SHOW idle_in_transaction_session_timeout';
    const [before, frozen] = [await sql(show), await connect()];
    await quorate.lock('/locks/a', async (grant) => {
      await write(grant, 'first');
      await sql('BEGIN', frozen);
      await new Fence(dialect, { idleTimeoutMs: 300 }).check(frozen, grant);
      await write(grant, 'next');
      await assert.rejects(sql('COMMIT', frozen));
    });
    assert.deepEqual(await sql(show), before);
  },

  async firstChecksOverlap() {
    if (dialect === 'sqlite') return;
    await sql(fence.createTable);
    const connections = await Promise.all([connect(), connect(), connect(), connect()]);
    const all = Promise.withResolvers();
    let passed = 0;
    const check = (connection) => async (grant) => {
      await sql('BEGIN', connection);
      await new Fence(dialect).check(connection, grant);
      if (++passed === connections.length) all.resolve();
      await all.promise;
      await sql('COMMIT', connection);
      await connection.end();
    };
    await Promise.all(connections.map((each, i) => quorate.lock(`/locks/${i}`, check(each))));
  },

  async cleanUpRefusesOnlyFormerHolders() {
    const former = await quorate.lock('/locks/a', (grant) => grant);
    await quorate.lock('/locks/a', (grant) => write(grant, 'later'));
    await quorate.lock('/locks/lasting', async (lasting) => {
      assert((await fill('path, token, kind', ", 'lock'")) < 10_010);
      assert.deepEqual(await sql("SELECT path FROM quorate_fence WHERE path = '/locks/a'"), []);
      await write(lasting, 'lasting');
    });
    await assert.rejects(checkAndCommit(former), /did not confirm/);
    await assert.rejects(checkAndCommit(former), /did not confirm/);
  },

  async tableOfFormat1KeepsItsRows() {
    await sql(fence.createTable.replace(/, kind .*''\)/, ''));
    assert((await fill('path, token', '')) > 12_000);
    assert.match(warnings.join(), /older libraries/);
  },

  async itemThatFailsAfterItsCommitTakesEffectOnce() {
    for (const commit of [append, appendWithCheck]) {
      await sql('DELETE FROM invoice');
      // The second transaction of the first delivery fails.
      const [second, repeated] = await handleEach(commit.name, 1, (item) => commit(item).then(() => commit(item)));
      assert.match(second.message, /has committed a transaction already/);
      assert(repeated instanceof AlreadyCommittedError);
      assert.equal(await effects(), 1);
    }
    await assert.rejects(sql('SELECT * FROM quorate_fence'), /quorate_fence/);
  },

  async itemThatIsLostUnnoticedLeavesNoRow() {
    const handle = async (item) => {
      const [server] = process.env.QUORATE_CONNECT.split(',');
      const body = JSON.stringify({ path: item.guard.znode });
      await fetch(`http://${server}/v1/znodes/delete`, { method: 'POST', body });
      assert(item.remainingMs() > 0);
      await assert.rejects(checkAndCommit(item), /did not confirm/);
    };
    await sql(fence.createDoneTable);
    assert.deepEqual(await handleEach('node-lost', 1, handle, { maxAttempts: 1 }), [undefined]);
    assert.deepEqual(await sql('SELECT item FROM quorate_done'), []);
  },

  async onlyRowsOfFinishedItemsAreDeleted() {
    await handleEach('node-rows', 1, (item) => append(item).then(() => assert.fail()), { maxAttempts: 1 });
    const [[dead], [ensemble]] = [
      await sql('SELECT item FROM quorate_done'),
      await sql('SELECT ensemble FROM quorate_done'),
    ];
    const [stale, foreign] = [...'ab'].map((end) => `${'0'.repeat(19)}-${end}`);
    await sql(`INSERT INTO quorate_done VALUES ('${queues}/node-rows', '${stale}', '${ensemble}', 1)`);
    await sql(`INSERT INTO quorate_done VALUES ('${queues}/node-rows', '${foreign}', 'other', 1)`);
    await sql('DELETE FROM invoice');
    const fresh = new Fence(dialect);
    // Each call lets the time between two batches pass.
    const now = performance.now.bind(performance);
    const handle = (item) => {
      performance.now = () => now() + 50 * item.value;
      return append(item, fresh);
    };
    await handleEach('node-rows', 20, handle, { maxAttempts: 1 });
    const rows = await sql('SELECT item FROM quorate_done');
    assert.equal(await effects(), 20);
    assert(rows.includes(dead) && rows.includes(foreign) && !rows.includes(stale) && rows.length < 8, String(rows));
  },

  async unsafePlaceForAnItemGetsNoRow() {
    const handle = async (item) => {
      await sql(fence.createDoneTable.replace(', PRIMARY KEY (queue, item)', ''));
      await assert.rejects(append(item, new Fence(dialect)), /not the primary key/);
      await assert.rejects(fence.check(db, item), /auto-commit/);
      await assert.rejects(append({ ...item }), /a copy/);
    };
    assert.deepEqual(await handleEach('node-unsafe', 1, handle, { maxAttempts: 1 }), [undefined]);
    assert.deepEqual(await sql('SELECT item FROM quorate_done'), []);
  },
};

db = await connect();
// The last check of Python has committed this item, and has not acknowledged it.
assert((await handleEach('for-node é', 0, append))[0] instanceof AlreadyCommittedError);
for (const check of Object.values(checks)) {
  for (const table of ['quorate_fence', 'quorate_done', 'invoice']) await sql(`DROP TABLE IF EXISTS ${table}`);
  await sql('CREATE TABLE invoice (id INT PRIMARY KEY, state VARCHAR(20))');
  await sql("INSERT INTO invoice VALUES (7, 'open')");
  await check();
}
await quorate.close();
console.log('passed');
process.exit();
