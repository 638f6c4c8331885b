/** Load, capacity, and latency of an arbitrary quorum system under its optimal access strategy. */
import { DomainError, show } from "../../core/errors.ts";
import { parseQuantity } from "../../core/units.ts";
import { defineModel, type StructuredInput } from "../../formula/model.ts";
import { listInput, type Numbers } from "../queueing/queue-symbols.ts";
import { type QuorumMasks, type QuorumsGiven, readQuorums } from "./quorum-sets.ts";
import {
  leastLatency,
  leastLoad,
  loadOf,
  type QuorumProblem,
  type QuorumShares,
  type ReadMix,
} from "./quorum-strategy.ts";

export const QUORUMS: StructuredInput<QuorumMasks, QuorumsGiven> = {
  kind: "structured",
  type: "quorums",
  tex: "\\mathcal{S}",
  meaning: "read and write quorums, built with `quorums` or given as lists of nodes",
  unit: "sets",
  read: readQuorums,
};

function readMix(where: string, given: number | string | ReadMix): ReadMix {
  const single = typeof given === "number" || typeof given === "string";
  const mix = single ? [[parseQuantity(where, given, "one"), 1] as const] : given;
  const isShare = (value: unknown): boolean => typeof value === "number" && value >= 0 && value <= 1;
  if (
    !Array.isArray(mix) ||
    mix.length === 0 ||
    !mix.every((one) => Array.isArray(one) && one.every(isShare))
  )
    throw new DomainError(
      `${where} must be a fraction from 0 to 1, or a list of [fraction, weight] pairs, got ${show(given)}`,
    );
  const sum = mix.reduce((total, [, weight]) => total + weight, 0);
  if (Math.abs(sum - 1) > 1e-9) throw new DomainError(`${where}: weights must add up to 1, got ${sum}`);
  return mix;
}

const READ_SHARE = {
  kind: "structured",
  type: "mix",
  tex: "f_r",
  meaning:
    "fraction of operations that are reads; if the fraction varies, a list of [fraction, weight] pairs",
  unit: "share",
  read: readMix,
  default: [[0.5, 1]] as ReadMix,
} as const satisfies StructuredInput<ReadMix, number | string | ReadMix>;

type OneOrMore = number | string | readonly (number | string)[];

/** Declares an input that takes either one value per node or a single value. */
function perNode(
  ...given: Parameters<typeof listInput>
): Omit<StructuredInput<Numbers, OneOrMore>, "default"> {
  const { read, ...list } = listInput(...given);
  return { ...list, read: (where, one) => read(where, Array.isArray(one) ? one : [one as number | string]) };
}

const speed = (tex: string, meaning: string) => ({
  ...perNode("rates", tex, "1/s", { dimension: "rate", above: 0, meaning }),
  default: [1],
});

/** Returns one value per node. A single value applies to all nodes. */
function expandPerNode(name: string, { nodes }: QuorumMasks, values: Numbers): Numbers {
  if (values.length === 1) return new Array<number>(nodes).fill(values[0]);
  if (values.length === nodes) return values;
  throw new DomainError(`quorumLoad: ${name} must have 1 or ${nodes} entries, got ${values.length}`);
}

interface Solved extends QuorumProblem {
  readonly shares: QuorumShares;
  readonly load: number;
  readonly capacity: number;
}

function solved(system: QuorumMasks, mix: ReadMix, reads: Numbers, writes: Numbers): Solved {
  const times = (name: string, rates: Numbers) => expandPerNode(name, system, rates).map((rate) => 1 / rate);
  const problem = {
    system,
    mix,
    readTimes: times("readCapacity", reads),
    writeTimes: times("writeCapacity", writes),
  };
  const { load, shares } = leastLoad(problem);
  const capacity = mix.reduce((sum, [share, weight]) => sum + weight / loadOf(problem, shares, share), 0);
  return { ...problem, shares, load, capacity };
}

const setSize = (mask: number): number => mask.toString(2).replaceAll("0", "").length;
const smallest = (masks: readonly number[]): number => Math.min(...masks.map(setSize));

/**
 * Returns a lower bound on the load of any strategy. It is the larger of two bounds:
 *
 * - Every write quorum intersects every read quorum, so the nodes of any one read quorum together take part
 *   in all writes. The same holds with reads and writes swapped.
 * - The total work across all nodes is at least what it would be if every operation used a smallest quorum.
 */
function boundOf({ system, mix, readTimes, writeTimes }: Solved): number {
  const { nodes, reads, writes } = system;
  const reading = mix.reduce((sum, [share, weight]) => sum + share * weight, 0);
  const read = reading * Math.min(...readTimes);
  const write = (1 - reading) * Math.min(...writeTimes);
  const isRead = new Set(reads);
  const isWrite = new Set(writes);
  const met = [...reads, ...writes].map(
    (mask) => ((isWrite.has(mask) ? read : 0) + (isRead.has(mask) ? write : 0)) / setSize(mask),
  );
  return Math.max(...met, (read * smallest(reads) + write * smallest(writes)) / nodes);
}

