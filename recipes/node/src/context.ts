import { childOf } from './async.js';
import type { Http, Limits } from './http.js';

/** Gets the problems of background work. `console`, pino and winston fit. */
export interface Logger {
  warn(message: string): void;
}

/** Serves one lock, one leadership or one instance. Its id is a secret. */
export interface Lease {
  lease: string;
  ttlMillis: number;
}

/** @internal The settings of a client, and its running work. */
export class Context {
  /** For each lock, the calls of this process in their order. The first one holds it or waits at the servers. */
  readonly queues = new Map<string, Set<() => void>>();
  /** The configurations that have started with a candidate, and are not known to be healthy. */
  readonly unready = new Set<object>();
  readonly #closing = childOf();
  readonly #running = new Set<Promise<unknown>>();

  constructor(
    readonly http: Http,
    readonly namespace: string,
    readonly name: string,
    readonly ttlMs: number,
    readonly timeoutMs: number,
    readonly warn: (message: string) => void,
  ) {}

  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  /** Lets `close` wait for a promise. The result never fails. */
  track(promise: Promise<unknown>): Promise<void> {
    const forget = () => void this.#running.delete(promise);
    this.#running.add(promise);
    return promise.then(forget, forget);
  }

  async createLease(limits: Limits): Promise<Lease> {
    const lease = await this.http.call<Lease>('POST leases/create', { name: this.name, ttlMillis: this.ttlMs }, limits);
    this.http.fitTo(lease.ttlMillis);
    return lease;
  }

  /** Never fails, because a lease also ends by itself. */
  revoke({ lease, ttlMillis }: Lease): Promise<void> {
    return this.track(this.http.call('POST leases/revoke', { lease }, { timeoutMs: ttlMillis / 2 }));
  }

  async close(): Promise<void> {
    this.#closing.abort(new DOMException('The client is closed.', 'AbortError'));
    while (this.#running.size) await Promise.allSettled(this.#running);
    this.http.close();
  }
}
