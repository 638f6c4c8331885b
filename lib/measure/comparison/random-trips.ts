/**
 * Adds the spread of the way between clients and nodes to a default model's quantiles of the client latency, which
 * assume a constant trip.
 *
 * A quantile of a sum of independent times exceeds the mean by about the sum of the terms' own excesses, each weighted by
 * its correlation with the sum. The excess at the p99 stands for a term's spread. This is exact for normal times and for
 * one random term, and 7% too high for the p99 of two equal exponential times.
 */

import { type Distribution, distributionFrom } from "../../core/distributions.ts";
import { sum } from "../../core/math/sum.ts";
import { clientGroupAt, leaderOf } from "../../models/flow/flow-inputs.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { entryOf } from "../../simulation/timed/clients/places.ts";
import { quantileOfLabel } from "../metrics/metrics.ts";
import type { Case } from "./bound-inputs.ts";
import type { CompareSpec } from "./comparison.ts";
import type { Metrics } from "./operational-laws.ts";

/** Returns the random delays outside the commit, for the clients that are farthest from the node that they contact. */
function randomDelays({ system, workload }: Case): Distribution[] {
  const { sites, placement, oneWay } = system.network;
  const { requestDelay, readDelay = requestDelay } = system.cpu;
  const isAtLeader = entryOf(system, protocolNamed(system.protocol).entry) === "leader";
  const trips = workload.clients.flatMap(({ at }) => {
    const { replica, roundTrip } = clientGroupAt(
      "study",
      system,
      isAtLeader ? leaderOf(system) : "any",
      at,
      1,
    );
    const host = clientGroupAt("study", system, "any", at, 1).replica;
    const site = sites.includes(at) ? sites.indexOf(at) : placement[host];
    const node = placement[replica];
    return roundTrip === null ? [] : { roundTrip, links: [oneWay[site][node], oneWay[node][site]] };
  });
  const [farthest] = trips.sort((a, b) => b.roundTrip - a.roundTrip);
  return [workload.reads < 1 ? requestDelay : readDelay, ...(farthest?.links ?? [])]
    .flatMap((delay) => (delay === undefined ? [] : distributionFrom(delay)))
    .filter(({ variance }) => variance > 0);
}

/** @param commitP99 returns the model's p99 of the commit latency */
export function withRandomTrips(
  outputs: Metrics,
  map: CompareSpec["map"],
  one: Case,
  commitP99: () => number | undefined,
): Metrics {
  const quantiles = map.flatMap(({ reference: { measure, statistic }, output }) => {
    const level = quantileOfLabel(statistic);
    return measure === "clientLatency" && level !== undefined && output in outputs ? { level, output } : [];
  });
  const delays = quantiles.length === 0 ? [] : randomDelays(one);
  if (delays.length === 0) return outputs;
  const { reads } = one.workload;
  // The tail then belongs to one kind of operation, whose own mean the model does not give.
  if (one.system.cpu.readDelay !== undefined && reads > 0 && reads < 1)
    return Object.fromEntries(
      Object.entries(outputs).filter(([name]) => !quantiles.some(({ output }) => output === name)),
    );
  const own = Math.max(0, (commitP99() ?? 0) - outputs.commitLatency);
  const spreads = delays.map((delay) => Math.max(0, delay.quantile(0.99) - delay.mean));
  const total = Math.hypot(own, ...spreads);
  const widened = quantiles.map(({ level, output }) => {
    const added = sum(delays.map((delay, i) => (delay.quantile(level) - delay.mean) * spreads[i])) / total;
    // The distances between the clients' sites shift a quantile, and do not shrink with the commit's weight.
    const ofCommit = Math.max(-own, Math.min(own, outputs[output] - outputs.clientLatency));
    return [output, outputs[output] + added - ofCommit * (1 - own / total)];
  });
  return { ...outputs, ...Object.fromEntries(widened) };
}
