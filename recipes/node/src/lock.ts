import { AsyncLocalStorage } from 'node:async_hooks';
import { childOf, now, pause } from './async.js';
import { WEEK_MS } from './check.js';
import type { Context, Lease } from './context.js';
import {
  GrantLostError,
  hasCode,
  isError,
  LockTimeoutError,
  messageOf,
  OutcomeUnknownError,
  UnavailableError,
} from './errors.js';
import type { Answer, Limits } from './http.js';
import { LOOK_INTERVAL_MS, SafeTime } from './safe-time.js';

/** The time after a timeout in which the servers can still answer. */
const GRACE_MS = 2000;

/** A lock or a term as leader. */
export interface Grant {
  /** The path of the lock, with its escaped key and without the namespace. */
  readonly path: string;
  /** Is higher than the token of every earlier holder. Send it with each write. */
  readonly fencingToken: bigint;
  /** Fences a write that you send to Quorate's HTTP API. */
  readonly guard: { readonly znode: string; readonly fencingToken: string };
  /** Whether another client has asked for the release. */
  readonly recalled: boolean;
  /** Aborts when the grant is lost or released, the caller aborts, the client closes, or a leader is deposed. */
  readonly signal: AbortSignal;
  /** Returns the time in which nobody else can get the grant. Throws `GrantLostError` if there is none. */
  remainingMs(): number;
}

/** Runs while its grant is held. */
export type Work<T> = (grant: Grant) => T | PromiseLike<T>;

export interface LockOptions {
  /** Selects a lock below the path. It may be any text, including user input. */
  key?: string;
  /** The longest wait, after which the call fails with `LockTimeoutError`. By default there is no limit. */
  timeoutMs?: number;
  /** Ends the wait. Later it aborts `Grant.signal`, and the lock stays held until the work ends. */
  signal?: AbortSignal;
}

type Granted = Answer<{ path: string; znode: string; fencingToken: string; recalled: boolean }>;

/** The requests whose work encloses the running code. */
const enclosing = new AsyncLocalStorage<Request[]>();

/** What the caller of one lock may conclude from a loss. */
type Outcome = { isFenced: boolean; reportedLoss?: GrantLostError };

/** The outcomes of a grant's own call, and of the calls that enclosed it. */
const outcomes = new WeakMap<object, Outcome[]>();

/** What a fence needs from the client of a grant. */
interface Origin {
  namespace: string;
  /** Asks the servers whether no later grant has begun. Unlike `remainingMs`, this relies on no clock. */
  confirm(): Promise<boolean>;
  warn(message: string): void;
}

const origins = new WeakMap<Grant, Origin>();

/** @internal The protocol of locks and elections: queue in this process, queue at the servers, renew, release. */
export class Request {
  readonly #context: Context;
  readonly #kind: 'locks' | 'elections';
  readonly #path: string;
  readonly #options: LockOptions;
  /** Names the lock within this process. The server computes the real path of a key. */
  readonly place: string;
  readonly #end: number;
  /** The time at which a request without an answer fails. */
  readonly #deadline: number;
  readonly #stop: AbortController;
  readonly #outcome: Outcome = { isFenced: false };
  readonly #outer: Outcome[];
  #isWorking = false;
  #loss?: GrantLostError;

  constructor(context: Context, kind: 'locks' | 'elections', path: string, options: LockOptions) {
    this.#context = context;
    this.#kind = kind;
    this.#path = context.namespace + path;
    this.#options = options;
    this.place = this.#path + (options.key === undefined ? '' : `/${options.key.replace(/[%/]/g, encodeURIComponent)}`);
    this.#end = now() + (options.timeoutMs ?? Infinity);
    this.#deadline = this.#end + (options.timeoutMs === 0 ? context.timeoutMs : GRACE_MS);
    this.#stop = childOf(context.closing, options.signal);
    this.#outer = kind === 'locks' ? Request.enclosing().map((each) => each.#outcome) : [];
  }

