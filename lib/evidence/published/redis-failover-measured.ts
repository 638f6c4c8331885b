/**
 * The write outage of a real Redis Sentinel deployment after its primary is killed or partitioned, compared
 * with simulation.
 */

import type { FaultSpec } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { products } from "../../products/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, shifted, yieldOrAbort } from "./case.ts";

const RUNS = 100;
/**
 * Earliest failure time, in seconds. Failures are spread over the next second, which is the longest ping
 * interval.
 */
const FIRST_FAILURE = 3;
/** Interval between the measuring client's writes, in seconds. */
const WRITE_INTERVAL = 0.01;

/** Returns the seconds until a new primary accepts writes. */
function outage(isPartition: boolean, downAfter: string, rtt: number, run: number): number {
  const at = FIRST_FAILURE + run / RUNS;
  // Nodes 0 to 2 are servers, and nodes 3 to 5 are their colocated sentinels.
  const failure: FaultSpec = isPartition
    ? fault.partition({ groups: [[0, 3]], at })
    : fault.crash({ node: 0, at, killed: true });
  const system = products.redisSentinel({
    network: networks.lan({ nodes: 6, rtt }),
    "down-after-milliseconds": downAfter,
    "failover-timeout": "6000",
    faults: [failure],
  });
  const recoveryCondition = isPartition ? "leaderElectedAfterPartition" : "leaderElectedAfterCrash";
  const options = { seed: run, maxSeconds: 60, moments: [recoveryCondition] };
  return simulateRun(protocolNamed("sentinel"), system, null, options).own[recoveryCondition];
}

export const redisFailoverMeasured: Reproduction = {
  table: "redis_failover_measured",
  onlySimulated: true,
  tried:
    "the mean time without a primary is simulated for all rows, with no parameter fitted to the measurements",
  async run({ seed, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10% of the mean");
    const { rows } = cases.table;
    for (const [i, row] of rows.entries()) {
      const rtt = Number(row.rtt_ms) / 1000;
      const times = Array.from({ length: RUNS }, (_, run) =>
        outage(row.failure === "cut", String(row.down_after_ms), rtt, seed + run),
      );
      cases.simulated(
        `primary ${row.failure === "cut" ? "cut off" : "killed"}, down-after-milliseconds ${row.down_after_ms}`,
        "time without writes [s]",
        Number(row.outage_mean_s),
        // On average, the client observes the recovery late, by half a write interval plus a one-way network
        // delay.
        shifted(replicationInterval(times), (rtt + WRITE_INTERVAL) / 2),
        tolerance,
      );
      await yieldOrAbort(signal);
      progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
