/** A short study of two servers, with one model each, for the tests of tables and measurements. */
import { exponential } from "../core/distributions.ts";
import { cpu } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { ms } from "../core/units.ts";
import { mm1 } from "../models/queueing/mm1.ts";
import { protocolNamed } from "../protocols/index.ts";
import { buildSystem } from "../protocols/system.ts";
import { study } from "../study/study.ts";

export const QUICK = {
  seed: 1,
  operations: 600,
  warmUp: { rule: "fixed", operations: 100 },
  maxRuns: 5,
  workers: 1,
  progress: false,
} as const;

/** Fast serves a request in 1 ms and Slow in 2 ms, so Slow is overloaded at 700/s. */
export const twoServers = study({
  system: (p) =>
    buildSystem(protocolNamed("station"), {
      network: networks.lan({ nodes: 1, rtt: 0 }),
      cpu: cpu({ receive: exponential(ms(p.server === "Fast" ? 1 : 2)) }),
    }),
  workload: (p) => workload.poisson(p.rate),
}).sweep({ server: ["Fast", "Slow"], rate: [100, 200, 700] });

/** The options that compare M/M/1 with the fast server. */
export const AS_FAST = {
  tolerance: 0.2,
  map: { commitLatency: "responseTime" },
  inputs: (p: { readonly rate?: number }) => ({ arrivalRate: p.rate, serviceTime: ms(1) }),
};

export const withFastModel = twoServers.compareWith(mm1, { ...AS_FAST, where: { server: "Fast" } });
