/**
 * Sends each request to a uniformly random server.
 *
 * Randomly splitting a Poisson stream gives Poisson arrivals at every server, so with exponential service
 * each is an M/M/1 queue (Kleinrock, Queueing Systems vol. 1, 1975, §2.7 and §3.2).
 */
import type { PolicyKind } from "./policy.ts";

export const random: PolicyKind = {
  name: "random",
  source: "Kleinrock, Queueing Systems vol. 1, 1975, §3.2",
  reads: "nothing",
  settings: [],
  create: (view) => ({ choose: () => view.members[view.random.integer(view.members.length)] }),
};
