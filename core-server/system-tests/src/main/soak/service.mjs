// Does the four jobs for the soak run. Service.java has the commands.
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate, QuorateError } from 'quorate-client';

const [servers, tls, name] = process.argv.slice(2);
let [grants, terms, stopping] = [0, 0, false];

const quorate = new Quorate({ servers, tls, name });
// A release needs a process that uses its value.
const limit = await quorate.config('/config/billing/limit', (text) => BigInt(text), { onChange() {} });
await quorate.register('billing', { host: name, port: 80 });
const billing = await quorate.discover('billing');
await quorate.election('/billing/leader', async ({ signal }) => {
  terms++;
  await sleep(1000, undefined, { signal });
});

async function work() {
  const call = () => billing.pick(() => new Response(null, { status: ++grants % 10 ? 200 : 503 }));
  while (!stopping) {
    for (const key of [randomUUID(), String(Math.floor(Date.now() / 1000))]) {
      try {
        await quorate.lock('/billing/locks', { key, timeoutMs: 1000 }, call);
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        console.log(String(error));
      }
      await sleep(250);
    }
  }
}

const worker = work();
for await (const command of createInterface({ input: process.stdin })) {
  if (command === 'progress') {
    console.log(`ANSWER ${grants} ${terms} ${limit.value} ${billing.instances.length}`);
  } else if (command === 'heap') {
    globalThis.gc();
    console.log(`ANSWER ${process.memoryUsage().heapUsed}`);
  } else {
    break;
  }
}
stopping = true;
await worker;
await quorate.close();
process.stdin.destroy();
