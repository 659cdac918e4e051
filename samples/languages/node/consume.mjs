import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate } from 'quorate-client';

/** @type {import('quorate-client').WorkQueue<{ to: string }>} */
const mails = new Quorate().queue('/queues/mail');
const stopped = once(process, 'SIGTERM');

const consumer = await mails.consumer({ concurrency: 8 }, async ({ value, attempt, signal }) => {
  console.log(`sending to ${value.to}, attempt ${attempt}`); // an error leads to a retry
  await sleep(1000 * Number(process.argv[2]), undefined, { signal });
});

await stopped;
await consumer.close(); // waits for running calls
