import { inspect } from 'node:util';

/** The base of this library's errors. A bad argument causes a `TypeError` or a `RangeError` instead. */
export class QuorateError extends Error {
  override readonly name = this.constructor.name;
}

/** No server has answered in time. */
export class UnavailableError extends QuorateError {}

/** A server has refused a request. */
export class RefusedError extends QuorateError {
  constructor(
    /** An error code of the HTTP API, such as `forbidden`. */
    readonly code: string,
    readonly detail: string,
  ) {
    super(`${code}: ${detail}`);
  }
}

/** Another owner still held the lock after the timeout. */
export class LockTimeoutError extends QuorateError {}

/** A lock, a leadership or the hold on an item has ended before its work. Another process may have it now. */
export class GrantLostError extends QuorateError {}

/**
 * A write may have taken effect, so check before a retry. Either a lock was lost after a `Fence` had accepted it, or a
 * put without an id has got no answer.
 */
export class OutcomeUnknownError extends QuorateError {}

/** A put would exceed the capacity of a queue. Nothing was put. */
export class QueueFullError extends QuorateError {}

/** An earlier delivery of an item has committed its transaction. Let this end the handler, which acknowledges it. */
export class AlreadyCommittedError extends QuorateError {}

/** A configuration value is missing, cannot be decrypted, or was rejected by the application. */
export class InvalidValueError extends QuorateError {}

/** The library itself rejects a value, so the message contains no secret. */
export class UnreadableError extends Error {}

/** A service has no instance that takes calls. */
export class NoInstanceError extends QuorateError {}

export function hasCode(error: unknown, ...codes: string[]): error is RefusedError {
  return error instanceof RefusedError && codes.includes(error.code);
}

/** Under Jest, the errors of Node itself are no instances of the test's `Error`. */
export function isError(error: unknown): error is Error {
  return typeof error === 'object' && error !== null && 'name' in error && 'message' in error;
}

export function messageOf(error: unknown): string {
  if (!isError(error)) return inspect(error);
  const [cause] = 'errors' in error && Array.isArray(error.errors) ? error.errors : [];
  return String(error.message || (cause ? messageOf(cause) : error.name));
}
