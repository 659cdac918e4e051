import { now, pause } from './async.js';

/** The time between two looks at a safe time. Timers stand still while the machine sleeps. */
export const LOOK_INTERVAL_MS = 250;

/**
 * A deadline on two clocks, which passes as soon as one of them has reached it.
 *
 * Only the wall clock counts the time in which a laptop or a virtual machine sleeps. A correction of that clock can
 * shorten a safe time, but never extend it. The next renewal starts anew on both clocks.
 */
export class SafeTime {
  constructor(
    private readonly monotonic = now(),
    private readonly wall = Date.now(),
  ) {}

  plus(ms: number): SafeTime {
    return new SafeTime(this.monotonic + ms, this.wall + ms);
  }

  /** Can be negative. */
  leftMs(): number {
    return Math.min(this.monotonic - now(), this.wall - Date.now());
  }

  /** Waits until the deadline has passed. Resolves to false if the signal aborts first. */
  async passed(signal: AbortSignal): Promise<boolean> {
    while (await pause(Math.min(this.leftMs(), LOOK_INTERVAL_MS), signal)) {
      if (this.leftMs() <= 0) return true;
    }
    return false;
  }
}
