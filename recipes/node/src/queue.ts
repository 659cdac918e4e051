import * as check from './check.js';
import { type Codec, codecs, toBase64 } from './codec.js';
import { Consumer, type ConsumerOptions, type Handler, isInHandlerOf } from './consumer.js';
import type { Context } from './context.js';
import { GrantLostError, hasCode, QueueFullError } from './errors.js';
import type { Item } from './item.js';
import type { Job } from './job.js';
import type { Grant } from './lock.js';

const YEAR_MS = 365 * 86_400_000;

/** All clients of a queue should use the same options. */
export interface QueueOptions<T> {
  /** The default is `codecs.json`, which does not check the type of a value. */
  codec?: Codec<T>;
  /** An item becomes a dead letter after so many. The default is 10. */
  maxAttempts?: number;
  /** The pause after a failure. It doubles with each attempt, by default from 1 s to 5 minutes. */
  backoff?: { firstMs: number; longestMs: number };
  /** An attempt fails after this time. By default there is no limit. */
  maxHoldMs?: number;
  /** How long the id of an acknowledged item prevents a duplicate. The default is 5 minutes. */
  rememberIdsMs?: number;
  /** The most items that no consumer holds, with the dead letters. The default is 10,000. */
  capacity?: number;
  /** The most data of the queue. The default is 4 MiB. */
  capacityBytes?: number;
}

export interface PutOptions {
  /** 0 to 9, where higher ones go first. The default is 4. */
  priority?: number;
  /** How long the item stays hidden. */
  delayMs?: number;
  /** The item stays hidden until the servers' clock shows this time. */
  time?: Date;
  /** The put does nothing if the queue has an item with this id, or has just finished one. */
  id?: string;
  /** Items of one key run one at a time, in the order of their puts. */
  key?: string;
  /** The put fails with `GrantLostError` if the servers have ended this grant or delivery. */
  guard?: Grant | Item;
}

/** A queue whose items Node, Python and Java share. */
export interface WorkQueue<T> {
  /**
   * Puts an item of at most 1,000,000 bytes, and returns its id when a majority of the servers has it on disk.
   * Concurrent puts have no order.
   *
   * @throws QueueFullError at a capacity
   * @throws OutcomeUnknownError if a put without an `id` gets no answer. With an `id`, the call repeats its request,
   *   and you can do the same after `UnavailableError`
   */
  put(value: T, options?: PutOptions): Promise<string>;
  /** Is like `put` for up to 1,000 items with less than 1 MiB together. It puts all of them or none. */
  putAll(values: readonly T[], options?: Omit<PutOptions, 'id'>): Promise<string[]>;
  /**
   * Calls a handler for each item. Closing the result takes no more items, and waits for the running calls.
   *
   * A call that succeeds acknowledges its item. After an error, the item is retried, and finally becomes a dead letter.
   */
  consumer(handle: Handler<T>): Promise<Job>;
  consumer(options: ConsumerOptions, handle: Handler<T>): Promise<Job>;
}

const name = check.matching(/^.{1,256}$/s, '1 to 256 characters');
const capacity = check.integer(1, Number.MAX_SAFE_INTEGER);
const rounded = (ms?: number) => (ms === undefined ? undefined : Math.ceil(ms));

const PUT = {
  priority: check.integer(0, 9),
  delayMs: check.between(0, 10 * YEAR_MS),
  time: check.date,
  id: name,
  key: name,
  guard: (option: string, value: unknown) => check.object(`${option}.guard`, (value as Grant | undefined)?.guard),
};

/** @internal */
export class Queue<T> implements WorkQueue<T> {
  readonly #context: Context;
  readonly #path: string;
  readonly #options: QueueOptions<T>;
  readonly #codec: Codec<T>;

  constructor(context: Context, path: string, options: QueueOptions<T>) {
    check.path('path', path);
    check.options(options, {
      codec: () => {
        check.callback('codec.encode', options.codec?.encode);
        check.callback('codec.decode', options.codec?.decode);
      },
      maxAttempts: check.integer(1, 1_000_000),
      backoff: () => {
        check.between(2, YEAR_MS)('backoff.firstMs', options.backoff?.firstMs);
        check.between(options.backoff?.firstMs ?? 0, YEAR_MS)('backoff.longestMs', options.backoff?.longestMs);
      },
      maxHoldMs: check.between(1, YEAR_MS),
      rememberIdsMs: check.between(0, YEAR_MS),
      capacity,
      capacityBytes: capacity,
    });
    this.#context = context;
    this.#path = path;
    this.#options = { ...options };
    this.#codec = options.codec ?? (codecs.json as Codec<T>);
  }

  async put(value: T, options: PutOptions = {}): Promise<string> {
    return (await this.putAll([value], options))[0];
  }

  async putAll(values: readonly T[], options: PutOptions = {}): Promise<string[]> {
    const context = this.#context;
    check.array('values', values);
    check.options(options, PUT);
    // A missing field must not remove an order or a guard.
    for (const each of ['id', 'key', 'guard'] as const) if (each in options) PUT[each](each, options[each]);
    const { priority, delayMs, time, id, key, guard } = options;
    check.between(0, id === undefined ? 1000 : 1)('the number of values', values.length);
    if (!isInHandlerOf(context)) context.closing.throwIfAborted();
    if (!values.length) return [];

    const shared = { priority, delayMillis: rounded(delayMs), timeMillis: time && Math.max(0, +time), id, key };
    const fields = {
      path: context.namespace + this.#path,
      items: values.map((value) => ({ valueBase64: toBase64(this.#codec, value), ...shared })),
      capacity: this.#options.capacity,
      capacityBytes: this.#options.capacityBytes,
      guard: guard?.guard,
    };
    const [route, { http, timeoutMs }] = ['POST queues/put', context];
    type Put = { ids: string[] };
    const put = id ? http.call<Put>(route, fields, { timeoutMs }) : http.callOnce<Put>(route, fields, timeoutMs);
    void context.track(put);
    try {
      return (await put).ids;
    } catch (error) {
      if (hasCode(error, 'queue-full')) throw new QueueFullError(error.detail);
      throw hasCode(error, 'grant-lost') ? new GrantLostError(error.detail) : error;
    }
  }

  async consumer(...rest: [Handler<T>] | [ConsumerOptions, Handler<T>]): Promise<Job> {
    const [options, handle] = rest.length === 1 ? [{}, rest[0]] : rest;
    check.options<ConsumerOptions>(options, { signal: check.signal, concurrency: check.integer(1, 256) });
    check.callback('the last argument', handle);
    const { maxAttempts, backoff, maxHoldMs, rememberIdsMs } = this.#options;
    const attempts = {
      maxAttempts,
      backoff: backoff && { firstMillis: rounded(backoff.firstMs), longestMillis: rounded(backoff.longestMs) },
      maxHoldMillis: rounded(maxHoldMs),
      rememberIdsMillis: rounded(rememberIdsMs),
    };
    return new Consumer(this.#context, this.#path, attempts, this.#codec, handle, options).start();
  }
}
