import { hostname } from 'node:os';
import * as check from './check.js';
import { type Config, type ConfigOptions, ConfigReader } from './config.js';
import { isInHandlerOf } from './consumer.js';
import { Context, type Logger } from './context.js';
import { type Discovery, type Instance, Roster } from './discovery.js';
import { Candidate, type Election, type ElectionOptions, type Leader, Observer } from './election.js';
import { LockTimeoutError, UnreadableError } from './errors.js';
import { Http } from './http.js';
import type { FollowOptions, Job } from './job.js';
import { type LockOptions, Request, type Work } from './lock.js';
import { Queue, type QueueOptions, type WorkQueue } from './queue.js';
import { type RegisterOptions, Registration } from './registration.js';
import { Secrets } from './secrets.js';
import { Credentials, parseServers } from './settings.js';

export interface QuorateOptions {
  /** Such as `n1,n2:2181,n3/namespace`. The default is QUORATE_CONNECT, and then 127.0.0.1:2181. */
  servers?: string;
  /** A directory with ca.crt, tls.crt and tls.key, or a file with the authorities. The default is QUORATE_TLS. */
  tls?: string;
  /** A file with a token. Without another login, the default is QUORATE_TOKEN_FILE. */
  tokenFile?: string;
  /** `password:USER:PASSWORD` or `token:TOKEN`. Without another login, the default is QUORATE_AUTH. */
  auth?: string;
  /** The name of this process for operators. The default has the host and the process id. */
  name?: string;
  /** The name under which rollouts list this process. */
  application?: string;
  /** Let a stage choose this process. */
  labels?: Record<string, string>;
  /** Files with private keys from `quorate config keygen`. */
  secretKeys?: readonly string[];
  /** How long locks and instances outlive a dead process or a blocked event loop. The default is 10 s. */
  ttlMs?: number;
  /** How long a request tries to reach a server before it fails with `UnavailableError`. The default is 30 s. */
  requestTimeoutMs?: number;
  /** The default is `console`. */
  logger?: Logger;
}

type WithWork<Options, T> = [work: Work<T>] | [options: Options, work: Work<T>];

const JOB = { signal: check.signal };
const FOLLOW = { ...JOB, onChange: check.callback };
const TREE = { ...FOLLOW, health: check.callback, requests: check.callback };

/** A client for a whole process. It connects when it is first used. */
export class Quorate implements AsyncDisposable {
  readonly #context: Context;
  readonly #secrets: Secrets;
  readonly #identity: object;

  constructor(options?: QuorateOptions);
  constructor(servers: string | undefined, options?: Omit<QuorateOptions, 'servers'>);
  constructor(first?: string | QuorateOptions, second: QuorateOptions = {}) {
    check.object('the options', second);
    if (typeof first === 'object' && Object.keys(second).length) {
      throw new TypeError('Expected one object with options, found two.');
    }
    const options = typeof first === 'object' ? first : { servers: first, ...second };
    check.options(options, {
      servers: check.text,
      tls: check.string,
      tokenFile: check.text,
      auth: check.text,
      name: check.matching(/^.{1,255}$/, '1 to 255 characters'),
      application: check.string,
      labels: check.strings,
      secretKeys: check.array,
      ttlMs: check.between(1000, 600_000),
      requestTimeoutMs: check.between(100, check.WEEK_MS),
      logger: () => check.callback('logger.warn', options.logger?.warn),
    });
    const { name = `${hostname()}-${process.pid}`, ttlMs = 10_000, requestTimeoutMs = 30_000 } = options;
    const { addresses, namespace } = parseServers(options.servers ?? (process.env.QUORATE_CONNECT || '127.0.0.1'));
    const warn = (message: string) => (options.logger ?? console).warn(`quorate: ${message}`);
    const http = new Http(addresses, new Credentials(options), warn);
    this.#context = new Context(http, namespace, name, Math.ceil(ttlMs), requestTimeoutMs, warn);
    this.#secrets = new Secrets(options.secretKeys ?? []);
    this.#identity = { application: options.application, labels: options.labels };
  }

