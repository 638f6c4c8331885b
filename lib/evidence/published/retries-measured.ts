/**
 * Whether a real HAProxy deployment with retries recovers after its servers pause, compared with simulation.
 */
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { products } from "../../products/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const SERVERS = 8;
const RUNS = 20;
/** Total server capacity, in requests per second. */
const CAPACITY = SERVERS / 0.04;
const recoveryCondition = "recoveredAfterPause";

/** Returns true if service returns to normal within a minute after the pause. */
function recovers(retries: number, load: number, abortonclose: string, seed: number): boolean {
  const rate = load * CAPACITY;
  const system = products.haproxy({
    network: networks.lan({ nodes: SERVERS + 1, rtt: 0 }),
    balance: "leastconn",
    abortonclose,
    serviceTime: "exponential(mean=40 ms)",
    tryTimeout: "400 ms",
    retries,
    // The measured clients send a request again after their timeout.
    "retry-on": "all-retryable-errors",
    checkInterval: "0 s",
    faults: Array.from({ length: SERVERS }, (_, i) => fault.pause({ node: i + 1, at: 15, lasts: 2 })),
  });
  const options = {
    seed,
    operations: Math.round(77 * rate),
    history: "off",
    moments: [recoveryCondition],
  } as const;
  const { own } = simulateRun(protocolNamed("balancer"), system, workload.poisson(rate), options);
  return Number.isFinite(own[recoveryCondition]);
}

export const retriesMeasured: Reproduction = {
  table: "retries_measured",
  onlySimulated: true,
  tried: `all rows: the fraction of ${RUNS} simulated runs that recover`,
  async run({ seed, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10 points on the share of runs");
    for (const [i, row] of cases.table.rows.entries()) {
      const retries = Number(row.retries);
      const load = Number(row.load);
      const back = Array.from({ length: RUNS }, (_, run) =>
        recovers(retries, load, String(row.abortonclose), seed + run),
      );
      const share = back.filter(Boolean).length / RUNS;
      const name = `${retries} ${retries === 1 ? "retry" : "retries"}, load ${load}${row.abortonclose === "on" ? ", abortonclose" : ""}`;
      cases.formula(
        name,
        "share of runs that recover",
        Number(row.recovered) / Number(row.runs),
        share,
        tolerance,
      );
      progress((i + 1) / cases.table.rows.length);
      await yieldOrAbort(signal);
    }
    return cases.list;
  },
};
