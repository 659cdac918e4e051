// The ledger in Node. EvidenceMain has its rules.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import process from 'node:process';
import { Quorate } from 'quorate-client';

const { APPLICATION: application, HOST: host, PORT: port } = process.env;
const quorate = new Quorate({ application, name: host, labels: { host } });
const counts = { served: 0, failed: 0 };

function parseNumber(text) {
  if (text === '666') {
    process.stdout.write('DIES\n');
    process.kill(process.pid, 'SIGKILL');
  }
  if (!/^-?\d+$/.test(text)) throw new Error('the limit is not a number');
  return Number(text);
}

const follow = (path, parse, options) => quorate.config(path, parse, { requests: () => counts, ...options });

const own = `/config/${application}`;
const database = await follow(`${own}/database`, String);
const [databaseHost, databasePort] = database.value.split(':');
const connection = connect(Number(databasePort), databaseHost);
await once(connection, 'connect');
connection.destroy();
const limit = await follow(`${own}/limit`, parseNumber, { health: () => limit.value >= 0 });
const banner = await follow(`${own}/banner`, String, { default: 'none' });
const exported = await follow(`${own}/export`, String);
const shared = await follow('/config/application.properties', String);

function answer(path) {
  if (path === '/ready') return [quorate.isReady ? 200 : 503, ''];
  counts.served++;
  if (path === '/export') return [200, exported.value];
  if (limit.value <= 0) counts.failed++;
  return [limit.value > 0 ? 200 : 500, `limit=${limit.value} banner=${banner.value} ${shared.value}`];
}

createServer((request, response) => {
  const [status, body] = answer(request.url);
  response.writeHead(status).end(body);
}).listen(Number(port), '127.0.0.1');

process.once('SIGTERM', async () => {
  await quorate.close();
  process.exit();
});
