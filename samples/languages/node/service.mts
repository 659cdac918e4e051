import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate } from 'quorate-client';

function parseFee(text: string): number {
  if (!/^\d+$/.test(text)) throw new Error('the fee is not a number');
  return Number(text);
}

const [host, port] = [process.env.ADDRESS ?? '127.0.0.1', Number(process.env.PORT ?? 8001)];
const quorate = new Quorate({ application: 'pay' });
const fee = await quorate.config('/config/pay/fee', parseFee, { default: 1 });
const bank = await quorate.discover('bank');

await quorate.election('/pay/leaders/settle', async ({ fencingToken, signal }) => {
  for (;;) {
    console.log(`settling with token ${fencingToken}`);
    await sleep(60_000, undefined, { signal }); // throws when the term ends
  }
});

function pay(invoice: string) {
  return quorate.lock('/pay/locks', { key: invoice, timeoutMs: 5000 }, async ({ signal }) => {
    const response = await bank.pick(({ instance }) => fetch(instance.uri, { method: 'POST', body: invoice, signal }));
    return { fee: fee.value, bank: await response.text() };
  });
}

const server = createServer((request, response) => {
  pay(new URLSearchParams(request.url?.split('?')[1]).get('invoice') ?? '').then(
    (result) => response.end(JSON.stringify(result)),
    (error) => response.writeHead(500).end(String(error)),
  );
});
await once(server.listen(port, host), 'listening');
const instance = await quorate.register('pay', { host, port });

await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
await instance.close(); // waits for the callers
server.close(() => quorate.close());