/**
 * Computes a quorum system's load and capacity under the optimal strategy, and its lowest latency at that
 * load.
 *
 * @example
 * models.quorumLoad({ quorums: quorums.majority(3) }).capacity.toFixed(3); // => "1.500"
 * models.quorumLoad({ quorums: { reads: [[0, 1], [2, 3]] }, readShare: 1, readCapacity: "1000 1/s" }).capacity; // => 2000
 */
export const quorumLoad = defineModel({
  id: "quorumLoad",
  title: "Load and capacity of a quorum system",
  cites: ["Naor, Wool 1998, §3", "Whittaker et al. 2021, §3"],
  assumes: [
    "all nodes are up, and an operation contacts the nodes of one quorum in parallel",
    "quorums are chosen by the strategy that minimizes the busiest node's load, and one strategy serves all read/write mixes",
    "latencies do not grow with load",
  ],
  inputs: {
    quorums: QUORUMS,
    readShare: READ_SHARE,
    readCapacity: speed(
      "c_r",
      "reads per second that each node can serve; a single number applies to all nodes",
    ),
    writeCapacity: speed(
      "c_w",
      "writes per second that each node can serve; a single number applies to all nodes",
    ),
    latencies: {
      ...perNode("times", "d", "s", {
        dimension: "time",
        min: 0,
        meaning: "response time of each node; a single number applies to all nodes",
      }),
      default: [0],
    },
    slack: {
      tex: "\\epsilon",
      dimension: "one",
      min: 0,
      max: 1e6,
      default: 0,
      meaning: "fraction by which the load may exceed its minimum in exchange for lower latency",
    },
  },
  between: {
    best: {
      tex: "\\sigma",
      type: "strategy",
      meaning: "access strategy: the probability of choosing each quorum",
    },
    fastestNode: { tex: "c_{\\max}", dimension: "rate", meaning: "highest capacity of any node" },
  },
  outputs: {
    load: {
      tex: "\\mathcal{L}",
      dimension: "one",
      meaning:
        "busiest node's work per operation, relative to the work of one operation on the fastest node. If all nodes are equally fast, this is the fraction of operations that the busiest node handles",
    },
    capacity: {
      tex: "1/\\mathcal{L}",
      dimension: "rate",
      meaning: "operations per second at which the busiest node saturates",
    },
    smallestQuorum: { tex: "c", dimension: "one", meaning: "size of the smallest quorum" },
    loadBound: {
      tex: "\\mathcal{L}_{\\min}",
      dimension: "one",
      meaning:
        "lower bound on the load of any strategy. The bound is max(1/c, c/n) if the n nodes are equally fast and reads and writes use the same quorums, where c is the size of the smallest quorum",
    },
    latency: {
      tex: "D",
      dimension: "time",
      meaning:
        "lowest mean latency of any strategy whose load exceeds the minimum by at most the slack input",
    },
  },
  functions: {
    solve: {
      tex: "\\sigma",
      arguments: ["quorums", "mix", "rates", "rates"],
      result: "strategy",
      meaning: "strategy that minimizes the busiest node's load, by linear programming",
      compute: solved,
    },
    loadAt: {
      tex: "\\mathcal{L}",
      arguments: ["strategy"],
      result: "time",
      meaning: "load of the busiest node, as a weighted mean over the read/write mixes",
      compute: ({ load }: Solved) => load,
    },
    capacityAt: {
      tex: "\\mathcal{C}",
      arguments: ["strategy"],
      result: "rate",
      meaning: "weighted mean of 1/load over the read/write mixes",
      compute: ({ capacity }: Solved) => capacity,
    },
    highest: {
      tex: "\\max",
      arguments: ["rates", "rates"],
      result: "rate",
      meaning: "highest read or write capacity of any node",
      compute: (reads: Numbers, writes: Numbers) => Math.max(...reads, ...writes),
    },
    smallest: {
      tex: "c",
      arguments: ["quorums"],
      result: "one",
      meaning: "size of the smallest quorum",
      compute: ({ reads, writes }: QuorumMasks) => smallest([...reads, ...writes]),
    },
    bound: {
      tex: "\\mathcal{L}_{\\min}",
      arguments: ["strategy"],
      result: "time",
      meaning:
        "lower bound on the load, derived from the size of the smallest quorums (Naor and Wool 1998, proposition 4.1)",
      compute: boundOf,
    },
    fastest: {
      tex: "D",
      arguments: ["strategy", "times", "one"],
      result: "time",
      meaning:
        "lowest mean latency of any strategy whose load is at most (1 + ε) times the minimum load, found by linear programming",
      compute: (best: Solved, latencies: Numbers, slack: number) => {
        const delays = expandPerNode("latencies", best.system, latencies);
        if (delays.every((delay) => delay === delays[0])) return delays[0];
        return leastLatency(best, delays, best.load * (1 + Math.max(slack, 1e-10)));
      },
    },
  },
  equations: [
    "best = solve(quorums, readShare, readCapacity, writeCapacity)",
    "fastestNode = highest(readCapacity, writeCapacity)",
    "load = loadAt(best) * fastestNode",
    "capacity = capacityAt(best)",
    "smallestQuorum = smallest(quorums)",
    "loadBound = bound(best) * fastestNode",
    "latency = fastest(best, latencies, slack)",
  ],
});
