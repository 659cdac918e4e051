import { inspect } from 'node:util';
import type { Context } from './context.js';
import { LockTimeoutError } from './errors.js';
import { Follower, type FollowOptions, type Job, type JobOptions, Repeating } from './job.js';
import { type Grant, Request, type Work } from './lock.js';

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

  constructor(
    context: Context,
    private readonly path: string,
    private readonly lead: Work<unknown>,
    options: JobOptions,
  ) {
    super(context, `The election ${path}`, options);
  }

  get isLeader(): boolean {
    return this.#term?.signal.aborted === false;
  }

  protected async attempt(): Promise<void> {
    // Without a wait, the first request shows at once whether this client may take part.
    const options = { signal: this.signal, timeoutMs: this.isStarted ? undefined : 0 };
    try {
      await new Request(this.context, 'elections', this.path, options).hold((term) => this.#serve(term));
    } catch (error) {
      if (!(error instanceof LockTimeoutError)) throw error;
      this.works();
      await this.attempt();
    }
  }

  async #serve(term: Grant): Promise<void> {
    this.#term = term;
    this.works();
    let warning: NodeJS.Timeout | undefined;
    const onEnd = () => {
      warning = this.warnLater('its leader to stop');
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
