import { Quorate } from './quorate.mjs';

for await (const service of new Quorate().follow('/v1/services/instances', { service: 'pay' })) {
  const uris = service.preferred.map((instance) => instance.uri);
  console.log('pay is at', uris.join(' ') || 'no address');
}
