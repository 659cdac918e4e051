import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

import { childOf, now } from './async.js';
import type { Codec } from './codec.js';
import type { Context } from './context.js';
import { hasCode, isError, messageOf } from './errors.js';
import type { Answer } from './http.js';
import { Delivery, type Item, type Offer, type Opened, Source } from './item.js';
import { type JobOptions, Repeating } from './job.js';
import { LOOK_INTERVAL_MS } from './safe-time.js';

const CAUSE_CHARS = 600;
const PAUSE_MS = 200;

export type Handler<T> = (item: Item<T>) => unknown;

export interface ConsumerOptions extends JobOptions {
  /** The most calls of the handler at a time, from 1 to 256. The default is 1. */
  concurrency?: number;
}

type Loss = { delivery: number; reason: string };
type Polled = Answer<{ safeForMillis: number; cursor: number; items: Offer[]; lost: Loss[] }>;
type Result = { outcome: 'ack' | 'fail' | 'reject' | 'release'; cause?: string };

/** The polls and the items of one source. */
interface Run {
  source: Source;
  items: Map<number, Delivery>;
  /** Ends the polls. */
  end: AbortController;
}

/** The call of a handler that encloses the running code. */
const handling = new AsyncLocalStorage<{ job: object; context: Context; isRunning: boolean }>();

/** @internal Returns whether a client would wait for the running code before it closes. */
export function isInHandlerOf(context: Context): boolean {
  const call = handling.getStore();
  return call?.context === context && call.isRunning;
}

/** @internal Passes the items of a queue to a handler. */
export class Consumer<T> extends Repeating {
  /** The handlers of lost items can outlast their source, and still count. */
  readonly #running = new Set<Promise<void>>();

  constructor(
    context: Context,
    private readonly path: string,
    private readonly attempts: object,
    private readonly codec: Codec<T>,
    private readonly handle: Handler<T>,
    private readonly options: ConsumerOptions,
  ) {
    super(context, `The consumer of ${path}`, options);
  }

  protected async attempt(): Promise<void> {
    const { context } = this;
    const fields = { path: context.namespace + this.path, name: context.name, ttlMillis: context.ttlMs };
    const route = 'POST queues/consumers/open';
    const opened: Opened = await context.http.call(route, { ...fields, ...this.attempts }, this.limits);
    context.http.fitTo(opened.ttlMillis);
    const run: Run = { source: new Source(context, this.path, opened), items: new Map(), end: childOf() };
    const closing = childOf(this.signal);
    closing.signal.addEventListener('abort', () => this.#endIfDone(run));
    try {
      this.#endIfDone(run);
      await this.#poll(run);
    } finally {
      run.end.abort();
      closing.abort();
      // Closing would release the items whose work was cut short, and so not count their attempts.
      if (!run.items.size) {
        const closed = context.track(run.source.call('close', {}, { timeoutMs: run.source.ttlMs / 2 }));
        if (this.signal.aborted) await closed;
      }
    }
  }

  #endIfDone({ items, end }: Run): void {
    if (this.signal.aborted && !items.size) end.abort();
  }

  /** Ends only with an error. The first poll does not wait, so it shows a refusal at once. */
  async #poll(run: Run): Promise<never> {
    const { source, items, end } = run;
    for (let [cursor, waitMs, restsUntil] = [0, 0, 0]; ; ) {
      const free = (this.options.concurrency ?? 1) - (this.#running.size - items.size);
      const limit = this.signal.aborted || now() < restsUntil ? 0 : Math.max(0, free);
      const limits = { timeoutMs: source.ttlMs / 2, waitMs, signal: end.signal };
      try {
        const answer: Polled = await source.call('poll', { cursor, limit, waitMillis: waitMs }, limits);
        [cursor, waitMs] = [answer.cursor, Math.floor(source.ttlMs / 4)];
        if (limit) this.works();
        this.#accept(run, answer);
      } catch (error) {
        if (!items.size || hasCode(error, 'lease-ended') || source.safeUntil.leftMs() <= 0) {
          for (const each of items.values()) each.lose(messageOf(error));
          throw error;
        }
        // If only the takes fail, a poll without them keeps the items.
        this.warn(error);
        restsUntil = now() + 1000;
        await sleep(PAUSE_MS);
      }
    }
  }

