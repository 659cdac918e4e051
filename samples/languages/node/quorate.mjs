// A client for Quorate's HTTP API. All times are in milliseconds.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { hostname } from 'node:os';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual as same } from 'node:util';

const CONFLICTS = ['revision-mismatch', 'already-exists', 'not-found', 'not-released'];

/** A request has failed. After a temporary problem, you can start over. */
export class Problem extends Error {
  constructor(code, detail) {
    super(`${code}: ${detail}`);
    this.code = code;
    this.temporary = ['unavailable', 'grant-lost', 'lease-ended', 'other-server'].includes(code);
  }
}

export class Quorate {
  #servers = (process.env.QUORATE_CONNECT ?? '127.0.0.1:2181').split(',');
  #tokenFile = process.env.QUORATE_TOKEN_FILE;
  #ca = process.env.QUORATE_TLS && readFileSync(process.env.QUORATE_TLS);
  #current = 0;

  constructor(ttlMillis = 10_000) {
    this.ttlMillis = ttlMillis;
  }

  /**
   * Sends a POST, or a GET without a body. Tries the servers in turn for the time wait + timeout.
   * If a write starts a rollout, this also waits for its end.
   */
  async call(endpoint, body, times) {
    const isRelease = /^\/v1\/config\/(set|publish|rollback)$/.test(endpoint);
    let answer = await this.#request(endpoint, isRelease ? { ...body, waitMillis: 0 } : body, times);
    while (answer.ticket) {
      answer = await this.#request('/v1/config/rollouts/wait', { ticket: answer.ticket }, { wait: 15_000 });
    }
    return answer;
  }

