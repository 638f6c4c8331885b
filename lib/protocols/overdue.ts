/**
 * Accounts for waits that are unfinished at the end of a run. Otherwise, a node that waits forever would
 * appear never to have waited.
 */
import type { CountedAt } from "../simulation/custom-metrics.ts";

/** A number of waits and their total duration so far. */
export interface Waits {
  readonly waits: number;
  readonly seconds: number;
}

const NO_WAITS: Waits = { waits: 0, seconds: 0 };

/** Totals the waits that started at the local times `since`. Returns zeros if `at` is undefined. */
export function waitsSince(since: readonly number[], at: CountedAt<unknown> | undefined): Waits {
  if (at === undefined || since.length === 0) return NO_WAITS;
  return { waits: since.length, seconds: since.reduce((sum, began) => sum + at.now - began, 0) };
}

/**
 * Returns the number and total duration of the unfinished waits that have outlasted the protocol's timeout
 * (`rpcTimeout`). Such waits may never end. Shorter waits are left out, because they would probably have
 * finished soon, and counting their partial duration would bias the mean.
 */
export function overdue(
  since: readonly number[],
  at: CountedAt<{ readonly rpcTimeout: number }> | undefined,
): Waits {
  if (at === undefined) return NO_WAITS;
  const latest = at.now - at.settings.rpcTimeout;
  return waitsSince(
    since.filter((began) => began < latest),
    at,
  );
}