  #accept(run: Run, answer: Polled): void {
    run.source.safeUntil = answer.safeUntil;
    for (const offer of answer.items) {
      const delivery = new Delivery(run.source, offer, answer.safeUntil.plus(-answer.safeForMillis));
      run.items.set(offer.delivery, delivery);
      const done = this.context.track(this.#process(run, delivery)).then(() => {
        this.#running.delete(done);
        run.items.delete(offer.delivery);
        this.#endIfDone(run);
      });
      this.#running.add(done);
    }
    for (const { delivery, reason } of answer.lost) run.items.get(delivery)?.lose(reason);
  }

  async #process(run: Run, delivery: Delivery): Promise<void> {
    await nextTurn(); // The caller gets its job before the first call of the handler.
    const isWanted = !this.signal.aborted && run.source.safeUntil.leftMs() > 0;
    const result: Result = isWanted ? await this.#work(delivery) : { outcome: 'release' };
    const wasLost = delivery.loss !== undefined;
    delivery.lose('Its handler has ended.', true);
    const refusal = await settle(run, delivery, result);
    if (refusal === undefined && result.outcome === 'ack') delivery.afterAck?.();
    if (refusal !== undefined && !wasLost) {
      this.context.warn(`${delivery} may be delivered again, because its result is not stored. ${refusal}`);
    }
  }

  async #work(delivery: Delivery): Promise<Result> {
    const { context } = this;
    let item: Item<T>;
    try {
      item = delivery.itemOf(this.codec.decode(delivery.payload));
    } catch (error) {
      context.warn(`${delivery} cannot be decoded, and becomes a dead letter: ${messageOf(error)}`);
      return { outcome: 'reject', cause: causeOf(error) };
    }
    const call = { job: this, context, isRunning: true };
    // This reports a loss even while a poll hangs.
    const watcher = setInterval(() => delivery.leftMs(), LOOK_INTERVAL_MS).unref();
    const [ended] = await Promise.allSettled([handling.run(call, async () => this.handle(item))]);
    call.isRunning = false;
    clearInterval(watcher);
    if (!delivery.leftMs()) return { outcome: 'fail', cause: delivery.loss }; // The work may have been cut short.
    if (ended.status === 'fulfilled' || reports(ended.reason, delivery.alreadyCommitted)) return { outcome: 'ack' };
    context.warn(`The handler of ${delivery} has failed: ${causeOf(ended.reason)}`);
    return { outcome: 'fail', cause: causeOf(ended.reason) };
  }

  /** A handler that closes its own consumer must not wait for itself. */
  override async close(): Promise<void> {
    const [closed, call] = [super.close(), handling.getStore()];
    if (call?.job === this && call.isRunning) return;
    const warning = this.warnLater('its handlers');
    await closed;
    await Promise.all(this.#running);
    clearTimeout(warning);
  }
}

/** Repeats a result while the source lives. Returns the reason if it is not stored. */
async function settle({ source, end }: Run, { offer }: Delivery, result: Result): Promise<string | undefined> {
  const cause = result.cause?.slice(0, CAUSE_CHARS).toWellFormed();
  const fields = { results: [{ delivery: offer.delivery, outcome: result.outcome, cause }] };
  while (!end.signal.aborted) {
    try {
      const { refused } = await source.call<{ refused: Loss[] }>('settle', fields, { timeoutMs: source.ttlMs });
      return refused[0]?.reason;
    } catch {
      await sleep(PAUSE_MS);
    }
  }
  return 'Its consumer has ended.';
}

/** Also looks into an error that a framework has wrapped. */
function reports(error: unknown, report: Error | undefined): boolean {
  return report !== undefined && (error === report || (isError(error) && error.cause === report));
}

function causeOf(error: unknown): string {
  if (!isError(error)) return messageOf(error);
  return `${error.name}: ${messageOf(error)}${/\n\s+at .*/.exec(String(error.stack))?.[0] ?? ''}`;
}
