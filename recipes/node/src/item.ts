import { childOf } from './async.js';
import type { Context } from './context.js';
import { type AlreadyCommittedError, GrantLostError } from './errors.js';
import type { Answer, Limits } from './http.js';
import type { SafeTime } from './safe-time.js';

/** A transaction waits for these answers. */
const QUESTION: Limits = { timeoutMs: 5000 };

/** One delivery of an item. Pass it to a `Fence`, and its SQL takes effect exactly once. */
export interface Item<T = unknown> {
  readonly value: T;
  /** The result of the put. It is the same in all deliveries, so it can be the idempotency key of a call. */
  readonly id: string;
  readonly key?: string;
  readonly priority: number;
  /** Begins with 1. */
  readonly attempt: number;
  /** By the servers' clock. */
  readonly putTime: Date;
  /** The path of the queue, without the namespace. */
  readonly path: string;
  /** Is higher than the token of every earlier delivery. */
  readonly fencingToken: bigint;
  /** Fences a write that you send to Quorate's HTTP API. */
  readonly guard: { readonly znode: string; readonly fencingToken: string };
  /** Aborts when the item is lost, or its handler has ended. */
  readonly signal: AbortSignal;
  /** Returns the time in which no other consumer can get the item. Throws `GrantLostError` if there is none. */
  remainingMs(): number;
}

/** @internal An item in the answer to a poll. */
export interface Offer {
  delivery: number;
  id: string;
  key?: string;
  priority: number;
  attempt: number;
  putMillis: number;
  identity: string;
  znode: string;
  fencingToken: string;
  holdMillis?: number;
  value?: string;
  valueBase64?: string;
}

/** @internal */
export type Opened = Answer<{ consumer: string; ttlMillis: number; ensemble: string }>;

/** @internal A consumer at one server, as its items see it. */
export class Source {
  readonly fullPath: string;
  readonly ensemble: string;
  readonly ttlMs: number;
  safeUntil: SafeTime;
  readonly #opened: Opened;

  constructor(
    readonly context: Context,
    readonly path: string,
    opened: Opened,
  ) {
    this.fullPath = context.namespace + path;
    this.ensemble = opened.ensemble;
    this.ttlMs = opened.ttlMillis;
    this.safeUntil = opened.safeUntil;
    this.#opened = opened;
  }

  call<T>(action: string, fields: object, limits: Limits): Promise<Answer<T>> {
    const { consumer, server: only } = this.#opened;
    return this.context.http.call(`POST queues/consumers/${action}`, { consumer, ...fields }, { ...limits, only });
  }

  /** Returns the items that can never be delivered again. */
  async finished(identities: string[]): Promise<string[]> {
    type Found = { finished: string[]; ensemble: string };
    const fields = { path: this.fullPath, identities };
    const found = await this.context.http.call<Found>('POST queues/finished', fields, QUESTION);
    return found.ensemble === this.ensemble ? found.finished : [];
  }
}

const deliveries = new WeakMap<object, Delivery>();

/** @internal The state behind an `Item`. */
export class Delivery {
  /** A fence sets these two. */
  alreadyCommitted?: AlreadyCommittedError;
  afterAck?: () => void;
  loss?: string;
  readonly #stop = childOf();
  readonly #holdUntil?: SafeTime;

  constructor(
    readonly source: Source,
    readonly offer: Offer,
    sent: SafeTime,
  ) {
    if (offer.holdMillis !== undefined) this.#holdUntil = sent.plus(offer.holdMillis);
  }

  /** Returns nothing for a grant. A copy of an item must not pass as one. */
  static of(holder: object): Delivery | undefined {
    if (!deliveries.has(holder) && 'attempt' in holder) throw new TypeError('Expected an item, found a copy of one.');
    return deliveries.get(holder);
  }

  get payload(): Buffer {
    const { value, valueBase64 } = this.offer;
    return valueBase64 === undefined ? Buffer.from(value ?? '') : Buffer.from(valueBase64, 'base64');
  }

  itemOf<T>(value: T): Item<T> {
    const { id, key, priority, attempt, putMillis, znode, fencingToken } = this.offer;
    const [left, { signal }] = [() => this.leftMs(), this.#stop];
    const item: Item<T> = {
      value,
      id,
      key,
      priority,
      attempt,
      putTime: new Date(putMillis),
      path: this.source.path,
      fencingToken: BigInt(fencingToken),
      guard: { znode, fencingToken },
      get signal() {
        left(); // No timer runs while the event loop is blocked.
        return signal;
      },
      remainingMs: () => this.remainingMs(),
    };
    deliveries.set(item, this);
    return item;
  }

  /** Is 0 after a loss. */
  leftMs(): number {
    const [safe, hold] = [this.source.safeUntil.leftMs(), this.#holdUntil?.leftMs() ?? Infinity];
    if (safe < 1) this.lose('The safe time is over.');
    if (hold < 1) this.lose(`Attempt ${this.offer.attempt} took longer than maxHoldMs.`);
    return this.loss === undefined ? Math.floor(Math.min(safe, hold)) : 0;
  }

  remainingMs(): number {
    const ms = this.leftMs();
    this.#stop.signal.throwIfAborted();
    return ms;
  }

  /** Asks the servers whether this delivery still holds the item. Unlike `leftMs`, this relies on no clock. */
  async confirm(): Promise<boolean> {
    if (!this.leftMs()) return false;
    return this.source.call<{ held: boolean }>('confirm', { delivery: this.offer.delivery }, QUESTION).then(
      ({ held }) => held,
      () => false,
    );
  }

  lose(reason: string, isExpected = false): void {
    if (this.loss !== undefined) return;
    this.loss = reason;
    const error = new GrantLostError(`${this} is lost. ${reason}`);
    this.#stop.abort(error);
    if (!isExpected) this.source.context.warn(error.message);
  }

  toString(): string {
    return `Item ${JSON.stringify(this.offer.id)} of ${this.source.path} (attempt ${this.offer.attempt})`;
  }
}
