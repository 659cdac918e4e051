import { Quorate } from 'quorate-client';

const instance = await new Quorate().register('pay', { host: process.argv[2], port: Number(process.argv[3]) });
process.once('SIGTERM', () => instance.close());
console.log('registered');
