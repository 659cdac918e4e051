import { randomInt } from 'node:crypto';
import http from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { childOf, now } from './async.js';
import { messageOf, RefusedError, UnavailableError } from './errors.js';
import type { Credentials } from './settings.js';

const PATIENCE_MS = 2000;
const FAILURES_AT_ONE_SERVER = 3;
const DETOURS = 50;

/** `safeUntil` counts from the request, because the answer may have been delayed. */
export type Answer<T> = T & { server: number; safeUntil: number };

export interface Limits {
  timeoutMs: number;
  /** How long the server may hold the answer back, in addition to the timeout. */
  waitMs?: number;
  /** The only server to ask. */
  only?: number;
  signal?: AbortSignal;
}

/** A load balancer has chosen another server than the one that knows the reader. */
class Misdirected extends Error {}

/** Sends requests that are safe to repeat. */
export class Http {
  #current: number;
  #patienceMs = PATIENCE_MS;

  constructor(
    private readonly servers: string[],
    private readonly credentials: Credentials,
    private readonly warn: (message: string) => void,
  ) {
    this.#current = randomInt(servers.length);
  }

  /** Leaves a silent server early enough to save a lease with this time to live. */
  fitTo(ttlMs: number): void {
    this.#patienceMs = Math.min(PATIENCE_MS, ttlMs / 5);
  }

  /**
   * Returns the first answer. If a server is silent, the next one gets a copy. The earlier attempts go on, because
   * their servers may only be slow.
   */
  async call<T>(route: string, fields: object, { timeoutMs, waitMs = 0, only, signal }: Limits): Promise<Answer<T>> {
    signal?.throwIfAborted();
    const call = childOf(signal);
    const count = this.servers.length;
    const first = this.#current;
    const reasons = new Map<string, string>();
    let [started, failures, detours, untrusted] = [0, 0, 0, 0];
    let next: NodeJS.Timeout | undefined;

    const giveUp = () => {
      const found = [...reasons].map((each) => each.join(': ')).join('; ');
      call.abort(new UnavailableError(`No server has completed ${route} (${found}).`));
    };
    const deadline = setTimeout(giveUp, Math.max(0, Math.ceil(waitMs + timeoutMs)));

    return new Promise<Answer<T>>((resolve, reject) => {
      const attemptIn = (ms: number) => {
        clearTimeout(next);
        next = setTimeout(attempt, Math.max(0, ms));
      };
      const attempt = async () => {
        const server = only ?? (first + started) % count;
        const address = this.servers[server];
        const silentRounds = Math.floor((started++ - failures - detours) / count);
        if (only === undefined) this.#current = server;
        if (!reasons.has(address)) reasons.set(address, 'no answer');
        attemptIn(waitMs + Math.min(this.#patienceMs, timeoutMs / 4) * 2 ** silentRounds);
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

  async #send<T>(server: number, route: string, fields: object, signal: AbortSignal): Promise<Answer<T>> {
    this.credentials.refresh(this.warn);
    const { agent, headers, tls } = this.credentials;
    const [method, endpoint] = route.split(' ');
    const query = method === 'GET' ? `?${new URLSearchParams(Object.entries(fields))}` : '';
    const url = `${tls ? 'https' : 'http'}://${this.servers[server]}/v1/${endpoint}${query}`;
    const sent = now();
    const request = (tls ? https : http).request(url, { method, agent, headers });
    // The option "signal" would also close a connection that has returned to the pool.
    const abort = () => request.destroy();
    signal.addEventListener('abort', abort);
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
    if (status === 200) return { ...body, server, safeUntil: sent + (body.safeForMillis ?? 0) };
    if (status === 421) throw new Misdirected(body.detail);
    // The next request may have more luck at another server.
    if (status === 429 || status === 500) this.#current = (server + 1) % this.servers.length;
    throw [408, 502, 503, 504].includes(status) ? new Error(body.detail) : new RefusedError(body.code, body.detail);
  }

  close(): void {
    this.credentials.agent.destroy();
  }
}
