/** The decisions that the log's safety rests on. */
import type { LogRules } from "./state.ts";

export const logRules: LogRules = {
  // Its high watermark may be behind the leader's: only the leader's epochs say what is committed (KIP-101).
  cutFirst: () => Number.POSITIVE_INFINITY,
  mayLead: (node, { inSync }) => inSync.includes(node),
  // A new leader does not know yet how much of what it found is committed: a follower needs all of it.
  hasEnough: (offset, { high }, { since }) => offset >= Math.max(high, since),
  committable: ({ done }) => done,
};
