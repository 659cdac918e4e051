import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate } from 'quorate-client';

const quorate = new Quorate({ name: process.argv[2] });

await quorate.lock('/locks/ledger', { timeoutMs: 120_000 }, async (grant) => {
  for (let invoice = 1; invoice <= Number(process.argv[3]); invoice++) {
    grant.remainingMs(); // throws GrantLostError when the safe time is over
    console.log(`writing invoice ${invoice} with token ${grant.fencingToken}`);
    await sleep(200, undefined, { signal: grant.signal });
  }
});
