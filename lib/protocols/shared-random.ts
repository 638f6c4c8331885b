/** Random streams that all nodes share, for example to agree on which participants transaction 7 has. */
import { UsageError } from "../core/errors.ts";
import type { RandomStream } from "../core/random/random.ts";

/** The part of `Context` that provides shared random streams. */
interface SharedRandomSource {
  lots?(thing: number): RandomStream;
}

/**
 * Returns the random stream that all nodes share for item `id`, such as a transaction. Every call restarts
 * the stream, so all callers draw the same numbers (see `Context.lots`).
 *
 * @throws UsageError if a custom context does not implement `lots`
 */
export function lotsOf(context: SharedRandomSource, id: number): RandomStream {
  const lots = context.lots?.(id);
  if (lots === undefined)
    throw new UsageError(
      "context: lots must be a function, got none; this protocol needs shared random streams derived from the run's seed",
    );
  return lots;
}
