// The checks of QueueLibrariesTest for Node. They run at the same time, each on its own queue.
import assert from 'node:assert/strict';
import { EventEmitter, on, once } from 'node:events';
import { createRequire } from 'node:module';
import { connect, createServer } from 'node:net';

const { codecs, GrantLostError, OutcomeUnknownError, QueueFullError, Quorate } = createRequire(import.meta.url)(
  'quorate-client',
);

const [server] = process.env.QUORATE_CONNECT.split(',');
const backoff = { firstMs: 2, longestMs: 2 };
const quorate = new Quorate({ logger: { warn: () => {} } });

const get = async (endpoint, path) => (await fetch(`http://${server}/v1/${endpoint}?path=${path}`)).json();

async function sizes(path) {
  const all = Object.entries(await get('queues', path));
  return Object.fromEntries(all.filter(([name, count]) => count && name !== 'path' && name !== 'ageMillis'));
}

function channel() {
  const events = new EventEmitter();
  const values = on(events, 'value');
  return {
    put: (value) => events.emit('value', value),
    async take(count) {
      const found = [];
      while (found.length < count) found.push((await values.next()).value[0]);
      return found;
    },
  };
}

const checks = {
  async handlersOverlapUpToTheConcurrencyAndKeysKeepTheirOrder(path) {
    const [numbers, calls, found] = [quorate.queue(path), channel(), []];
    for (const key of 'abcdef') await numbers.putAll([1, 2], { key });
    const consumer = await numbers.consumer({ concurrency: 3 }, (item) => new Promise((end) => calls.put([item, end])));
    for (let round = 0; round < 4; round++) {
      const three = await calls.take(3);
      assert.equal((await sizes(path)).inFlight, 3);
      for (const [{ key, value, attempt }, end] of three) end(found.push(`${key}${value}/${attempt}`));
    }
    await consumer.close();
    assert.deepEqual(
      found.sort((a, b) => a[0].localeCompare(b[0])),
      [...'abcdef'].flatMap((key) => [`${key}1/1`, `${key}2/1`]),
    );
    assert.deepEqual(await sizes(path), {});
  },

  async optionsReachTheQueue(path) {
    const [texts, seen] = [quorate.queue(path, { codec: codecs.text }), channel()];
    await texts.put('delayed', { delayMs: 3_600_000 });
    await texts.put('timed', { time: new Date('2100-01-01') });
    for (const each of ['é', 'duplicate']) assert.equal(await texts.put(each, { id: 'one' }), 'one');
    await quorate.queue(path, { codec: codecs.bytes }).put(Buffer.from('urgent'), { priority: 9 });
    const consumer = await texts.consumer((item) => seen.put(item.value));
    assert.deepEqual(await seen.take(2), ['urgent', 'é']);
    await consumer.close();
    assert.deepEqual(await sizes(path), { delayed: 2 });
  },

  async failedAndUndecodableItemsBecomeDeadLetters(path) {
    const [mails, attempts] = [quorate.queue(path, { maxAttempts: 2, backoff }), channel()];
    await quorate.queue(path, { codec: codecs.bytes }).put(Uint8Array.of(0xff, 0x7b));
    await mails.put('mail');
    const consumer = await mails.consumer((item) => {
      attempts.put(item.attempt);
      throw new Error('no mailbox \ud800');
    });
    assert.deepEqual(await attempts.take(2), [1, 2]);
    await consumer.close();
    const [undecodable, failed] = (await get('queues/dead-letters', path)).deadLetters;
    assert.match(undecodable.cause, /^It cannot be decoded: /);
    assert.equal(undecodable.valueBase64, '/3s=');
    assert.match(failed.cause, /^Error: no mailbox.*queues/s);
  },

  async badPutsFailWithClearErrors(path) {
    const small = quorate.queue(path, { codec: codecs.text, capacity: 1 });
    for (const size of [1 << 20, 5 << 20]) await assert.rejects(small.put('a'.repeat(size)), { code: 'too-large' });
    const guard = await quorate.lock(`${path}-lock`, async (grant) => {
      await small.put('a'.repeat(1_000_000), { guard: grant });
      return grant;
    });
    await assert.rejects(small.put('late', { guard }), GrantLostError);
    await assert.rejects(small.put('b'), QueueFullError);
    for (const options of [{ key: undefined }, { guard: undefined }, { dealyMs: 1 }, { time: 2100 }]) {
      await assert.rejects(small.put('c', options), TypeError);
    }
    await assert.rejects(quorate.queue(path).put(undefined), TypeError);
    assert.deepEqual(await sizes(path), { ready: 1 });
  },

  async lostItemAbortsItsSignal(path) {
    const [slow, events] = [quorate.queue(path, { maxHoldMs: 3000, backoff }), channel()];
    const consumer = await slow.consumer(async ({ attempt, signal }) => {
      if (attempt === 1) await once(signal, 'abort');
      events.put(signal.reason?.message ?? attempt); // A lost item is not acknowledged, although this returns.
    });
    await slow.put(null);
    const [loss, attempt] = await events.take(2);
    assert.match(loss, /took longer than maxHold/);
    assert.equal(attempt, 2);
    await consumer.close();
  },

  async closeTakesNoMoreItemsAndKeepsTheRunningOne(path) {
    const [client, calls] = [new Quorate(), channel()];
    const work = client.queue(path);
    await work.putAll([1, 2]);
    await work.consumer(async (item) => {
      await client.close(); // does not wait for its caller
      await new Promise(calls.put);
      await work.put(item.value + 10, { guard: item });
    });
    const [end] = await calls.take(1);
    assert.deepEqual(await sizes(path), { ready: 1, inFlight: 1, consumers: 1 });
    end();
    await client.close();
    assert.deepEqual(await sizes(path), { ready: 2 });
  },

  async putWithoutAnAnswerIsRepeatedOnlyWithAnId(path) {
    let drops = 2;
    const proxy = createServer((socket) => {
      const [host, port] = server.split(':');
      const upstream = socket.pipe(connect(Number(port), host));
      upstream.on('data', (data) => (data.includes('"ids"') && drops-- > 0 ? socket.destroy() : socket.write(data)));
      socket.on('error', () => {}).on('close', () => upstream.destroy());
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const client = new Quorate(`127.0.0.1:${proxy.address().port}`);
    await assert.rejects(client.queue(path).put(1), OutcomeUnknownError);
    assert.equal(await client.queue(path).put(2, { id: 'two' }), 'two');
    assert.equal(drops, -1);
    assert.deepEqual(await sizes(path), { ready: 2 });
    await client.close();
    proxy.close();
  },
};

await Promise.all(Object.entries(checks).map(([name, check]) => check(`/node/${name}`)));
await quorate.close();
console.log('passed');
