import { once } from 'node:events';
import { Quorate } from './quorate.mjs';

const [host, port] = process.argv.slice(2);

await new Quorate().register('pay', host, Number(port), async () => {
  console.log('registered');
  await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]); // your server runs here
});
