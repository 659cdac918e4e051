// Competes with the Java clients of a torture run, with the client in samples/languages/node.
// It does the same as "rival.py http".
import { once } from 'node:events';
import { appendFileSync, unlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Quorate } from '../../../../../samples/languages/node/quorate.mjs';

const { TORTURE_WHO: WHO, TORTURE_ELECTION: ELECTION } = process.env;
const TTL = Number(process.env.TORTURE_TTL_MILLIS);
const SHARE = '1/1';
const quorate = new Quorate(TTL);

/** Node and Java read the same monotonic clock. */
const nanoTime = () => process.hrtime.bigint();

function note(kind, path, token, value = 0, text = SHARE, nanos = nanoTime()) {
  const fields = [nanos, WHO, kind, path, token, value, text];
  appendFileSync(process.env.TORTURE_HISTORY, `${fields.join('\t')}\n`);
}

async function store(path, token, late) {
  const sent = nanoTime();
  const request = Buffer.alloc(3 + path.length + 8);
  request.writeUInt8(1);
  request.writeUInt16BE(path.length, 1);
  request.write(path, 3);
  request.writeBigInt64BE(BigInt(token), 3 + path.length);
  const connection = connect(Number(process.env.TORTURE_STORE), '127.0.0.1');
  connection.write(request);
  const [[accepted]] = await once(connection, 'data');
  connection.destroy();
  note(accepted ? 'STORED' : 'STORE_REFUSED', path, token, sent, late);
}

function workTime(path) {
  try {
    unlinkSync(process.env.TORTURE_BAIT);
    return 3 * TTL;
  } catch (error) {
    if (error.code !== 'ENOENT') throw error;
    return Math.random() * (path === ELECTION || Math.random() < 1 / 30 ? TTL : 20);
  }
}

async function guard(path, grant, late) {
  const znode = `/guarded/${path.slice(1).replaceAll('/', '-')}`;
  const options = { timeout: TTL / 2 };
  try {
    const written = await quorate.call('/v1/znodes/set', { path: znode, value: WHO, guard: grant.guard }, options);
    const { stat } = await quorate.call(`/v1/znodes?path=${znode}`, undefined, options);
    if (stat.version === written.version) note('GUARDED', path, grant.fencingToken, stat.mzxid, late);
  } catch (problem) {
    if (problem.code === 'grant-lost') note('GUARD_REFUSED', path, grant.fencingToken, 0, late);
    else if (!problem.temporary && problem.code !== 'outcome-unknown') throw problem;
  }
}

async function write(path, grant, late = '') {
  await store(path, grant.fencingToken, late);
  if (late || Math.random() < 1 / 4) await guard(path, grant, late);
}

async function work(path, grant) {
  const token = grant.fencingToken;
  try {
    for (let end; end === undefined || performance.now() < end; ) {
      const now = nanoTime();
      const safeUntil = now + BigInt(grant.remaining()) * 1_000_000n;
      if (end === undefined) {
        note('GRANTED', path, token, now, SHARE, now);
        end = performance.now() + workTime(path);
      }
      note('SAFE_UNTIL', path, token, safeUntil);
      await write(path, grant);
      await sleep(Math.random() * 50);
    }
    note('RELEASING', path, token);
  } catch (problem) {
    if (problem.code !== 'grant-lost') throw problem;
    note('LOST', path, token);
    await write(path, grant, 'late');
  }
}

async function compete(kind, paths) {
  for (;;) {
    const path = paths[Math.floor(Math.random() * paths.length)];
    try {
      await quorate.hold(kind, path, WHO, (grant) => work(path, grant));
    } catch (problem) {
      if (!problem.temporary) throw problem;
    }
    await sleep(Math.random() * 200);
  }
}

process.on('uncaughtExceptionMonitor', (error) => note('UNEXPECTED', 'rival.mjs', 0, 0, JSON.stringify(`${error}`)));
process.stdin.on('end', () => process.exit()).resume(); // ends with the run
await Promise.all([compete('locks', process.env.TORTURE_LOCKS.split(',')), compete('elections', [ELECTION])]);