  /**
   * Runs work with an exclusive lock, and returns its result. The lock is not reentrant: a nested call fails.
   *
   * @throws LockTimeoutError if the lock is still taken after the timeout
   * @throws GrantLostError if the lock was lost before the work ended
   * @throws OutcomeUnknownError instead of that, if a `Fence` had accepted the grant
   */
  async lock<T>(path: string, ...rest: WithWork<LockOptions, T>): Promise<T> {
    const [options, work] = split(path, rest);
    check.options(options, { ...JOB, key: check.text, timeoutMs: check.between(0, check.WEEK_MS) });
    if ('key' in options) check.text('key', options.key); // A missing field must not select another lock.
    const result = new Request(this.#context, 'locks', path, options).hold(work);
    void this.#context.track(result);
    return result;
  }

  /** Is like `lock`, but does not wait. If the lock is taken, the work does not run. */
  async tryLock<T>(
    path: string,
    ...rest: WithWork<Omit<LockOptions, 'timeoutMs'>, T>
  ): Promise<{ acquired: true; value: T } | { acquired: false }> {
    const [options, work] = split(path, rest);
    check.options(options, { ...JOB, key: check.text });
    let hasRun = false;
    try {
      return await this.lock(path, { ...options, timeoutMs: 0 }, async (grant) => {
        hasRun = true;
        return { acquired: true, value: await work(grant) };
      });
    } catch (error) {
      if (hasRun || !(error instanceof LockTimeoutError)) throw error;
      return { acquired: false };
    }
  }

  /**
   * Runs work whenever this process is elected. The work must end when `Grant.signal` aborts. After its end, the
   * process queues again.
   */
  async election(path: string, ...rest: WithWork<ElectionOptions, unknown>): Promise<Election> {
    const [options, work] = split(path, rest);
    check.options(options, { ...JOB, health: check.callback });
    return new Candidate(this.#context, path, work, options).start();
  }

  /** Follows the name of the leader of an election. */
  async leader(path: string, options: FollowOptions<string | undefined> = {}): Promise<Leader> {
    check.path('path', path);
    check.options(options, FOLLOW);
    return new Observer(this.#context, path, options).start();
  }

  /**
   * Follows one value.
   *
   * @param parse gets the decrypted text, and throws to reject it. It also checks proposed values, so it must have no
   *   side effects
   * @throws InvalidValueError without a valid value or a default
   */
  async config<T>(
    path: string,
    parse: (text: string) => T | PromiseLike<T>,
    options: ConfigOptions<T> = {},
  ): Promise<Config<T>> {
    check.path('path', path);
    check.callback('parse', parse);
    check.options(options, { ...TREE, default: check.anything });
    const parseOne = async (texts: Record<string, string>) => {
      const value = path in texts ? await parse(texts[path]) : options.default;
      // Number and parseInt do not throw.
      if (Number.isNaN(value)) throw new UnreadableError(`${path} is not a number.`);
      if (value === undefined) throw new UnreadableError(`${path} has no value.`);
      return value;
    };
    return new ConfigReader<T>(this.#context, this.#secrets, this.#identity, [path], parseOne, options).start();
  }

  /** For a readiness probe. It is false after a start with the values of a rollout, unless `health` has passed. */
  get isReady(): boolean {
    return this.#context.unready.size === 0;
  }

  /** Is like `config` for up to 16 values or folders. `parse` gets the texts of a whole release by their paths. */
  async configTree<T>(
    paths: string | readonly string[],
    parse: (texts: Record<string, string>) => T | PromiseLike<T>,
    options: Omit<ConfigOptions<T>, 'default'> = {},
  ): Promise<Config<T>> {
    const roots = [paths].flat();
    for (const each of roots) check.path('path', each);
    check.between(1, 16)('the number of paths', roots.length);
    check.callback('parse', parse);
    check.options(options, TREE);
    return new ConfigReader(this.#context, this.#secrets, this.#identity, roots, parse, options).start();
  }

  /**
   * Registers an instance. Call it when your server listens, and close the result before your server. Workers that
   * register the same address are one instance. It gets calls while any of them is healthy.
   */
  async register(service: string, options: RegisterOptions): Promise<Job> {
    check.options(options, {
      ...JOB,
      host: check.anything,
      port: check.anything,
      health: check.callback,
      scheme: check.text,
      zone: check.string,
      weight: check.between(0, 1_000_000),
      attributes: check.strings,
      drainTimeoutMs: check.between(0, 50_000),
    });
    check.matching(/^(?!0\.0\.0\.0$|::$)[\w.:-]+$/, 'a name or an address that callers can reach')(
      'host',
      options.host,
    );
    check.between(1, 65_535)('port', options.port);
    return new Registration(this.#context, this.#service(service), options).start();
  }

  /** Follows the instances of a service. Keep the result, and call its `pick` for each request. */
  async discover(service: string, options: FollowOptions<readonly Instance[]> = {}): Promise<Discovery> {
    check.options(options, FOLLOW);
    return new Roster(this.#context, this.#service(service), options).start();
  }

  /** Returns a work queue, which the first put or consumer creates. */
  queue<T = unknown>(path: string, options: QueueOptions<T> = {}): WorkQueue<T> {
    return new Queue(this.#context, path, options);
  }

  #service(service: string) {
    check.segment('service', service);
    return { service, root: `${this.#context.namespace}/services` };
  }

  /** Closes all jobs, and aborts all grants. It waits for their work, unless that work is the caller. */
  async close(): Promise<void> {
    const closed = this.#context.close();
    const isInWork = Request.enclosing().some((each) => each.belongsTo(this.#context));
    if (!isInWork && !isInHandlerOf(this.#context)) await closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function split<Options, T>(path: string, rest: WithWork<Options, T>): [Partial<Options>, Work<T>] {
  const [options, work] = rest.length === 1 ? [{}, rest[0]] : rest;
  check.path('path', path);
  check.callback('the last argument', work);
  return [options, work];
}
