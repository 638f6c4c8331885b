/**
 * Reproduces the Kubernetes autoscaling delay, which is the time from a load increase until new servers are
 * ready. The delay is both computed as a sum of stages and simulated.
 */
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { models } from "../../models/index.ts";
import { balancer } from "../../protocols/balancing/balancer.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const build = systemBuilder(balancer);
/** Number of runs. In each run, the load rises at a different point in the autoscaler's polling interval. */
const RUNS = 15;
const SERVERS = 10;
const SERVICE = 0.05;

/**
 * Returns the seconds spent above the target utilization after the load rises from 60% to 90% at time `rise`.
 */
function secondsAbove(rise: number, scaleDelay: number, seed: number): number {
  const system = build({
    network: networks.lan({ nodes: 2 * SERVERS + 1, rtt: 0 }),
    policy: "least-connections",
    autoscaler: "kubernetes",
    serviceTime: SERVICE,
    scaleFrom: SERVERS,
    scaleDelay,
  });
  const [before, after] = [0.6, 0.9].map((load) => (load * SERVERS) / SERVICE);
  const points = [
    { at: 0, rate: before },
    { at: rise, rate: before },
    { at: rise + 0.001, rate: after },
  ];
  const options = { seed, operations: Math.round(before * rise + after * 600), history: "off" } as const;
  return simulateRun(protocolNamed("balancer"), system, workload.schedule(points), options).own
    .timeAboveTarget;
}

export const autoscalerDelays: Reproduction = {
  table: "autoscaler_delays",
  tried:
    "the total delay from a load increase until new servers are ready, both computed with the model and simulated; the table's other rows supply the delays of the individual stages",
  async run({ seed, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("30% on the total");
    const row = (stage: string) => {
      const found = cases.table.rows.find((one) => one.stage === stage) ?? {};
      const [low, typical, high] = [found.low_s, found.typical_s, found.high_s].map((cell) =>
        typeof cell === "number" ? cell : Number.NaN,
      );
      return Number.isNaN(typical) ? (low + high) / 2 : typical;
    };
    const metricAge = row("metrics server collects");
    const scaleDelay =
      row("cluster autoscaler scan") + row("cluster autoscaler under 100 nodes") + row("new node on GCE");
    const total = "total load rise to new pods";
    const model = models.scalingDelay({ metricAge, scaleDelay, arrivalRate: 2, capacity: 1 });
    cases.formula(total, "delay, formula [s]", row(total), model.scalingDelay, tolerance);
    const found: number[] = [];
    for (let run = 0; run < RUNS; run++) {
      found.push(secondsAbove(300 + run, scaleDelay, seed + run));
      progress((run + 1) / RUNS);
      await yieldOrAbort(signal);
    }
    cases.simulated(total, "delay, simulated [s]", row(total), replicationInterval(found), tolerance);
    return cases.list;
  },
};
