/**
 * Round robin: sends requests to the servers in turn.
 *
 * Each server gets every nth request. With Poisson arrivals, a server's interarrival times are Erlang-n,
 * which vary less than exponential times. Each server is therefore an E_n/M/1 queue (Kleinrock 1975, §6.4).
 * Each dispatcher starts at a random server, so that dispatchers do not all send their first request to the
 * same server.
 */
import type { PolicyKind } from "./policy.ts";

export const roundRobin: PolicyKind = {
  name: "round-robin",
  source: "Kleinrock, Queueing Systems vol. 1, 1975, §6.4",
  reads: "nothing",
  settings: [],
  create(view) {
    let next = view.random.integer(view.servers);
    return {
      choose() {
        next = (next + 1) % view.members.length;
        return view.members[next];
      },
    };
  },
};
