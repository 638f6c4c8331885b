/** The request queue of a node that serves one client at a time. */
import type { Operation } from "../../simulation/protocol.ts";

/**
 * Returns the first operation whose client is still waiting, or undefined if there is none.
 *
 * Drops timed-out operations from the front of the queue. Otherwise, an overloaded node would serve only
 * abandoned requests, and its queue would grow without bound.
 */
export function nextAwaited(
  operations: Operation[],
  ctx: { isAwaited(operation: Operation): boolean },
): Operation | undefined {
  let gone = 0;
  while (gone < operations.length && !ctx.isAwaited(operations[gone])) gone++;
  if (gone > 0) operations.splice(0, gone);
  return operations[0];
}
