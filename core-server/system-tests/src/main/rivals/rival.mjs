// Competes with the Java clients of a torture run, with the library in recipes/node.
// It does the same as "rival.py http".
import assert from 'node:assert';
import { once } from 'node:events';
import { appendFileSync, unlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { GrantLostError, Quorate, UnavailableError } from 'quorate-client';

const { TORTURE_WHO: WHO, TORTURE_ELECTION: ELECTION } = process.env;
const TTL = Number(process.env.TORTURE_TTL_MILLIS);
const SHARE = '1/1';
const quorate = new Quorate({ name: WHO, ttlMs: TTL });

/** Node and Java read the same monotonic clock. */
const nanoTime = () => process.hrtime.bigint();

function anyOf(list) {
  const all = list.split(',');
  return all[Math.floor(Math.random() * all.length)];
}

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
  const server = anyOf(process.env.QUORATE_CONNECT);
  const call = (endpoint, options) =>
    fetch(`http://${server}/v1/${endpoint}`, { ...options, signal: AbortSignal.timeout(Math.ceil(TTL / 4)) })
      .then((response) => response.json())
      .catch(() => ({ code: 'outcome-unknown' }));
  const body = JSON.stringify({ path: znode, value: WHO, guard: grant.guard });
  const { code, version } = await call('znodes/set', { method: 'POST', body });
  if (code === 'grant-lost') return note('GUARD_REFUSED', path, grant.fencingToken, 0, late);
  if (code) return assert.match(code, /unavailable|outcome-unknown/);
  const { stat } = await call(`znodes?path=${znode}`);
  if (stat?.version === version) note('GUARDED', path, grant.fencingToken, stat.mzxid, late);
}

async function write(path, grant, late = '') {
  await store(path, grant.fencingToken, late);
  if (late || Math.random() < 1 / 4) await guard(path, grant, late);
}

async function work(grant) {
  const { path, fencingToken: token } = grant;
  try {
    for (let end; end === undefined || performance.now() < end; ) {
      const now = nanoTime();
      const safeUntil = now + BigInt(grant.remainingMs()) * 1_000_000n;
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
    if (!(problem instanceof GrantLostError)) throw problem;
    note('LOST', path, token);
    await write(path, grant, 'late');
  }
}

function tolerate(error) {
  if (!(error instanceof GrantLostError || error instanceof UnavailableError)) throw error;
}

async function compete() {
  for (;;) {
    await quorate.lock(anyOf(process.env.TORTURE_LOCKS), work).catch(tolerate);
    await sleep(Math.random() * 200);
  }
}

async function campaign() {
  // An election would only log an exception, so this one ends the process.
  const lead = (term) => work(term).catch((error) => void Promise.reject(error));
  if (!(await quorate.election(ELECTION, lead).catch(tolerate))) await campaign();
}

process.on('uncaughtExceptionMonitor', (error) => note('UNEXPECTED', 'rival.mjs', 0, 0, JSON.stringify(`${error}`)));
process.stdin.on('end', () => process.exit()).resume(); // ends with the run
await Promise.all([compete(), campaign()]);