  async #request(endpoint, body, { timeout = 30_000, wait = 0 } = {}) {
    const headers = { 'Content-Type': 'application/json' };
    const isWrite = body && /^\/v1\/(config\/(set|publish|rollback)|znodes\/)/.test(endpoint);
    const hasCondition = body?.ifRevision || body?.ifNewest || (endpoint === '/v1/znodes/create' && !body.sequential);
    let inDoubt = false; // whether a copy of a write may have taken effect
    if (this.#tokenFile) headers.Authorization = `Bearer ${readFileSync(this.#tokenFile, 'utf8').trim()}`;
    const end = performance.now() + wait + timeout;
    let failure = 'no time was left';
    let detours = 0;
    for (let sent = performance.now(); sent < end && (hasCondition || !inDoubt); sent = performance.now()) {
      const index = this.#current;
      const limit = Math.min(wait + Math.min(isWrite ? 6000 : 2000, timeout / 3), end - sent);
      const [status, reply] = await this.#send(this.#servers[index], endpoint, body, headers, limit).catch((error) => [
        error.code === 'ECONNREFUSED' ? 0 : 504,
        error.message,
      ]);
      inDoubt ||= isWrite && [502, 503, 504].includes(status);
      // A load balancer can miss the right server many times.
      if (status === 421 && ++detours < 50) {
        this.#current = (index + 1) % this.#servers.length;
        continue;
      }
      if (![0, 502, 503, 504].includes(status)) {
        const answer = JSON.parse(reply);
        if (inDoubt && CONFLICTS.includes(answer.code)) {
          throw new Problem('outcome-unknown', `An earlier copy may have succeeded. ${answer.detail}`);
        }
        if (status !== 200 && status !== 202) throw new Problem(answer.code, answer.detail);
        if ('safeForMillis' in answer) answer.safeUntil = sent + answer.safeForMillis;
        return answer;
      }
      this.#current = (index + 1) % this.#servers.length;
      failure = `${this.#servers[index]}: ${reply}`;
      await sleep(50);
    }
    const code = inDoubt ? 'outcome-unknown' : 'unavailable';
    throw new Problem(code, `No server has completed ${endpoint}. The last failure was ${failure}`);
  }

  async #send(server, endpoint, body, headers, timeout) {
    const [protocol, scheme] = this.#ca ? [https, 'https'] : [http, 'http'];
    const signal = AbortSignal.timeout(Math.ceil(timeout));
    const options = { method: body ? 'POST' : 'GET', headers, signal, ca: this.#ca };
    const response = await new Promise((resolve, reject) => {
      const request = protocol.request(`${scheme}://${server}${endpoint}`, options, resolve);
      request.on('error', reject).end(JSON.stringify(body));
    });
    return [response.statusCode, await text(response)];
  }

  /** Returns a state. A missing znode is a state with the revision '0'. */
  async get(endpoint, query, timeout) {
    const times = { timeout, wait: query.waitMillis };
    try {
      return await this.call(`${endpoint}?${new URLSearchParams(query)}`, undefined, times);
    } catch (problem) {
      if (problem.code !== 'not-found') throw problem;
      return { revision: '0', exists: false };
    }
  }

  /** Sets a value while a grant is held. Each attempt has a condition, so a late copy overwrites nothing. */
  async put(path, value, grant) {
    for (;;) {
      const { revision } = await this.get('/v1/config', { path }, grant.remaining());
      const write = { path, value, ifRevision: revision, guard: grant.guard };
      try {
        return await this.call('/v1/config/set', write, { timeout: grant.remaining() });
      } catch (problem) {
        if (problem.code !== 'revision-mismatch' && problem.code !== 'outcome-unknown') throw problem;
      }
    }
  }

  /** Yields the present state and then each new one. It resumes after an outage. */
  async *follow(endpoint, query) {
    for (;;) {
      const state = await this.get(endpoint, query).catch((problem) => {
        if (!problem.temporary) throw problem;
        console.error(problem.message);
      });
      if (state && state.revision !== query.after) {
        query = { ...query, after: state.revision, waitMillis: 10_000 };
        yield state;
      }
    }
  }

  /**
   * Calls apply with the values by path, now and after each change. Takes part in rollouts, and never returns.
   * A callback can be async, and refuses by throwing or returning false. Further options: name, application, labels.
   */
  async configure(paths, apply, { validate, health, ...options } = {}) {
    const reader = new Reader(this, { apply, validate, health });
    const name = `${hostname()}-${process.pid}`;
    const body = { paths, name, ttlMillis: this.ttlMillis, validates: !!validate, checksHealth: !!health, ...options };
    for (;;) {
      const pause = sleep(1000);
      try {
        const opened = await this.call('/v1/config/readers/open', body, { wait: 5000 });
        if (opened.warning) console.error(opened.warning);
        await (opened.reader ? reader.run(opened) : reader.use(opened));
      } catch (problem) {
        if (!problem.temporary && problem.code !== 'limit-reached') throw problem;
        console.error(problem.message);
      }
      await pause;
    }
  }

  /** Calls a function with a new lease. Then revokes the lease, with its lock or instance. */
  async lease(name, use, timeout = 30_000) {
    const lease = await this.call('/v1/leases/create', { name, ttlMillis: this.ttlMillis }, { timeout });
    try {
      return await use(lease);
    } finally {
      // After a failure, the lease ends by itself.
      await this.call('/v1/leases/revoke', { lease: lease.lease }, { timeout: lease.ttlMillis / 3 }).catch(() => {});
    }
  }

  /** Waits for a grant, and renews it until the work has ended. The kind is 'locks' or 'elections'. */
  async hold(kind, path, owner, work) {
    for (let grant; !grant; ) {
      await this.lease(owner, async ({ lease, ttlMillis }) => {
        const body = { path, lease, owner, waitMillis: 604_800_000 };
        // Each repetition renews the lease, and keeps the place in the queue.
        while (!grant) {
          try {
            grant = new Grant(await this.call(`/v1/${kind}/acquire`, body, { wait: ttlMillis / 2 }));
          } catch (problem) {
            if (['not-granted', 'lease-ended'].includes(problem.code)) return;
            if (problem.code !== 'still-waiting') throw problem;
          }
        }
        grant.keep(this, `/v1/${kind}/renew`, { path, lease });
        try {
          await work(grant);
        } finally {
          grant.end('It was released.');
        }
      });
    }
  }

  /** Waits until an instance is registered, and keeps it so during the work. Then drains and removes it. */
  async register(service, host, port, work) {
    let working;
    let stopping = false;
    const timeout = 6000; // a stop waits for the current call
    const registration = randomUUID(); // an operator's override then survives a lost lease
    const stayRegistered = async ({ lease, ttlMillis }) => {
      if (stopping) return;
      const instance = { service, id: `${host}:${port}`, lease };
      const interval = ttlMillis / 5;
      await this.call('/v1/services/register', { ...instance, host, port, registration }, { timeout });
      if (!working) {
        working = Promise.resolve().then(work);
        working.catch(() => {}).then(() => (stopping = true)); // the caller gets the failure at the end
      }
      for (await sleep(interval); !stopping; await sleep(interval)) {
        await this.call('/v1/leases/renew', { lease }, { timeout: 4 * interval }).catch((problem) => {
          if (problem.code !== 'unavailable') throw problem; // the lease can outlast an outage
        });
      }
      const wait = Math.min(10_000, Math.floor(4 * interval)); // for the callers, within the time of the lease
      await this.call('/v1/services/drain', { ...instance, waitMillis: wait }, { timeout: interval, wait });
    };
    while (!stopping) {
      await this.lease(service, stayRegistered, timeout).catch(async (problem) => {
        // After a crash, the old instance exists until its lease ends.
        if (!working && !problem.temporary && problem.code !== 'already-exists') throw problem;
        console.error(`The instance of ${service} is not registered: ${problem.message}`);
        await sleep(1000);
      });
    }
    return working;
  }
}

