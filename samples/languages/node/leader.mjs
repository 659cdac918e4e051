import { Quorate } from 'quorate-client';

await new Quorate().leader('/leaders/export', { onChange: (name) => console.log('the leader is', name ?? 'nobody') });
