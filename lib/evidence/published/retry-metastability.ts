/**
 * Finds the utilization above which a retry storm sustains itself (a metastable failure), using both the
 * analytical model and simulation.
 */
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { models } from "../../models/index.ts";
import { balancer } from "../../protocols/balancing/balancer.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const build = systemBuilder(balancer);
const SERVERS = 4;
const SERVICE = 0.01;

/** Returns true if the system recovers from a 1 s pause within a 150 s run. */
function recovers(
  load: number,
  given: { readonly retries: number; readonly retryBudget?: number },
  seed: number,
): boolean {
  const rate = (load * SERVERS) / SERVICE;
  const system = build({
    network: networks.lan({ nodes: SERVERS + 1, rtt: 0 }),
    policy: "round-robin",
    serviceTime: SERVICE,
    serviceScv: 0,
    tryTimeout: 10 * SERVICE,
    ...given,
    faults: Array.from({ length: SERVERS }, (_, i) => fault.pause({ node: i + 1, at: 5, lasts: 1 })),
  });
  const name = "recoveredAfterPause";
  const options = { seed, operations: Math.round(150 * rate), history: "off", moments: [name] } as const;
  return (
    simulateRun(protocolNamed("balancer"), system, workload.poisson(rate), options).own[name] <
    Number.POSITIVE_INFINITY
  );
}

export const retryMetastability: Reproduction = {
  table: "retry_metastability",
  tried:
    "all rows, computed with the analytical model; the rows for one retry, three retries, and a 10% retry budget are also simulated",
  async run({ seed, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("2 pp on the threshold");
    for (const [i, row] of cases.table.rows.entries()) {
      const name = String(row.policy);
      const published = Number(row.vulnerable_above_utilisation);
      const budget = /budget (\d+)%/.exec(name)?.[1];
      const retries = budget === undefined ? Number(/^\d/.exec(name)?.[0] ?? 0) : 3;
      const layers = Number(/in (\d) layers/.exec(name)?.[1] ?? 1);
      const limit = budget === undefined ? {} : { budget: Number(budget) / 100 };
      const { threshold } = models.retryThreshold({ retries, layers, ...limit });
      cases.formula(name, "load from which an overload stays, formula", published, threshold, tolerance);
      if (["1 retry", "3 retries", "retry budget 10%"].includes(name)) {
        // Find the highest load, in steps of one percentage point, at which at least three of five runs
        // recover.
        const given = { retries, ...(budget === undefined ? {} : { retryBudget: Number(budget) / 100 }) };
        const usuallyRecovers = (load: number): boolean =>
          [0, 1, 2, 3, 4].filter((run) => recovers(load, given, seed + run)).length >= 3;
        const middle = Math.round(100 * published);
        let percent = middle - 5;
        while (percent < middle + 5 && usuallyRecovers((percent + 1) / 100)) {
          percent++;
          await yieldOrAbort(signal);
        }
        const found = { mean: (percent + 0.5) / 100, low: percent / 100, high: (percent + 1) / 100 };
        cases.simulated(name, "load from which an overload stays, simulated", published, found, tolerance);
      }
      progress((i + 1) / cases.table.rows.length);
    }
    return cases.list;
  },
};
