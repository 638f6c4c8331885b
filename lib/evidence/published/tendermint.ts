/**
 * Tendermint in CometBFT's 200-node test. The gossip delay is fitted to the latency at the lowest offered
 * rate, and the time per transaction is fitted at 400 transactions per second. The simulation depends only on
 * the offered rate, so every row at those two rates counts as fitted.
 */

import { mean } from "simple-statistics";
import { bisect } from "../../core/math/bisect.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { tendermint } from "../../protocols/ledger/tendermint/tendermint.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { erased } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import type { Interval } from "../../statistics/interval.ts";
import { latenciesOf } from "./byzantine-runs.ts";
import { Cases, eachOverRuns, type Reproduction } from "./case.ts";

const LATER_BLOCK_NOTE =
  "not explained: the spread of the measured latencies suggests that at some of these rates, a few transactions waited for a later block";
const SATURATION_NOTE =
  "the fitted time per transaction does not determine the saturation point. The real system also rejects transactions when its mempool is full, and some of its consensus rounds fail. Neither effect is simulated";

/**
 * Transactions per simulated operation, maximum transactions per block (CometBFT's default mempool size), and
 * seconds of load.
 */
const BUNDLE = 5;
const MEMPOOL = 5000;
const SECONDS = 89;
/** The highest rate that the measured network sustained, in transactions per second. */
const SUSTAINED = 400;

/** Simulates one run and returns the mean latency in seconds and the committed transactions per second. */
function simulate(delay: number, checkTime: number, offered: number, seed: number): number[] {
  const system = systemBuilder(tendermint)({
    network: networks.lan({ nodes: 10, rtt: 2 * delay }),
    // The load tool timed each transaction at one node.
    replies: "contact",
    checkTime: BUNDLE * checkTime,
    blockLimit: MEMPOOL / BUNDLE,
  });
  const rate = offered / BUNDLE;
  const run = simulateRun(
    erased(tendermint),
    system,
    workload.poisson(rate, { clients: ["node 0"], timeout: 3600 }),
    {
      seed,
      warmUp: 0,
      operations: SECONDS * rate,
      history: "keep",
    },
  );
  return [mean(latenciesOf(run)), BUNDLE * run.throughput];
}

/** Finds the value from 0 to `most` at which an increasing function reaches `target`, by bisection. */
function solve(rising: (value: number) => number, target: number, most: number): number {
  return bisect(0, most, (value) => rising(value) < target, { steps: 10 }).middle;
}

export const tendermintSaturation: Reproduction = {
  table: "tendermint_saturation",
  tried:
    "mean latency is compared up to saturation, and throughput is compared beyond saturation. The simulation has 10 validators instead of 175. The gossip delay and the time to check a transaction are each fitted at one rate",
  async run(context) {
    const cases = new Cases(this.table);
    const latency = cases.tolerance("30% latency");
    const throughput = cases.tolerance("15% throughput");
    const { rows } = cases.table;
    const [idle] = rows;
    const busy = rows.find((row) => Number(row.connections) === 2 && Number(row.rate_each) === 200) ?? idle;
    let delay = 0;
    let checkTime = 0;
    const fit = (row: typeof idle, at: (value: number) => [number, number], most: number): number =>
      solve(
        (value) => simulate(...at(value), Number(row.offered_tx_s), context.seed)[0],
        Number(row.mean_s),
        most,
      );
    for (let pass = 0; pass < 2; pass++) {
      delay = fit(idle, (value) => [value, checkTime], 0.5);
      checkTime = fit(busy, (value) => [delay, value], 0.002);
    }
    const results = new Map<number, Interval[]>();
    for (const [i, row] of rows.entries()) {
      const offered = Number(row.offered_tx_s);
      // At twice the sustained rate and above, every block is full, so higher rates give the same result.
      const simulated = Math.min(offered, 2 * SUSTAINED);
      const [time, committed] =
        results.get(simulated) ??
        (await eachOverRuns(context, (seed) => simulate(delay, checkTime, simulated, seed)));
      results.set(simulated, [time, committed]);
      const name = `${row.version}, ${row.connections} connections, ${offered}/s`;
      const measure = "mean latency, simulated [s]";
      if ([idle, busy].some((fitted) => fitted.offered_tx_s === offered))
        cases.calibrated(name, measure, Number(row.mean_s), time, latency);
      else if (offered <= SUSTAINED)
        cases.simulated(name, measure, Number(row.mean_s), time, latency, LATER_BLOCK_NOTE);
      else
        cases.simulated(
          name,
          "throughput, simulated [1/s]",
          Number(row.processed_tx_s),
          committed,
          throughput,
          SATURATION_NOTE,
        );
      context.progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
