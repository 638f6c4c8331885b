/**
 * Picks the least loaded server according to load reports that servers send every `reportInterval`.
 *
 * Source: Mitzenmacher, "How useful is old information?", IEEE TPDS 11(1), 2000, §3. With stale reports, all
 * requests herd onto the same server until the next report, and random routing does better. `countOwn`
 * mitigates this by adding the requests that this dispatcher has sent since the report.
 */
import { leastOf } from "./levels.ts";
import type { PolicyKind } from "./policy.ts";

export const leastLoaded: PolicyKind = {
  name: "least-loaded",
  source: "Mitzenmacher, How useful is old information?, IEEE TPDS 11(1), 2000, §3",
  reads: "reported",
  settings: [],
  create: leastOf,
};
