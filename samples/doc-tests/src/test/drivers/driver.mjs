// Runs the commands of Drivers.java with the library. driver.py explains them.
import assert from 'node:assert';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse as parseYaml } from 'yaml';

// The examples use import, so this covers CommonJS.
const require = createRequire(import.meta.url);
const { Fence, Quorate } = require('quorate-client');

const commands = {};
let quorate;
let health = 'UP';

async function until(condition, signal) {
  do await sleep(10, undefined, { signal });
  while (!condition());
}

class Command {
  cancellation = new AbortController();

  constructor(name) {
    this.say = (...words) => console.log([name, ...words].join(' '));
  }

  async run(verb, ...words) {
    try {
      await this[verb](...words);
      this.say('ended');
    } catch (error) {
      this.say('failed', error.name, error.message);
    }
  }

  async keep(starting) {
    this.job = await starting;
    this.say('started');
    await until(() => this.stopped);
    await this.job.close();
  }

  connect(ttl, servers, tls, tokenFile) {
    quorate = new Quorate(servers, { ttlMs: 1000 * ttl, tls, tokenFile, secretKeys: ['shop.key'] });
  }

  close() {
    return quorate.close();
  }

  leap(seconds) {
    const before = Date.now;
    Date.now = () => before() + 1000 * seconds;
  }

  ask(name) {
    commands[name].grant.remainingMs();
  }

  stop(name) {
    commands[name].stopped = true;
  }

  cancel(name) {
    commands[name].cancellation.abort();
  }

  async hold(path, timeout = 'none', key) {
    const work = (grant) => {
      this.grant = grant;
      this.say('granted', grant.path, grant.fencingToken);
      return until(() => this.stopped, grant.signal);
    };
    if (timeout === 'try') return (await quorate.tryLock(path, work)).acquired || this.say('taken');
    const timeoutMs = timeout === 'none' ? undefined : 1000 * timeout;
    await quorate.lock(path, { timeoutMs, signal: this.cancellation.signal, ...(key && { key }) }, work);
  }

  nest(path) {
    return quorate.lock(path, () => quorate.lock(path, () => {}));
  }

  block(path, file) {
    return quorate.lock(path, () => {
      this.say('granted');
      while (!existsSync(file)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    });
  }

  commit(path, file, how) {
    const [fence, db] = [new Fence('sqlite'), new (require('node:sqlite').DatabaseSync)(':memory:')];
    db.exec(fence.createTable);
    return quorate.lock(path, async (grant) => {
      db.exec('BEGIN');
      if (how === 'nested') {
        await quorate.lock(`${path}-inner`, (inner) => fence.check(db, inner).then(() => db.exec('COMMIT')));
      } else {
        await fence.check(db, grant);
      }
      this.say('granted');
      await until(() => existsSync(file));
      if (how !== 'nested') db.exec('COMMIT');
      if (how === 'asking') grant.remainingMs();
    });
  }

  async crowd(path, count) {
    let newest = 0n;
    const work = async ({ fencingToken }) => {
      assert(fencingToken > newest);
      newest = fencingToken;
      await sleep(10);
      assert.equal(newest, fencingToken);
    };
    await Promise.all(Array.from({ length: count }, () => quorate.lock(path, work)));
  }

  async burst(path, count, limit) {
    const began = performance.now();
    let next = 0;
    const takeAll = async () => {
      while (next < count) await quorate.lock(path, { key: String(next++) }, () => sleep(10));
    };
    await Promise.all(Array.from({ length: limit }, takeAll));
    this.say('took', Math.round(performance.now() - began));
  }

  elect(path, file) {
    const lead = async (term) => {
      this.say('elected', term.fencingToken);
      await once(term.signal, 'abort');
      this.say('deposed');
      await until(() => existsSync(file));
    };
    return this.keep(quorate.election(path, lead));
  }

  config(path) {
    const onChange = (value) => {
      this.say('is', value);
      assert(value !== 13, 'unlucky');
      return value === 99 && new Promise(() => {});
    };
    return this.keep(quorate.config(path, Number, { onChange }));
  }

  once(path) {
    return this.keep(quorate.config(path, Number));
  }

  tree(path) {
    const properties = (text) => ({ a: JSON.parse(`"${text.split('a=')[1]}"`) });
    const parsers = { json: JSON.parse, yml: parseYaml, txt: (a) => ({ a }), properties, int: BigInt };
    const parseOne = ([name, text]) => Buffer.from(parsers[name.split('.').pop()](text).a).toString('hex');
    const onChange = (values) => this.say('is', ...values);
    return this.keep(quorate.configTree(path, (texts) => Object.entries(texts).map(parseOne), { onChange }));
  }

  value(name) {
    this.say('is', commands[name].job.value);
  }

  register(port) {
    return this.keep(quorate.register('pay', { host: '10.0.0.7', port: Number(port), health: () => health }));
  }

  feel(state) {
    health = state;
  }

  discover() {
    return this.keep(quorate.discover('pay', { onChange: (now) => this.say('has', now.length) }));
  }

  async pick(name, ...outcomes) {
    const calls = outcomes.map(() => 0);
    const call = ({ instance }) => {
      calls[instance.port - 1]++;
      return new Response(null, { status: Number(outcomes[instance.port - 1]) });
    };
    for (let i = 0; i < 200; i++) {
      await commands[name].job.pick(call).catch((error) => error instanceof RangeError || Promise.reject(error));
    }
    this.say('called', ...calls);
  }

  async mistakes() {
    const clients = [10_000, '', 'http://n1', 'n1:0', 'n1/a,n2/a', { ttlMs: 10 }, { tls: 'missing' }];
    clients.push(new URL('http://n1'), { auth: 'digest:a:b' }, { secretKeys: ['shop.key.pub'] });
    const locks = [{ timeoutMs: -1 }, { timeout: 5 }, { key: '' }, { key: undefined }, AbortSignal.abort()];
    for (const mistake of [
      ...clients.map((each) => () => new Quorate(each)),
      ...['a', '/a/', '/a/../b'].map((path) => () => quorate.lock(path, () => {})),
      ...locks.map((options) => () => quorate.lock('/a', options, () => {})),
      () => new Quorate({}, { tls: '' }),
      () => quorate.election('/a'),
      () => quorate.config('/a', 1),
      () => quorate.configTree([], Object),
      () => quorate.discover('a/b'),
      () => quorate.register('a', { host: '0.0.0.0', port: 1 }),
      () => quorate.register('a', { host: 'h', port: '80' }),
      () => new Fence('h2'),
    ]) {
      await assert.rejects(async () => mistake(), /^(Type|Range)Error: Expected/);
    }
  }

  async fence(name, dialect, place, mode) {
    const fence = new Fence(dialect);
    const connection = await {
      postgresql: () => new (require('pg').Client)(`postgresql://quorate@127.0.0.1:${place}/postgres`),
      mysql: () => require('mysql2/promise').createConnection(`mysql://root@127.0.0.1:${place}/quorate`),
      sqlite: () => new (require('node:sqlite').DatabaseSync)(place),
    }[dialect]();
    const run = (sql) => (connection.query ?? connection.exec).call(connection, sql);
    try {
      await connection.connect?.();
      if (mode === 'create') return await run(fence.createTable);
      if (mode === 'commit') await run('BEGIN');
      await fence.check(connection, commands[name].grant);
      await run('COMMIT');
    } finally {
      await (connection.end ?? connection.close).call(connection);
    }
  }
}

for await (const line of createInterface(process.stdin)) {
  const [name, ...words] = line.split(' ');
  commands[name] = new Command(name);
  commands[name].run(...words);
}
