/// <reference lib="esnext.disposable" preserve="true" />
export { Quorate, type QuorateOptions } from './client.js';
export type { Config, ConfigOptions } from './config.js';
export type { Logger } from './context.js';
export type { Discovery, Instance, Pick } from './discovery.js';
export type { Election, ElectionOptions, Leader } from './election.js';
export {
  GrantLostError,
  InvalidValueError,
  LockTimeoutError,
  NoInstanceError,
  OutcomeUnknownError,
  QuorateError,
  RefusedError,
  UnavailableError,
} from './errors.js';
export { Fence, type FenceOptions, type Passage } from './fence.js';
export type { FollowOptions, Job, JobOptions } from './job.js';
export type { Grant, LockOptions, Work } from './lock.js';
export type { Health, HealthCheck, RegisterOptions } from './registration.js';
export type { SqlConnection } from './sql.js';
