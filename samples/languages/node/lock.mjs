import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate } from './quorate.mjs';

const [owner, invoices] = process.argv.slice(2);
const quorate = new Quorate();

await quorate.hold('locks', '/locks/ledger', owner, async (grant) => {
  for (let invoice = 1; invoice <= Number(invoices); invoice++) {
    grant.remaining(); // throws when the safe time is over
    console.log(`writing invoice ${invoice} with token ${grant.fencingToken}`);
    // This sends the guard of the grant, so the servers refuse the write of a former holder.
    await quorate.put('/invoices/last', `${invoice} by ${owner}`, grant);
    await sleep(200);
  }
});
