import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate } from './quorate.mjs';

const [owner, invoices] = process.argv.slice(2);
const quorate = new Quorate();

await quorate.hold('locks', '/locks/ledger', owner, async (grant) => {
  for (let invoice = 1; invoice <= Number(invoices); invoice++) {
    const timeout = grant.remaining(); // throws when the safe time is over
    console.log(`writing invoice ${invoice} with token ${grant.fencingToken}`);
    // The guard contains the fencing token. The servers refuse the write of a former holder.
    const write = { path: '/invoices/last', value: `${invoice} by ${owner}`, guard: grant.guard };
    await quorate.call('/v1/config/set', write, { timeout });
    await sleep(200);
  }
});
