/**
 * Peak EWMA: power of two choices by expected delay, which is the recent latency × (outstanding requests +
 * 1).
 *
 * Source: Twitter's Finagle (finagle-core, PeakEwma.scala, 2015). The moving average decays over `decay`
 * seconds, but jumps immediately to any higher latency. A server that has never been tried has a cost of 0,
 * so it is preferred.
 */
import type { PolicyKind } from "./policy.ts";

export const peakEwma: PolicyKind = {
  name: "peak-ewma",
  source: "Twitter, finagle-core, PeakEwma.scala, 2015",
  reads: "own",
  settings: ["decay"],
  create(view) {
    const { decay } = view.settings;
    const average = new Float64Array(view.servers);
    const seen = new Float64Array(view.servers);
    const take = (server: number, latency: number): void => {
      const now = view.now();
      const keep = Math.exp(-(now - seen[server]) / decay);
      seen[server] = now;
      average[server] = latency > average[server] ? latency : average[server] * keep + latency * (1 - keep);
    };
    const cost = (server: number): number => average[server] * (view.load[server] + 1);
    return {
      choose() {
        const { members, random } = view;
        const one = members[random.integer(members.length)];
        const other = members[random.integer(members.length)];
        return cost(other) < cost(one) ? other : one;
      },
      answered: take,
      gaveUp: take,
    };
  },
};
