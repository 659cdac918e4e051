import { Quorate } from './quorate.mjs';

for await (const election of new Quorate().follow('/v1/elections', { path: '/leaders/export' })) {
  console.log('the leader is', election.leader?.owner ?? 'nobody');
}
