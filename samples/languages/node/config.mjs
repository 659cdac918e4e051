import { existsSync } from 'node:fs';
import { Quorate } from 'quorate-client';

/** @param {string} text */
function parse(text) {
  if (!/^\d+$/.test(text)) throw new Error('the limit is not a number');
  return Number(text);
}

const quorate = new Quorate({ application: 'shop', labels: { language: 'node' } });

// Your code reads limit.value.
export const limit = await quorate.config('/config/limit', parse, {
  default: null,
  onChange: (value) => console.log('the limit is', value ?? 'not set'),
  health: () => !existsSync('overloaded'),
});
