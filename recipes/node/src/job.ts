import { childOf, Latest, now, pause } from './async.js';
import type { Context } from './context.js';
import { hasCode, messageOf } from './errors.js';

const POLL_MS = 5000;

/** Runs in the background, and keeps the process alive until it is closed. */
export interface Job extends AsyncDisposable {
  /** Ends the job, and waits for that. */
  close(): Promise<void>;
}

export interface JobOptions {
  /** Ends the job, or its start. */
  signal?: AbortSignal;
}

export interface FollowOptions<T> extends JobOptions {
  /** Gets the first state and each later one. A slow listener skips to the newest. */
  onChange?: (state: T) => unknown;
}

/** @internal Repeats an attempt. Only the start of a job can fail. Afterwards it outlasts every error. */
export abstract class Repeating implements Job {
  protected isStarted = false;
  protected readonly signal: AbortSignal;
  readonly #stop: AbortController;
  #onStart = () => {};
  #ended = Promise.resolve();
  #lastWarning = '';

  constructor(
    protected readonly context: Context,
    protected readonly title: string,
    { signal }: JobOptions,
  ) {
    this.#stop = childOf(context.closing, signal);
    this.signal = this.#stop.signal;
  }

  protected abstract attempt(): Promise<void>;

  start(): Promise<this> {
    return new Promise((resolve, reject) => {
      this.#onStart = () => resolve(this);
      this.#ended = this.context.track(this.#repeat().then(() => reject(this.signal.reason)));
    });
  }

  async #repeat(): Promise<void> {
    while (!this.signal.aborted) {
      const next = now() + 500 * (1 + Math.random());
      try {
        await this.attempt();
      } catch (error) {
        if (!this.isStarted && !hasCode(error, 'lease-ended')) this.fail(error);
        this.warn(error);
      }
      await pause(next - now(), this.signal);
    }
  }

  protected get limits() {
    return { timeoutMs: this.context.timeoutMs, signal: this.signal };
  }

  protected fail(error: unknown): void {
    this.#stop.abort(error);
  }

  protected started(): void {
    this.isStarted = true;
    this.#onStart();
  }

  protected works(): void {
    this.#lastWarning = '';
    this.started();
  }

  protected warn(error: unknown): void {
    const problem = messageOf(error);
    if (problem !== this.#lastWarning && !this.signal.aborted) {
      this.context.warn(`${this.title} keeps trying: ${problem}`);
    }
    this.#lastWarning = problem;
  }

  /** Returns a timer that names slow code of the application. */
  protected warnLater(what: string): NodeJS.Timeout {
    const { ttlMs, warn } = this.context;
    return setTimeout(warn, ttlMs, `${this.title} has been waiting ${ttlMs} ms for ${what}.`).unref();
  }

  close(): Promise<void> {
    this.#stop.abort();
    return this.#ended;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** @internal Follows a state with long polls, and keeps the last one during an outage. */
export abstract class Follower<State, Shown> extends Repeating {
  readonly #listener = new Latest();
  #revision = '';

  constructor(
    context: Context,
    title: string,
    private readonly route: string,
    private readonly query: object,
    private readonly options: FollowOptions<Shown>,
  ) {
    super(context, title, options);
  }

  protected abstract take(state: State): Shown;

  protected async attempt(): Promise<void> {
    for (let waitMs = 0; ; waitMs = POLL_MS) {
      const query = waitMs ? { ...this.query, after: this.#revision, waitMillis: waitMs } : this.query;
      const limits = { ...this.limits, waitMs };
      const state = await this.context.http.call<State & { revision: string }>(this.route, query, limits);
      if (state.revision !== this.#revision) {
        const shown = this.take(state);
        this.#revision = state.revision;
        void this.#listener.run(() => this.#notify(shown));
      }
      this.works();
    }
  }

  async #notify(shown: Shown): Promise<void> {
    try {
      if (!this.signal.aborted) await this.options.onChange?.(shown);
    } catch (error) {
      this.context.warn(`${this.title} has a listener that failed: ${messageOf(error)}`);
    }
  }
}