class Reader {
  #quorate;
  #callbacks;
  #inUse;
  #lastValid;
  #stored; // only while a candidate is in use

  constructor(quorate, callbacks) {
    this.#quorate = quorate;
    this.#callbacks = callbacks;
  }

  /** Performs tasks until it loses contact. Then it stops using a candidate. */
  async run({ reader, safeUntil }) {
    const send = (to, fields, times) => this.#quorate.call(`/v1/config/readers/${to}`, { reader, ...fields }, times);
    try {
      for (let afterTask = 0, task; ; ) {
        const wait = Math.floor((safeUntil - performance.now()) / 3);
        ({ safeUntil, task } = await send('poll', { afterTask, waitMillis: wait }, { timeout: 2 * wait, wait }));
        if (!task || performance.now() >= safeUntil) continue;
        const { id, kind, values } = task;
        afterTask = id;
        const done = kind === 'apply' ? this.use(task) : this.#problemOf(kind === 'check' ? 'validate' : kind, values);
        done.then((problem) => send('answer', { task: id, problem })).catch(() => {}); // the next poll fails too
        if (kind === 'apply') await done;
      }
    } finally {
      if (this.#stored) await this.use({ values: this.#stored });
      await send('close', {}, { timeout: 300 }).catch(() => {}); // the reader also ends by itself
    }
  }

  /** Applies values. If they are refused, restores the last valid stored ones and returns the reason. */
  async use({ values, stored }) {
    this.#stored = stored;
    const isKnown = same(values, this.#inUse) || same(values, this.#lastValid);
    const problem = (!isKnown && (await this.#problemOf('validate', values))) || (await this.#switch(values));
    if (!problem && !stored) this.#lastValid = values;
    if (problem && this.#lastValid) await this.#switch(this.#lastValid);
    return problem;
  }

  async #switch(values) {
    const problem = same(values, this.#inUse) ? undefined : await this.#problemOf('apply', values);
    this.#inUse = problem ? undefined : values;
    return problem;
  }

  async #problemOf(callback, values = {}) {
    const decode = ([path, it]) => [path, it.value ?? Buffer.from(it.valueBase64, 'base64')];
    try {
      const result = await this.#callbacks[callback]?.(Object.fromEntries(Object.entries(values).map(decode)));
      if (result === false) throw new Error(`${callback} has returned false`);
    } catch (error) {
      const problem = Buffer.from(String(error?.message || error) || 'no reason').toString(); // valid Unicode
      console.error('A configuration callback has failed:', problem);
      // A shortened text could end with part of a password, which the server would not recognize.
      return problem.length <= 1000 ? problem : 'see the log of the process';
    }
  }
}

/** A lock or a leadership. */
class Grant {
  recalled = false;
  #safeUntil;
  #ended;

  constructor({ znode, fencingToken, safeUntil }) {
    this.fencingToken = fencingToken; // a string, because a Number would round it
    this.guard = { znode, fencingToken };
    this.#safeUntil = safeUntil;
  }

  /** Returns the time for which the grant is still safe. Throws grant-lost if there is none. */
  remaining() {
    const millis = Math.floor(this.#safeUntil - performance.now());
    if (millis <= 0) this.end('The safe time is over.');
    if (this.#ended) throw new Problem('grant-lost', this.#ended);
    return millis;
  }

  end(reason) {
    this.#ended ??= reason;
  }

  async keep(quorate, endpoint, request) {
    try {
      for (;;) {
        await sleep(this.remaining() / 5, undefined, { ref: false });
        const body = { ...request, fencingToken: this.fencingToken };
        const answer = await quorate.call(endpoint, body, { timeout: this.remaining() });
        this.#safeUntil = answer.safeUntil;
        this.recalled = answer.recalled;
      }
    } catch (problem) {
      this.end(`The renewal has failed with ${problem.message}`);
    }
  }
}
