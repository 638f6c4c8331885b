/**
 * Join the shortest queue (JSQ). Every server reports its queue length to every dispatcher after each change.
 *
 * With exponential service, this is optimal among policies that see only queue lengths (Winston, J. Applied
 * Probability 14(1), 1977). It costs two extra messages per request per dispatcher, and the reports are one
 * network delay old.
 */
import { leastOf } from "./levels.ts";
import type { PolicyKind } from "./policy.ts";

export const shortestQueue: PolicyKind = {
  name: "shortest-queue",
  source: "Winston, Optimality of the shortest line discipline, J. Applied Probability 14(1), 1977",
  reads: "reported",
  settings: [],
  create: leastOf,
};
