import { randomInt } from 'node:crypto';
import http from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { childOf, Gate, now } from './async.js';
import { messageOf, OutcomeUnknownError, RefusedError, UnavailableError } from './errors.js';
import type { Credentials } from './settings.js';
import { SafeTime } from './safe-time.js';

const PATIENCE_MS = 2000;
const FAILURES_AT_ONE_SERVER = 3;
const DETOURS = 50;
const REQUESTS = 16;
const OPENING = 4;
const COPY_INTERVAL_MS = 500;
const RECENT_MS = 500;

/** `safeUntil` counts from the request, because the answer may have been delayed. */
export type Answer<T> = T & { server: number; safeUntil: SafeTime };

export interface Limits {
  timeoutMs: number;
  /** How long the server may hold the answer back, in addition to the timeout. */
  waitMs?: number;
  /** The time in the queue of a route does not count while the servers answer other requests. Only this limits it. */
  deadline?: number;
  /** The only server to ask. */
  only?: number;
  signal?: AbortSignal;
}

/** A load balancer has chosen another server than the one that knows the reader or the consumer. */
class Misdirected extends Error {}

const isRenewal = (route: string) => route.endsWith('/renew') || route.endsWith('/poll');

/** The connections that are being opened to each server, and the time at which a slow one may get the next copy. */
type Budget = { opening: Gate[]; nextCopy: number };

/**
 * Sends requests that are safe to repeat, and paces bursts. Renewals share no limit with other requests. A request that
 * can wait for another client has no queue, or waiters could keep a holder from its release. See ADR 0052.
 */
export class Http {
  readonly #lastAnswers: number[];
  readonly #queues = new Map<string, Gate>();
  readonly #renewals: Budget;
  readonly #others: Budget;
  #current: number;
  #patienceMs = PATIENCE_MS;

