import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate } from 'quorate-client';

await new Quorate({ name: process.argv[2] }).election('/leaders/export', async (term) => {
  while (!term.signal.aborted) {
    console.log(`exporting with token ${term.fencingToken}`);
    await sleep(200);
  }
});