  /** Returns the requests that would wait for the running code. */
  static enclosing(): Request[] {
    return (enclosing.getStore() ?? []).filter((each) => each.#isWorking);
  }

  /** A call that fails with `GrantLostError` commits no fenced transaction, not even in work that outlives it. */
  static passFence(grant: object): void {
    const all = [...(outcomes.get(grant) ?? []), ...Request.enclosing().map((each) => each.#outcome)];
    for (const each of all) if (each.reportedLoss) throw each.reportedLoss;
    for (const each of all) each.isFenced = true;
  }

  /** An object that only imitates a grant has no client. */
  static originOf(grant: Grant): Origin {
    return origins.get(grant) ?? { namespace: '/', confirm: async () => false, warn: console.warn };
  }

  belongsTo(context: Context): boolean {
    return this.#context === context;
  }

  async hold<T>(work: Work<T>): Promise<T> {
    const queues = this.#context.queues;
    const queue = queues.get(this.place) ?? new Set();
    let wake = () => {};
    try {
      this.#stop.signal.throwIfAborted();
      if (this.#options.timeoutMs !== 0 && Request.enclosing().some((each) => each.place === this.place)) {
        throw new Error(`This code runs inside ${this.place}, and would wait for itself. Pass the grant on.`);
      }
      const turn = new Promise<void>((resolve) => (wake = resolve));
      queues.set(this.place, queue.add(wake));
      if (queue.size > 1) await this.#awaitTurn(turn);
      return await this.#serve(work, ...(await this.#acquire()));
    } finally {
      this.#stop.abort();
      queue.delete(wake);
      const [next] = queue;
      if (next) next();
      else queues.delete(this.place);
    }
  }

  #awaitTurn(turn: Promise<void>): Promise<void> {
    const { timeoutMs } = this.#options;
    const { signal } = this.#stop;
    return new Promise((resolve, reject) => {
      const text = `The lock ${this.place} was not granted within ${timeoutMs} ms: this process holds or awaits it.`;
      signal.addEventListener('abort', () => reject(signal.reason));
      if (timeoutMs !== undefined) void pause(timeoutMs, signal).then(() => reject(new LockTimeoutError(text)));
      void turn.then(resolve);
    });
  }

  #limits(waitMs = 0): Limits {
    const left = this.#deadline - waitMs - now();
    return { waitMs, timeoutMs: Math.min(this.#context.timeoutMs, left), signal: this.#stop.signal };
  }

  async #acquire(): Promise<[Lease, Granted]> {
    for (;;) {
      const lease = await this.#context.createLease({ ...this.#limits(), deadline: this.#deadline });
      try {
        let granted = await this.#awaitGrant(lease);
        if (granted.safeUntil.leftMs() < lease.ttlMillis / 3)
          granted = await this.#renew(lease, granted, this.#limits());
        if (granted.safeUntil.leftMs() > 0) return [lease, granted];
        throw new UnavailableError(`The grant of ${this.place} has arrived too late. The safe time is over.`);
      } catch (error) {
        void this.#context.revoke(lease); // Even a request without an answer may have got the lock.
        if (hasCode(error, 'not-granted') && this.#end - now() < 10) throw new LockTimeoutError(error.detail);
        if (!hasCode(error, 'not-granted', 'lease-ended', 'grant-lost')) throw error;
      }
    }
  }

  async #awaitGrant({ lease, ttlMillis }: Lease): Promise<Granted> {
    const left = (most: number) => Math.ceil(Math.max(0, Math.min(this.#end - now(), most)));
    const { key } = this.#options;
    const fields = { path: this.#path, key, lease, owner: this.#context.name, waitMillis: left(WEEK_MS) };
    for (;;) {
      try {
        return await this.#context.http.call(`POST ${this.#kind}/acquire`, fields, this.#limits(left(ttlMillis / 2)));
      } catch (error) {
        if (!hasCode(error, 'still-waiting')) throw error;
      }
    }
  }

  #renew({ lease }: Lease, { path, fencingToken }: Granted, limits: Limits): Promise<Granted> {
    return this.#context.http.call(`POST ${this.#kind}/renew`, { path, lease, fencingToken }, limits);
  }

  async #serve<T>(work: Work<T>, lease: Lease, granted: Granted): Promise<T> {
    const renewals = childOf();
    const grant = this.#grantOf(granted);
    outcomes.set(grant, [this.#outcome, ...this.#outer]);
    origins.set(grant, {
      namespace: this.#context.namespace || '/',
      confirm: async () => {
        if (!this.#left(granted)) return false;
        const [renewal] = await Promise.allSettled([
          this.#renew(lease, granted, { timeoutMs: this.#context.timeoutMs }),
        ]);
        return renewal.status === 'fulfilled';
      },
      warn: (message) => this.#context.warn(message),
    });
    this.#isWorking = true;
    void this.#keep(lease, granted, renewals.signal);
    // This reports a loss even while a renewal hangs.
    const watcher = setInterval(() => this.#left(granted), LOOK_INTERVAL_MS).unref();
    try {
      grant.signal.throwIfAborted();
      const result = await enclosing.run([...Request.enclosing(), this], work, grant);
      grant.remainingMs();
      return result;
    } catch (error) {
      // Node's own functions wrap the reason of a signal.
      const cause = this.#loss && isError(error) && error.name === 'AbortError' ? this.#loss : error;
      if (!(cause instanceof GrantLostError && this.#kind === 'locks')) throw cause;
      this.#outcome.reportedLoss = cause;
      if (!this.#outcome.isFenced) throw cause;
      throw new OutcomeUnknownError(`${cause.message} A fenced transaction of this work may have committed.`, {
        cause,
      });
    } finally {
      const wasHeld = this.#left(granted) > 0;
      this.#isWorking = false;
      this.#loss ??= new GrantLostError(`${grant.path} (token ${grant.fencingToken}) was released.`);
      this.#stop.abort(this.#loss);
      renewals.abort();
      clearInterval(watcher);
      const revoked = this.#context.revoke(lease);
      if (wasHeld) await revoked;
    }
  }

  #grantOf(granted: Granted): Grant {
    const left = () => this.#left(granted);
    const { signal } = this.#stop;
    return {
      path: granted.path.slice(this.#context.namespace.length),
      fencingToken: BigInt(granted.fencingToken),
      guard: { znode: granted.znode, fencingToken: granted.fencingToken },
      get recalled() {
        return granted.recalled;
      },
      get signal() {
        left(); // No timer runs while the event loop is blocked.
        return signal;
      },
      remainingMs: () => {
        const ms = left();
        if (this.#loss) throw this.#loss;
        return ms;
      },
    };
  }

  #left(granted: Granted): number {
    const ms = Math.floor(granted.safeUntil.leftMs());
    if (ms <= 0) this.#lose(granted, 'The safe time is over.');
    return this.#loss ? 0 : ms;
  }

  #lose({ path, fencingToken }: Granted, reason: string): void {
    if (this.#loss) return;
    this.#loss = new GrantLostError(`${path} (token ${fencingToken}) is lost. ${reason}`);
    this.#stop.abort(this.#loss);
    this.#context.warn(this.#loss.message);
  }

  async #keep(lease: Lease, granted: Granted, signal: AbortSignal): Promise<void> {
    while ((await new SafeTime().plus(this.#left(granted) / 5).passed(signal)) && this.#left(granted)) {
      try {
        Object.assign(granted, await this.#renew(lease, granted, { timeoutMs: this.#left(granted), signal }));
        if (granted.recalled && this.#kind === 'elections') {
          this.#stop.abort(new DOMException('The leader was deposed.', 'AbortError'));
        }
      } catch (error) {
        const isFinal = hasCode(error, 'grant-lost', 'lease-ended') || granted.safeUntil.leftMs() < 100;
        if (isFinal) this.#lose(granted, messageOf(error));
      }
    }
  }
}
