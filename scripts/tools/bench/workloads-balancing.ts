/** Benchmarks of load balancing, key placement, and recursive queueing models. */
import { cpp, ours } from "./engines.ts";
import { TWO_CHOICES } from "./shared-settings.ts";
import type { Workload } from "./workloads.ts";

export const balancing: Workload = {
  name: "W2-balancing",
  title: "load balancing with the power of two choices, 100 servers at 80% load",
  settings:
    `${TWO_CHOICES} The study makes five runs of a fixed length on one thread. With histories off, one ` +
    "run is timed without a study.",
  unit: "customers/s",
  size: 100,
  mean: { of: "response times, in units of the mean service time", expected: null },
  engines: [
    { engine: "C++ std::priority_queue", tool: cpp("balancing.cpp"), first: ["standard"], pace: 5e6 },
    { engine: "C++ 4-ary heap", tool: cpp("balancing.cpp"), first: ["four-ary"], pace: 5e6 },
    ours("protolab", "balancing.ts", "study", 4e5),
    ours("protolab, histories off", "balancing.ts", "bare", 6e5),
    ours("protolab queues", "queues.ts", "balancing", 4e6),
  ],
};

export const memoryBalancing: Workload = {
  name: "memory-balancing",
  title: "peak resident memory for one run of 10^7 requests to 10,000 servers",
  settings: `${TWO_CHOICES} Histories are off, and \`protolab queues\` makes two such runs.`,
  unit: "MB",
  size: 10_000,
  operations: 1e7,
  mean: { of: "response times, in units of the mean service time", expected: null },
  engines: [ours("protolab", "balancing.ts", "bare", 4e5), ours("protolab queues", "queues.ts", "one", 4e6)],
  reading: "peak",
  limit: { name: "limit of 600 MB", value: 600 },
};

/**
 * All balancing policies. A decision should cost O(1) or O(d), or O(log n) for least-loaded and weighted
 * round-robin.
 */
const POLICIES = [
  "random",
  "round-robin",
  "static-split",
  "idle-queue",
  "least-connections",
  "shortest-queue",
  "least-loaded",
  "controller",
  "d-choices",
  "peak-ewma",
  "weighted-round-robin",
  "hash-affinity",
];

export const decisions: Workload = {
  name: "decisions",
  title: "load-balancing decisions among 10, 10^3, and 10^5 servers",
  settings:
    "Each policy runs warmed up and without the simulator, with one outstanding request per server. " +
    "`static-split` plans for 80% load, and `least-loaded` gets a report after every request.",
  unit: "decisions/s",
  size: 10,
  mean: { of: "scaled indices of the chosen servers", expected: 1 },
  engines: POLICIES.flatMap((policy) =>
    [10, 1000, 100_000].map((servers) => ({
      ...ours(`${policy}, ${servers}`, "decisions.ts", `${policy}:${servers}`, 1e7),
      length: 1,
    })),
  ),
};

export const placement: Workload = {
  name: "placement",
  title: "key lookups on 100 nodes",
  settings:
    "The lookups cycle through 10^6 keys after a warm-up. The ring has 100 points per node, and Maglev " +
    "has 1,000,003 entries.",
  unit: "look-ups/s",
  size: 100,
  mean: { of: "the fraction of valid results", expected: 1 },
  engines: [
    ours("xxHash32 alone", "placement.ts", "hash", 2e7),
    ...["modulo", "jump", "maglev", "ring", "bounded loads"].map((name) =>
      ours(name, "placement.ts", name, 1e7),
    ),
    ours("rendezvous", "placement.ts", "rendezvous", 2e5),
  ],
};

export const placementBuild: Workload = {
  name: "placement-build",
  title: "building a key placement for 10,000 nodes",
  settings: "Each row names the size of its table.",
  unit: "placements/s",
  size: 10_000,
  operations: 8,
  mean: { of: "the fraction of placements that include every node", expected: 1 },
  engines: [
    ours("maglev, 1,000,003 entries", "placement.ts", "build-maglev", 4),
    ours("ring, 100 points a node", "placement.ts", "build-ring", 4),
  ],
  limit: { name: "one a second", value: 1 },
};

export const recursions: Workload = {
  name: "recursions",
  title: "recursive queueing models with populations of 10^3, 10^4, and 10^5",
  settings:
    "Erlang B runs at 100% load and Erlang C at 99.9%. Mean value analysis has three stations and a think " +
    "time of 1 s.",
  unit: "steps/s",
  size: 1,
  mean: { of: "the fraction of positive results", expected: 1 },
  engines: ["erlang-b", "erlang-c", "mva"].flatMap((formula) =>
    [1000, 10_000, 100_000].map((n) =>
      ours(`${formula}, ${n}`, "recursions.ts", `${formula}:${n}`, formula === "mva" ? 4e6 : 4e7),
    ),
  ),
};
