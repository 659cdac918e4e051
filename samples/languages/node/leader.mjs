import { Quorate } from './quorate.mjs';

for await (const election of new Quorate().follow('/v1/elections', { path: '/leaders/billing' })) {
  console.log('the leader is', election.leader?.owner ?? 'nobody');
}