  constructor(
    private readonly servers: string[],
    private readonly credentials: Credentials,
    private readonly warn: (message: string) => void,
  ) {
    this.#current = randomInt(servers.length);
    this.#lastAnswers = servers.map(() => -Infinity);
    const budget = () => ({ opening: servers.map(() => new Gate(OPENING)), nextCopy: 0 });
    [this.#renewals, this.#others] = [budget(), budget()];
  }

  /** Leaves a silent server early enough to save a lease with this time to live. */
  fitTo(ttlMs: number): void {
    this.#patienceMs = Math.min(PATIENCE_MS, ttlMs / 5);
  }

  async call<T>(route: string, fields: object, limits: Limits): Promise<Answer<T>> {
    if (limits.waitMs || isRenewal(route) || route.endsWith('/acquire')) return this.#race(route, fields, limits);
    const { signal, deadline = Infinity } = limits;
    const [began, turn, queue] = [now(), childOf(signal), this.#queues.get(route) ?? new Gate(REQUESTS)];
    const text = 'No server has completed the earlier requests of this process in time.';
    const giveUp = () => turn.abort(new UnavailableError(text));
    const timer = deadline < Infinity ? setTimeout(giveUp, Math.max(0, deadline - began)) : undefined;
    this.#queues.set(route, queue);
    try {
      await queue.enter(turn.signal).finally(() => clearTimeout(timer));
      const timeoutMs = Math.min(deadline, Math.max(began, ...this.#lastAnswers) + limits.timeoutMs) - now();
      return await this.#race(route, fields, { ...limits, timeoutMs });
    } finally {
      turn.abort();
    }
  }

  /** Sends a request that must not be repeated. Unless a server has just answered, a read finds one first. */
  async callOnce<T>(route: string, fields: { path: string }, timeoutMs: number): Promise<Answer<T>> {
    const [began, turn, queue] = [now(), childOf(), this.#queues.get(route) ?? new Gate(REQUESTS)];
    this.#queues.set(route, queue);
    await queue.enter(turn.signal);
    try {
      const end = Math.max(began, ...this.#lastAnswers) + timeoutMs;
      for (;;) {
        if (now() - this.#lastAnswers[this.#current] > RECENT_MS) {
          await this.#race('GET znodes', { path: fields.path }, { timeoutMs: end - now() }).catch((error) => {
            if (!(error instanceof RefusedError)) throw error;
          });
        }
        const [server, sending] = [this.#current, childOf()];
        const timer = setTimeout(() => sending.abort(), timeoutMs);
        try {
          return await this.#send<T>(server, route, fields, sending.signal);
        } catch (error) {
          if (error instanceof RefusedError) throw error;
          this.#lastAnswers[server] = -Infinity;
          if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED') continue;
          const reason = `${this.servers[server]}: ${messageOf(error)}`;
          throw new OutcomeUnknownError(`${route} may have taken effect or not (${reason}).`);
        } finally {
          clearTimeout(timer);
        }
      }
    } finally {
      turn.abort();
    }
  }

  /**
   * Returns the first answer. If a server is silent, the next one gets a copy. The earlier attempts go on, because
   * their servers may only be slow.
   */
  async #race<T>(route: string, fields: object, { timeoutMs, waitMs = 0, only, signal }: Limits): Promise<Answer<T>> {
    signal?.throwIfAborted();
    const call = childOf(signal);
    const count = this.servers.length;
    const first = this.#current;
    const halfway = now() + (waitMs + timeoutMs) / 2;
    const reasons = new Map<string, string>();
    let [started, failures, detours, untrusted] = [0, 0, 0, 0];
    let next: NodeJS.Timeout | undefined;

    const giveUp = () => {
      const found = [...reasons].map((each) => each.join(': ')).join('; ');
      call.abort(new UnavailableError(`No server has completed ${route} (${found}).`));
    };
    const deadline = setTimeout(giveUp, Math.max(0, Math.ceil(waitMs + timeoutMs)));

    return new Promise<Answer<T>>((resolve, reject) => {
      const attemptIn = (ms: number, silent?: number) => {
        const isDue = () => silent === undefined || this.#mayCopy(route, silent, halfway);
        clearTimeout(next);
        next = setTimeout(() => (isDue() ? attempt() : attemptIn(COPY_INTERVAL_MS, silent)), Math.max(0, ms));
      };
      const attempt = async () => {
        const server = only ?? (first + started) % count;
        const address = this.servers[server];
        const silentRounds = Math.floor((started++ - failures - detours) / count);
        if (only === undefined) this.#current = server;
        if (!reasons.has(address)) reasons.set(address, 'no answer');
        attemptIn(waitMs + Math.min(this.#patienceMs, timeoutMs / 4) * 2 ** silentRounds, server);
        try {
          resolve(await this.#send<T>(server, route, fields, call.signal));
          if (started > 1 && only === undefined) this.#current = server;
        } catch (error) {
          if (error instanceof RefusedError || call.signal.aborted) return reject(error);
          reasons.set(address, messageOf(error));
          if (error instanceof Misdirected) detours++;
          else failures++;
          if (/CERT|UNABLE_TO_VERIFY/.test((error as NodeJS.ErrnoException).code ?? '')) untrusted++;
          const hasLeft = only !== undefined && (failures >= FAILURES_AT_ONE_SERVER || detours >= DETOURS);
          if (hasLeft || (untrusted === started && started >= count)) giveUp();
          else attemptIn(Math.min(250, 50 * Math.floor(failures / count)));
        }
      };
      call.signal.addEventListener('abort', () => reject(call.signal.reason));
      void attempt();
    }).finally(() => {
      clearTimeout(deadline);
      clearTimeout(next);
      call.abort();
    });
  }

  /** A server that answers other requests is only slow, and many copies would slow it further. */
  #mayCopy(route: string, server: number, halfway: number): boolean {
    // Behind a load balancer, the other answers can come from other servers.
    if (isRenewal(route) && now() >= halfway) return true;
    const budget = this.#budgetOf(route);
    const isDue = now() >= budget.nextCopy;
    if (isDue) budget.nextCopy = now() + COPY_INTERVAL_MS;
    return isDue || now() - this.#lastAnswers[server] >= this.#patienceMs;
  }

  #budgetOf(route: string): Budget {
    return isRenewal(route) ? this.#renewals : this.#others;
  }

  async #send<T>(server: number, route: string, fields: object, signal: AbortSignal): Promise<Answer<T>> {
    const connecting = childOf(signal);
    await this.#budgetOf(route).opening[server].enter(connecting.signal);
    this.credentials.refresh(this.warn);
    const { agent, headers, tls } = this.credentials;
    const [method, endpoint] = route.split(' ');
    const query = method === 'GET' ? `?${new URLSearchParams(Object.entries(fields))}` : '';
    const url = `${tls ? 'https' : 'http'}://${this.servers[server]}/v1/${endpoint}${query}`;
    const sent = new SafeTime();
    const request = (tls ? https : http).request(url, { method, agent, headers });
    // The option "signal" would also close a connection that has returned to the pool.
    const abort = () => request.destroy();
    signal.addEventListener('abort', abort);
    const connected = () => connecting.abort(null);
    request.on('finish', connected).on('close', connected);
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      request.on('response', resolve).on('error', reject);
      request.setHeader('content-type', 'application/json').end(query ? undefined : JSON.stringify(fields));
    });
    const data = await text(response);
    signal.removeEventListener('abort', abort);
    const status = response.statusCode ?? 0;
    const body = data.startsWith('{') ? JSON.parse(data) : undefined;
    if (!body || (status !== 200 && !body.code)) {
      throw new Error(`expected an answer of Quorate, found the status ${status} with '${data.slice(0, 100)}'`);
    }
    if (status < 500) this.#lastAnswers[server] = now();
    if (status === 200) return { ...body, server, safeUntil: sent.plus(body.safeForMillis ?? 0) };
    if (status === 421) throw new Misdirected(body.detail);
    // The next request may have more luck at another server.
    if (status === 429 || status === 500) this.#current = (server + 1) % this.servers.length;
    throw [408, 502, 503, 504].includes(status) ? new Error(body.detail) : new RefusedError(body.code, body.detail);
  }

  close(): void {
    this.credentials.agent.destroy();
  }
}
