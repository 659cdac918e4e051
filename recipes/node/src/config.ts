import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { Latest } from './async.js';
import type { Context } from './context.js';
import { InvalidValueError, isError, UnavailableError, UnreadableError } from './errors.js';
import type { Answer, Limits } from './http.js';
import { type Job, type JobOptions, Repeating } from './job.js';
import { type HealthCheck, healthOf } from './registration.js';
import type { Secrets } from './secrets.js';
import { SafeTime } from './safe-time.js';

/** Keeps the last valid configuration, and takes part in rollouts. */
export interface Config<T> extends Job {
  /** The present value. It comes from memory, so read it for each use. */
  readonly value: T;
  /** Why the newest values were rejected, unless they are in use. */
  readonly problem: string | undefined;
}

export interface ConfigOptions<T> extends JobOptions {
  /** Applies while no value is stored, and until the first valid one. */
  default?: T;
  /** Gets the first value and each later one. An exception rejects the value. */
  onChange?: (value: T) => unknown;
  /** Runs during a stage. If it gets worse, the release is rolled back. */
  health?: HealthCheck;
  /** Returns how many requests the process has served, and how many of them have failed. */
  requests?: () => { served: number; failed: number };
}

/** The servers count modulo 2^31. */
const INT_MAX = 0x7fff_ffff;

type Values = Record<string, { value?: string }>;
type Task = { id: number; kind: 'check' | 'apply' | 'health'; values: Values; stored?: Values };
type Reader = Answer<{ reader: string; newest?: Values; isStart?: boolean }>;
type Parsed<T> = { source?: Values; value: T };

/** Whether a candidate may be used now. The listener may still be busy with it after its rollback. */
const allows = (reader: Reader, candidate?: Values) =>
  reader.safeUntil.leftMs() > 0 && isDeepStrictEqual(candidate, reader.newest);

/** Returns a reason for other clients. The message of a parser can quote a password. */
const kindOf = (error: unknown) =>
  error instanceof UnreadableError
    ? error.message
    : `${isError(error) ? error.name : 'An exception'}; see the log of the process`;

/** @internal */
export class ConfigReader<T> extends Repeating implements Config<T> {
  problem: string | undefined;
  /** Runs beside the polls, so that slow callbacks do not cost the contact. */
  readonly #updates = new Latest();
  #lastValid?: Parsed<T>;
  #inUse?: Parsed<T>;
  /** Is set while a candidate is in use. */
  #trial?: Reader;
  #fault?: string;
  #wasRead = false;
  /** The changes with which the process has started, until they are stored. A deletion has no content. */
  #unstored: [path: string, content: unknown][] = [];
  #ensemble = '';
  /** The values of an earlier ensemble, which the present one lacks. */
  #kept: Values = {};

  constructor(
    context: Context,
    private readonly secrets: Secrets,
    private readonly identity: object,
    private readonly paths: readonly string[],
    private readonly parse: (texts: Record<string, string>) => T | PromiseLike<T>,
    private readonly options: ConfigOptions<T>,
  ) {
    super(context, `The configuration ${paths.join(', ')}`, options);
    if (options.default !== undefined) this.#lastValid = { value: options.default };
  }

