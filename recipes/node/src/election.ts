import { inspect } from 'node:util';
import { childOf, pause, within } from './async.js';
import type { Context } from './context.js';
import { LockTimeoutError } from './errors.js';
import { Follower, type FollowOptions, type Job, type JobOptions, Repeating } from './job.js';
import { type Grant, Request, type Work } from './lock.js';
import { type HealthCheck, healthOf } from './registration.js';

const HEALTH_TIMEOUT_MS = 4000;

/** An unhealthy leader must see a waiter so many times in a row. If all fail, they leave the queue before that. */
const LOOKS = 4;

export interface ElectionOptions extends JobOptions {
  /** Runs each second. While it fails or takes over 4 s, this process leads only if no healthy one can. */
  health?: HealthCheck;
}

/** Takes part in an election. */
export interface Election extends Job {
  /** Whether this process has a term that is safe and should go on. */
  readonly isLeader: boolean;
}

/** Follows the leader of an election. */
export interface Leader extends Job {
  /** The name of the last known leader, if there was one. */
  readonly name: string | undefined;
}

/** @internal */
export class Candidate extends Repeating implements Election {
  #term?: Grant;
  #isHealthy = true;
  #checking?: Promise<boolean>;
  #monitor?: Promise<void>;
  /** Ends the present wait or term. */
  #round?: AbortController;

  constructor(
    context: Context,
    private readonly path: string,
    private readonly lead: Work<unknown>,
    private readonly options: ElectionOptions,
  ) {
    super(context, `The election ${path}`, options);
  }

  get isLeader(): boolean {
    return this.#term?.signal.aborted === false;
  }

  protected async attempt(): Promise<void> {
    if (this.options.health && !this.#monitor) {
      await this.#check();
      this.#monitor = this.#watchHealth();
    }
    if (!this.#isHealthy && (await this.#queue()).holders.length > 0) return this.works();
    // Without a wait, the first request shows at once whether this client may take part.
    // An unhealthy process never waits, because the leader takes each waiter as healthy.
    const timeoutMs = this.isStarted && this.#isHealthy ? undefined : 0;
    const round = childOf(this.signal);
    this.#round = timeoutMs === 0 ? undefined : round;
    try {
      await new Request(this.context, 'elections', this.path, { signal: round.signal, timeoutMs }).hold((term) => {
        this.#round = round;
        return this.#serve(term);
      });
    } catch (error) {
      if (round.signal.aborted) return;
      if (!(error instanceof LockTimeoutError)) throw error;
      this.works();
      if (this.#isHealthy) await this.attempt();
    } finally {
      round.abort();
    }
  }

  async #check(): Promise<void> {
    this.#checking ??= healthOf(this.options.health)
      .then(
        (health) => health === 'UP',
        () => false,
      )
      .finally(() => {
        this.#checking = undefined;
      });
    const isHealthy = (await within(HEALTH_TIMEOUT_MS, this.signal, this.#checking)) ?? false;
    if (this.#isHealthy && !isHealthy && !this.signal.aborted) {
      this.context.warn(`${this.title} prefers other processes, because the health check fails.`);
    }
    this.#isHealthy = isHealthy;
  }

  async #watchHealth(): Promise<void> {
    for (let looks = 0; !this.signal.aborted; ) {
      await pause(1000, this.signal);
      if (!this.signal.aborted) await this.#check();
      const queue = this.#isHealthy || !this.isLeader ? undefined : await this.#queue().catch(() => undefined);
      looks = queue?.waiters ? looks + 1 : 0;
      if (!this.#isHealthy && (!this.isLeader || looks >= LOOKS)) this.#round?.abort();
    }
  }

  #queue(): Promise<{ holders: unknown[]; waiters: number }> {
    return this.context.http.call('GET locks', { path: this.context.namespace + this.path }, this.limits);
  }

  async #serve(term: Grant): Promise<void> {
    this.#term = term;
    this.works();
    let warning: NodeJS.Timeout | undefined;
    const onEnd = () => {
      warning = this.warnLater("its leader to stop. If it hangs, use 'quorate break'");
    };
    term.signal.addEventListener('abort', onEnd);
    try {
      await this.lead(term);
    } catch (error) {
      if (this.isLeader) this.context.warn(`The leader of ${this.path} has failed, and steps down: ${inspect(error)}`);
    } finally {
      term.signal.removeEventListener('abort', onEnd);
      clearTimeout(warning);
    }
  }

  override async close(): Promise<void> {
    const ended = super.close();
    // A leader that closes its election must not wait for itself.
    if (!Request.enclosing().some((each) => each.place === this.context.namespace + this.path)) await ended;
  }
}

type State = { leader?: { owner: string } };

/** @internal */
export class Observer extends Follower<State, string | undefined> implements Leader {
  name: string | undefined;

  constructor(context: Context, path: string, options: FollowOptions<string | undefined>) {
    super(context, `The observer of ${path}`, 'GET elections', { path: context.namespace + path }, options);
  }

  protected take({ leader }: State): string | undefined {
    this.name = leader?.owner;
    return this.name;
  }
}
