import { Quorate } from 'quorate-client';

const mails = new Quorate().queue('/queues/mail');

for (const to of process.argv.slice(2)) {
  console.log('put', await mails.put({ to }, { key: to })); // mails to one address keep their order
}
