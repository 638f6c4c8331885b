/** The safety rules of the replicated log. */
import type { LogRules } from "./state.ts";

export const logRules: LogRules = {
  // Do not truncate to the local high watermark, which may lag the leader's. Use leader epochs instead
  // (KIP-101).
  cutFirst: () => Number.POSITIVE_INFINITY,
  mayLead: (node, { inSync }) => inSync.includes(node),
  // A new leader does not yet know how much of its inherited log is committed. A follower must therefore have
  // the whole inherited log before joining the in-sync replica set.
  hasEnough: (offset, { high }, { since }) => offset >= Math.max(high, since),
  committable: ({ done }) => done,
};
