import { existsSync } from 'node:fs';
import { Quorate } from './quorate.mjs';

const apply = (values) => console.log('the limit is', values['/config/limit'] ?? 'not set');

await new Quorate().configure(['/config/limit'], apply, {
  validate(values) {
    if (!/^\d+$/.test(values['/config/limit'] ?? '0')) throw new Error('the limit is not a number');
  },
  health: () => !existsSync('overloaded'),
  application: 'shop',
  labels: { language: 'node' },
});
