/**
 * Reproduces the authors' measurements of Narwhal across five regions. The header of each data table lists
 * its caveats.
 */
import { mean } from "simple-statistics";
import { workload } from "../../core/spec/workloads.ts";
import { narwhal } from "../../protocols/ledger/narwhal/narwhal.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { erased } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import type { Interval } from "../../statistics/interval.ts";
import { atEachNode, FIVE_REGIONS, inRegions, latenciesOf, MS, TRANSACTION } from "./byzantine-runs.ts";
import { Cases, eachOverRuns, type ReproduceContext, type Reproduction } from "./case.ts";

const build = systemBuilder(narwhal);

/**
 * Bursts of transactions that each node receives per second. One simulated operation represents one burst.
 */
const BURSTS = 20;

interface Setup {
  readonly nodes: number;
  /** Offered load, in transactions per second. */
  readonly offered: number;
  readonly workers: number;
}

/** Returns the mean time to order a batch and the mean client latency, in ms. */
function latencies({ nodes, offered, workers }: Setup, context: ReproduceContext): Promise<Interval[]> {
  const system = build({
    network: inRegions(FIVE_REGIONS, nodes, { interleave: false, gigabits: 10 * workers }),
    rule: "tusk",
    batchSize: 500e3 * workers,
    proposesAgain: false,
  });
  const rate = BURSTS * nodes;
  const load = workload.poisson(rate, {
    clients: atEachNode(nodes),
    payload: (offered * TRANSACTION) / rate,
    // Limits how long a client waits for a lost request.
    timeout: 8,
  });
  // More nodes produce headers faster, so larger clusters need shorter runs.
  const seconds = Math.min(30, Math.max(6, 200 / nodes));
  return eachOverRuns(context, (seed) => {
    const run = simulateRun(erased(narwhal), system, load, {
      seed,
      warmUp: 4 * rate,
      operations: seconds * rate,
      history: "keep",
    });
    return [MS * run.own.orderTime, MS * mean(latenciesOf(run))];
  });
}

const UNEXPLAINED = "not explained: measured times rise at the highest rates, while simulated times do not";

/**
 * Compares the simulation with the published measurements of Tusk. Rows whose latency shows that the system
 * was saturated are skipped. Each table's header says how many rows are skipped.
 */
async function compareTusk(
  table: string,
  tolerancePhrase: string,
  context: ReproduceContext,
): Promise<Cases> {
  const cases = new Cases(table);
  const tolerance = cases.tolerance(tolerancePhrase);
  const rows = cases.table.rows.filter(
    ({ protocol, end_to_end_ms }) => protocol === "Tusk" && Number(end_to_end_ms) < 3300,
  );
  for (const [i, row] of rows.entries()) {
    const [nodes, offered, workers] = [Number(row.nodes), Number(row.offered_tx_s), Number(row.workers)];
    const [order, end] = await latencies({ nodes, offered, workers }, context);
    const name = `Tusk, ${nodes} nodes, ${workers === 1 ? "" : `${workers} workers each, `}${offered}/s`;
    const [consensus, all] = [Number(row.consensus_ms), Number(row.end_to_end_ms)];
    cases.simulated(name, "time to order a batch, simulated [ms]", consensus, order, tolerance, UNEXPLAINED);
    cases.simulated(name, "client latency, simulated [ms]", all, end, tolerance, UNEXPLAINED);
    context.progress((i + 1) / rows.length);
  }
  return cases;
}

export const bftWanNarwhal: Reproduction = {
  table: "bft_wan_narwhal",
  tried:
    "Tusk's batch ordering time and client latency below saturation, simulated with the round-trip times in the table wan_rtt_aws14. The rows for Narwhal with HotStuff are skipped because that is a different protocol. Saturation is not predicted, because that would require knowing the cost of storing batches",
  run: async (context) => (await compareTusk("bft_wan_narwhal", "15% latency below the knee", context)).list,
};

export const bftWanWorkers: Reproduction = {
  table: "bft_wan_workers",
  tried:
    "Tusk's batch ordering time and client latency with 4 validators; each validator's workers are simulated as one worker with their combined bandwidth and batch size",
  run: async (context) => (await compareTusk("bft_wan_workers", "15%", context)).list,
};
