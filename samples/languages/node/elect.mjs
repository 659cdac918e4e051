import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate } from './quorate.mjs';

const owner = process.argv[2];
const quorate = new Quorate();

async function lead(term) {
  while (!term.recalled) {
    // "quorate leader depose" recalls the leader
    term.remaining(); // throws when the safe time is over
    console.log(`exporting with token ${term.fencingToken}`);
    await quorate.put('/billing/exporter', owner, term);
    await sleep(200);
  }
}

for (;;) {
  try {
    await quorate.hold('elections', '/leaders/export', owner, lead);
  } catch (problem) {
    if (!problem.temporary) throw problem;
    console.error(problem.message);
  }
}
