/**
 * The rule of thumb that committing to a replicated log takes one round trip plus one disk write.
 *
 * It appears, for example, in Ongaro's thesis (2014), §10.2. It ignores everything that grows with load or
 * message size. Comparing it with simulation shows where it is good enough.
 */

import { distributionFrom } from "../../core/distributions.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { LEADER_PROTOCOLS, leaderView } from "./commit-inputs.ts";

function readInputs(system: SystemSpec, workload: WorkloadSpec) {
  const view = leaderView("rttPlusFsync", system, workload);
  const roundTrips = view.links.map(({ out, back }) => meanOf(out) + meanOf(back)).sort((a, b) => a - b);
  return {
    roundTrip: view.quorum < 2 ? 0 : roundTrips[view.quorum - 2],
    fsync: system.disk === null ? 0 : distributionFrom(system.disk.fsync).mean,
    clientRoundTrip: view.clientRoundTrip,
  };
}

const meanOf = (delay: { readonly mean: number } | number): number =>
  typeof delay === "number" ? delay : delay.mean;

/**
 * Estimates commit latency as the mean round trip to the follower that completes the quorum, plus one fsync.
 *
 * @example
 * models.rttPlusFsync({ roundTrip: ms(86), fsync: ms(2) }).commitLatency; // => 0.088
 */
export const rttPlusFsync = defineModel({
  id: "rttPlusFsync",
  title: "Round trip + fsync",
  cites: ["Ongaro 2014, §10.2"],
  assumes: [
    "the system is idle, so there is no queueing",
    "messages take no time to transmit or process",
    "the follower with the (q−1)-th smallest mean round trip always completes the quorum",
  ],
  covers: [
    ...ANY_OPERATIONS,
    "client distance",
    "unequal links",
    "delay of requests",
    "delay of messages",
    "disk",
  ],
  inputs: {
    roundTrip: {
      tex: "D_Q",
      dimension: "time",
      min: 0,
      meaning: "mean round-trip time to the follower that completes the quorum",
    },
    fsync: { tex: "D_F", dimension: "time", min: 0, meaning: "mean duration of a synchronous disk write" },
    clientRoundTrip: {
      tex: "D_L",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "mean round-trip time between client and leader",
    },
  },
  outputs: {
    commitLatency: {
      tex: "T_c",
      dimension: "time",
      meaning: "mean commit latency, from when a request reaches the leader until the reply is sent",
    },
    clientLatency: { tex: "T", dimension: "time", meaning: "mean latency seen by the client" },
  },
  equations: ["commitLatency = roundTrip + fsync", "clientLatency = commitLatency + clientRoundTrip"],
  reads: LEADER_PROTOCOLS,
  fromSystem: readInputs,
});