  get value(): T {
    const hasEnded = this.#trial && !allows(this.#trial, this.#inUse?.source);
    this.#wasRead ||= !hasEnded;
    return (((hasEnded && this.#lastValid) || this.#inUse) as Parsed<T>).value;
  }

  protected async attempt(): Promise<void> {
    const { http, name, namespace, ttlMs } = this.context;
    const paths = this.paths.map((path) => namespace + path);
    const checksHealth = Boolean(this.options.health);
    const starting = !this.#inUse;
    const own = { ...this.identity, name, host: hostname(), starting, validates: true, checksHealth };
    type Opened = ({ reader: string } | { values: Values; warning: string }) & { ensemble: string };
    const opened = await http.call<Opened>(
      'POST config/readers/open',
      { ...own, paths, ttlMillis: ttlMs },
      this.limits,
    );
    if (opened.ensemble !== this.#ensemble) this.#kept = { ...this.#lastValid?.source };
    this.#ensemble = opened.ensemble;
    if ('reader' in opened) return this.#serve({ ...opened, isStart: starting });
    this.warn(new Error(opened.warning));
    if (starting) this.context.unready.delete(this); // Stored values need no rollout.
    const { values } = this.#withKept({ id: 0, kind: 'apply', values: opened.values });
    void this.#updates.run(() => this.#apply(values));
  }

  /** Adds the values that are missing only because the ensemble is another one, for example an empty one. */
  #withKept(task: Task): Task {
    if (task.kind === 'apply') {
      for (const path of Object.keys(task.stored ?? task.values)) delete this.#kept[path];
      const kept = Object.keys(this.#kept).join(', ');
      if (kept) this.context.warn(`${this.title} keeps ${kept}, which another ensemble lacks.`);
    }
    const stored = task.stored && { ...this.#kept, ...task.stored };
    return { ...task, values: { ...this.#kept, ...task.values }, ...(stored && { stored }) };
  }

  async #serve(reader: Reader): Promise<void> {
    let stored: Values | undefined;
    try {
      for (let afterTask = 0; ; ) {
        const task = await this.#poll(reader, afterTask);
        if (this.isStarted) this.works();
        if (!task) continue;
        afterTask = task.id;
        if (task.kind === 'apply') {
          stored = task.stored;
          reader.newest = task.values;
          this.#noteUnstored(task.values, task.stored ?? task.values);
          void this.#updates.run(async () => {
            // A start with a candidate needs a value to return to.
            if (task.stored && !this.#inUse)
              this.#lastValid = await this.#read(task.stored).catch(() => this.#lastValid);
            await this.#apply(task.values, task.stored && reader);
            this.#answer(reader, task, this.#fault);
          });
        } else {
          void this.#judge(task).then((problem) => this.#answer(reader, task, problem));
        }
      }
    } catch (error) {
      if (!(error instanceof UnavailableError)) throw error;
      this.warn(error); // Only this server has failed, so even the start goes on.
    } finally {
      reader.safeUntil = new SafeTime(0, 0);
      const values = stored;
      if (values) void this.#updates.run(() => this.#apply(values));
      void this.context.track(this.#send(reader, 'close', {}, { timeoutMs: 1000 }));
    }
  }

  #noteUnstored(values: Values, stored: Values): void {
    if (!this.#inUse) this.#unstored = Object.keys({ ...values, ...stored }).map((path) => [path, values[path]]);
    this.#unstored = this.#unstored.filter(([path, content]) => !isDeepStrictEqual(stored[path], content));
  }

  #send<A>({ reader, server }: Reader, action: string, fields: object, limits: Limits): Promise<Answer<A>> {
    return this.context.http.call(`POST config/readers/${action}`, { reader, ...fields }, { ...limits, only: server });
  }

  async #poll(reader: Reader, afterTask: number): Promise<Task | undefined> {
    const waitMs = Math.max(0, Math.floor(reader.safeUntil.leftMs() / 3));
    const limits = { waitMs, timeoutMs: 2 * waitMs, signal: this.signal };
    type Polled = { task?: Task; ready: boolean };
    const polled = await this.#send<Polled>(reader, 'poll', { afterTask, waitMillis: waitMs }, limits);
    if (reader.safeUntil.leftMs() <= 0) throw new UnavailableError('The reader has lost contact with its server.');
    reader.safeUntil = polled.safeUntil;
    if (reader.isStart) this.context.unready[polled.ready ? 'delete' : 'add'](this);
    return polled.task && this.#withKept(polled.task);
  }

  /** Ignores a failure, because the next poll fails too. */
  #answer(reader: Reader, task: Task, problem: string | undefined): void {
    const used = this.#wasRead || Boolean(this.options.onChange);
    const needsRestart = this.#unstored.length > 0 || this.context.unready.has(this);
    const fields = { task: task.id, problem, used, needsRestart, ...this.#countRequests() };
    void this.context.track(this.#send(reader, 'answer', fields, this.limits));
  }

  #countRequests(): object {
    try {
      const counts = this.options.requests?.();
      return counts ? { served: counts.served & INT_MAX, failed: counts.failed & INT_MAX } : {};
    } catch (error) {
      this.context.warn(`${this.title} cannot count the requests: ${this.secrets.describe(error)}`);
      return {};
    }
  }

  async #judge(task: Task): Promise<string | undefined> {
    try {
      if (task.kind === 'check') return void (await this.#read(task.values));
      const health = await healthOf(this.options.health);
      return health === 'UP' ? undefined : `the process is ${health}`;
    } catch (error) {
      const what = task.kind === 'check' ? 'refuses a proposed value' : 'is unhealthy';
      this.context.warn(`${this.title} ${what}: ${this.secrets.describe(error)}`);
      return kindOf(error);
    }
  }

  async #read(source: Values): Promise<Parsed<T>> {
    const known = [this.#inUse, this.#lastValid].find((each) => isDeepStrictEqual(each?.source, source));
    if (known) return known;
    const texts: Record<string, string> = {};
    for (const [path, { value }] of Object.entries(source)) {
      if (value === undefined) throw new UnreadableError(`Expected UTF-8 in ${path}, found other data.`);
      texts[path.slice(this.context.namespace.length)] = await this.secrets.reveal(path, value);
    }
    return { source, value: await this.parse(texts) };
  }

  async #apply(values: Values, trial?: Reader): Promise<void> {
    const warning = this.warnLater('parse or onChange');
    try {
      const parsed = await this.#read(values);
      if (trial && !allows(trial, values)) return;
      await this.#switch(parsed, trial);
      this.problem = undefined;
      this.#fault = undefined;
      if (!trial) this.#lastValid = parsed;
    } catch (error) {
      const problem = this.secrets.describe(error);
      if (!this.#lastValid) return this.fail(new InvalidValueError(`${this.title} is invalid: ${problem}`));
      if (problem !== this.problem) this.context.warn(`${this.title} has rejected a value: ${problem}`);
      this.problem = problem;
      this.#fault = kindOf(error);
      await this.#switch(this.#lastValid).catch((failure) => {
        this.context.warn(`${this.title} could not restore its last valid value: ${this.secrets.describe(failure)}`);
      });
    } finally {
      clearTimeout(warning);
    }
    this.started();
  }

  async #switch(parsed: Parsed<T>, trial?: Reader): Promise<void> {
    const isNew = parsed !== this.#inUse;
    this.#wasRead &&= !isNew;
    this.#inUse = parsed;
    this.#trial = trial;
    if (isNew) await this.options.onChange?.(parsed.value);
  }
}
