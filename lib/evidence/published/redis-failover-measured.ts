/** How long a real Redis with Sentinel takes no writes after its primary was killed or cut off, and the simulated one. */

import type { FaultSpec } from "../../core/fault-types.ts";
import { fault } from "../../core/faults.ts";
import { networks } from "../../core/networks.ts";
import { products } from "../../products/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, giveWay, type Reproduction, shifted } from "./case.ts";

const RUNS = 100;
/** The failures come at any time between two pings, which are at most a second apart. */
const FROM = 3;
/** The measuring client writes this often, in seconds. */
const EVERY = 0.01;

/** Seconds until another primary takes writes. */
function outage(isCut: boolean, downAfter: string, rtt: number, run: number): number {
  const at = FROM + run / RUNS;
  // Servers 0 to 2, and a sentinel beside each.
  const failure: FaultSpec = isCut
    ? fault.partition({ groups: [[0, 3]], at })
    : fault.crash({ node: 0, at, killed: true });
  const system = products.redisSentinel({
    network: networks.lan({ nodes: 6, rtt }),
    "down-after-milliseconds": downAfter,
    "failover-timeout": "6000",
    faults: [failure],
  });
  const moment = isCut ? "leaderStandsAfterPartition" : "leaderStandsAfterCrash";
  const options = { seed: run, maxSeconds: 60, moments: [moment] };
  return simulateRun(protocolNamed("sentinel"), system, null, options).own[moment];
}

export const redisFailoverMeasured: Reproduction = {
  table: "redis_failover_measured",
  onlySimulated: true,
  tried: "all rows: the mean time without a primary; nothing was fitted",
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
        // The first write after it is on its way already.
        shifted(replicationInterval(times), (rtt + EVERY) / 2),
        tolerance,
      );
      await giveWay(signal);
      progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
