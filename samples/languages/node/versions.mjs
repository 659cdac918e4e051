import { Quorate } from './quorate.mjs';

for await (const config of new Quorate().follow('/v1/config', { path: '/config/limit' })) {
  console.log('the limit is', config.value ?? 'not set');
}
