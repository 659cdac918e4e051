/// <reference lib="esnext.disposable" preserve="true" />
export { Quorate, type QuorateOptions } from './client.js';
export { type Codec, codecs } from './codec.js';
export type { Config, ConfigOptions } from './config.js';
export type { ConsumerOptions, Handler } from './consumer.js';
export type { Logger } from './context.js';
export type { Discovery, Instance, Pick } from './discovery.js';
export type { Election, ElectionOptions, Leader } from './election.js';
export {
  AlreadyCommittedError,
  GrantLostError,
  InvalidValueError,
  LockTimeoutError,
  NoInstanceError,
  OutcomeUnknownError,
  QueueFullError,
  QuorateError,
  RefusedError,
  UnavailableError,
} from './errors.js';
export { Fence, type FenceOptions, type Passage } from './fence.js';
export type { Item } from './item.js';
export type { FollowOptions, Job, JobOptions } from './job.js';
export type { Grant, LockOptions, Work } from './lock.js';
export type { PutOptions, QueueOptions, WorkQueue } from './queue.js';
export type { Health, HealthCheck, RegisterOptions } from './registration.js';
export type { SqlConnection } from './sql.js';
