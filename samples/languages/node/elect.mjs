import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate } from './quorate.mjs';

const owner = process.argv[2];
const quorate = new Quorate();

async function lead(term) {
  while (!term.recalled) {
    // "quorate leader depose" recalls the leader
    const timeout = term.remaining();
    console.log(`exporting with token ${term.fencingToken}`);
    const write = { path: '/billing/exporter', value: owner, guard: term.guard };
    await quorate.call('/v1/config/set', write, { timeout });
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
