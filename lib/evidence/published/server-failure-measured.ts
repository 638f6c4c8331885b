/** Requests that fail when a server dies behind a real HAProxy, compared with simulation. */
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { products } from "../../products/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const SERVERS = 8;
const RATE = 100;
const RUNS = 200;

const SMALL_COUNT_NOTE =
  "only the requests already on the failed server are lost. Over eight server failures, 3 lost requests were measured, and the simulation expects 5.3. Sampling noise alone gives 3 or fewer in one of five such experiments";

type Row = Readonly<Record<string, string | number>>;

/** Returns the number of failed requests when one of eight servers dies between two health checks. */
function failures({ failure, redispatch, inter_s: inter }: Row, seed: number): number {
  const killed = failure === "killed";
  const system = products.haproxy({
    network: networks.lan({ nodes: SERVERS + 1, rtt: 0 }),
    inter: `${inter} s`,
    redispatch,
    // Four connection attempts of one second each.
    ...(killed ? {} : { tryTimeout: "4 s" }),
    serviceTime: "exponential(mean=40 ms)",
    faults: [fault.crash({ node: 1, at: 10 + seed / RUNS, killed })],
  });
  const load = workload.poisson(RATE, { timeout: "30 s" });
  const { history } = simulateRun(protocolNamed("balancer"), system, load, {
    seed,
    operations: 20 * RATE,
    history: "keep",
  });
  return history.filter(({ outcome }) => outcome === "failed").length;
}

export const serverFailureMeasured: Reproduction = {
  table: "server_failure_measured",
  onlySimulated: true,
  tried: "all rows: the requests that fail before health checks remove the server",
  async run({ seed, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10% of the mean");
    const { rows } = cases.table;
    for (const [i, row] of rows.entries()) {
      const counts = Array.from({ length: RUNS }, (_, run) => failures(row, seed + run));
      const ours = replicationInterval(counts);
      cases.simulated(
        `${row.failure} server, checks every ${row.inter_s} s, redispatch ${row.redispatch}`,
        "failed requests",
        Number(row.failed_mean),
        ours,
        tolerance,
        row.redispatch === "on" ? SMALL_COUNT_NOTE : undefined,
      );
      await yieldOrAbort(signal);
      progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
