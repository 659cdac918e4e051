import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate } from './quorate.mjs';

const [host, port] = process.argv.slice(2);
const quorate = new Quorate();
let stopping = false;
for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => (stopping = true));

async function stayRegistered({ lease, ttlMillis }) {
  const instance = { service: 'pay', id: `${host}:${port}`, lease };
  const interval = ttlMillis / 5;
  await quorate.call('/v1/services/register', { ...instance, host, port: Number(port) });
  while (!stopping) {
    const { znodes } = await quorate.call('/v1/leases/renew', { lease }, { patience: 4 * interval });
    if (znodes.length === 0) return; // somebody has deleted the instance
    await sleep(interval);
  }
  await quorate.call('/v1/services/drain', instance, { patience: interval });
  await sleep(interval); // callers finish their requests
}

while (!stopping) {
  try {
    await quorate.lease('pay', stayRegistered);
  } catch (problem) {
    // After a crash, the old instance exists until its lease ends.
    if (!problem.temporary && problem.code !== 'already-exists') throw problem;
    console.error(problem.message);
    await sleep(1000);
  }
}
