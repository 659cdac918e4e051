import { Quorate } from './quorate.mjs';

const quorate = new Quorate();

for (;;) {
  const config = await quorate.get('/v1/config', { path: '/config/limit' });
  const value = String(Number(config.value ?? 0) + 10);
  try {
    await quorate.call('/v1/config/set', { path: '/config/limit', value, ifRevision: config.revision });
    console.log('raised the limit to', value);
    break;
  } catch (problem) {
    if (problem.code !== 'revision-mismatch') throw problem; // another client has written since the read
  }
}
