/** The latency cost of consistency when there is no partition (the "else" case of PACELC). */
import { DomainError } from "../../core/errors.ts";
import { majority } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import {
  type ClientPlace,
  type Delays,
  FLOW_INPUTS,
  quorumInput,
  readFlowInputs,
} from "../flow/flow-inputs.ts";

/**
 * Returns the round-trip time from a node to its q-th nearest node, where q is `quorum`. A node counts as its
 * own nearest node.
 */
function distance(delays: Delays, from: number, quorum: number): number {
  const trips = delays.map((_, to) => (to === from ? 0 : delays[from][to].mean + delays[to][from].mean));
  return trips.sort((a, b) => a - b)[(quorum || majority(delays.length)) - 1];
}

/**
 * Predicts the extra latency of waiting for a quorum instead of using only the nearest replica.
 *
 * @example
 * models.consistencyPrice({ oneWay: [[0, "5 ms", "40 ms"], ["5 ms", 0, "40 ms"], ["40 ms", "40 ms", 0]], clients: [{ replica: 0, share: 0.5, roundTrip: null }, { replica: 2, share: 0.5, roundTrip: null }] }).price; // => 0.045
 */
export const consistencyPrice = defineModel({
  id: "consistencyPrice",
  title: "Latency cost of consistency without a partition",
  cites: ["Abadi 2012", "DeCandia et al. 2007, §4.5"],
  assumes: [
    "jitter is small compared with the differences between link delays",
    "CPU, transmission, and disk times are negligible",
  ],
  inputs: {
    oneWay: FLOW_INPUTS.oneWay,
    clients: FLOW_INPUTS.clients,
    quorum: quorumInput("number of replicas that an operation waits for, including the nearest"),
  },
  outputs: {
    commitLatency: {
      tex: "D_Q",
      dimension: "time",
      meaning: "round-trip time from the nearest replica to a quorum",
    },
    nearest: {
      tex: "D_1",
      dimension: "time",
      meaning: "round-trip time from a client to its nearest replica",
    },
    clientLatency: {
      tex: "T",
      dimension: "time",
      meaning: "latency seen by the client when waiting for a quorum",
    },
    price: { tex: "\\Delta", dimension: "time", meaning: "extra latency of waiting for a quorum" },
  },
  functions: {
    size: {
      tex: "\\#",
      arguments: ["delays"],
      result: "one",
      meaning: "number of replicas",
      compute: (delays: Delays) => delays.length,
    },
    quorumDistance: {
      tex: "\\overline{D}",
      arguments: ["delays", "places", "one"],
      result: "time",
      meaning: "round-trip time to the q-th nearest replica, averaged over clients",
      compute: (delays: Delays, places: readonly ClientPlace[], quorum: number) =>
        places.reduce((sum, { replica, share }) => sum + share * distance(delays, replica, quorum), 0),
    },
    clientDistance: {
      tex: "\\overline{R}",
      arguments: ["places"],
      result: "time",
      meaning: "round-trip time between client and node, averaged over clients",
      compute: (places: readonly ClientPlace[]) =>
        places.reduce((sum, { share, roundTrip }) => sum + share * (roundTrip ?? 0), 0),
    },
  },
  equations: [
    "commitLatency = quorumDistance(oneWay, clients, quorum)",
    "nearest = clientDistance(clients)",
    "clientLatency = nearest + commitLatency",
    "price = clientLatency - nearest",
  ],
  requires: ["quorum <= size(oneWay)"],
  reads: ["quorum-store"],
  covers: ["client distance", "reads"],
  fromSystem(system, workload) {
    const { oneWay, clients } = readFlowInputs("consistencyPrice", "quorum-store", "any", system, workload);
    const { read, write } = system.settings;
    if (workload.reads > 0 && read !== write)
      throw new DomainError(
        `consistencyPrice: with reads, read must equal write (${write}) for this model, got ${read}`,
      );
    return { oneWay, clients, quorum: Number(write) };
  },
});
