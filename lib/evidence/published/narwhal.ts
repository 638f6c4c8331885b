/**
 * Reproduces the authors' measurements of Narwhal across five regions. The header of each data table lists
 * its caveats.
 */
import { workload } from "../../core/spec/workloads.ts";
import { narwhal } from "../../protocols/ledger/narwhal/narwhal.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { erased } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import type { Interval } from "../../statistics/interval.ts";
import { atEachNode, FIVE_REGIONS, inRegions, MS, TRANSACTION } from "./byzantine-runs.ts";
import { Cases, eachOverRuns, type ReproduceContext, type Reproduction } from "./case.ts";

const build = systemBuilder(narwhal);

/**
 * Bursts of transactions that each node receives per second. One simulated operation represents one burst.
 */
const BURSTS = 20;

/**
 * Bytes that a worker sends per round trip on one connection. The value was fitted to the loads at which the
 * measured latencies with 4 and 10 nodes begin to rise.
 */
const WINDOW = 1.5 * 2 ** 20;
/** Length of the authors' runs and of the simulated warm-up, in seconds. */
const MEASURED_SECONDS = 300;
const WARM_UP_SECONDS = 4;

interface Setup {
  readonly nodes: number;
  /** Offered load, in transactions per second. */
  readonly offered: number;
  readonly workers: number;
}

/** Returns the mean time to order a batch and the mean time until the first commit, in ms. */
function latencies({ nodes, offered, workers }: Setup, context: ReproduceContext): Promise<Interval[]> {
  const system = build({
    network: {
      ...inRegions(FIVE_REGIONS, nodes, { interleave: false, gigabits: 10 * workers }),
      transport: "tcp",
      tcpWindow: WINDOW * workers,
    },
    replies: "contact",
    rule: "tusk",
    batchSize: 500e3 * workers,
    proposesAgain: false,
  });
  const rate = BURSTS * nodes;
  const load = workload.poisson(rate, {
    clients: atEachNode(nodes),
    payload: (offered * TRANSACTION) / rate,
    // Limits how long a client waits for a lost request.
    timeout: 30,
  });
  // Past saturation, latency grows with the length of a run. Larger clusters are costly to simulate, and are
  // compared only below saturation, where a short run gives the same mean.
  const seconds = nodes <= 10 ? MEASURED_SECONDS - WARM_UP_SECONDS : Math.max(6, 200 / nodes);
  return eachOverRuns(context, (seed) => {
    const run = simulateRun(erased(narwhal), system, load, {
      seed,
      warmUp: WARM_UP_SECONDS * rate,
      operations: seconds * rate,
      history: "off",
    });
    return [MS * run.own.orderTime, MS * run.own.firstCommitTime];
  });
}

const caseOf: NonNullable<Reproduction["caseOf"]> = ({ protocol, nodes, workers, offered_tx_s }) => ({
  name: `${protocol}, ${nodes} nodes, ${Number(workers) === 1 ? "" : `${workers} workers each, `}${offered_tx_s}/s`,
  offered: Number(offered_tx_s),
});

const UNEXPLAINED = "not explained: measured times rise at the highest rates, while simulated times do not";

/**
 * Compares the simulation with the published measurements of Tusk. Except with ten nodes, rows whose latency
 * shows that the system was saturated are skipped. Each table's header says how many rows are skipped.
 */
async function compareTusk(
  table: string,
  tolerancePhrase: string,
  context: ReproduceContext,
): Promise<Cases> {
  const cases = new Cases(table);
  const tolerance = cases.tolerance(tolerancePhrase);
  const rows = cases.table.rows.filter(
    ({ protocol, nodes, end_to_end_ms }) =>
      protocol === "Tusk" && (Number(nodes) === 10 || Number(end_to_end_ms) < 3300),
  );
  for (const [i, row] of rows.entries()) {
    const { name, offered } = caseOf(row);
    const nodes = Number(row.nodes);
    const workers = Number(row.workers);
    const [order, end] = await latencies({ nodes, offered, workers }, context);
    const consensus = Number(row.consensus_ms);
    const all = Number(row.end_to_end_ms);
    cases.simulated(name, "time to order a batch, simulated [ms]", consensus, order, tolerance, UNEXPLAINED);
    cases.simulated(name, "time to the first commit, simulated [ms]", all, end, tolerance, UNEXPLAINED);
    context.progress((i + 1) / rows.length);
  }
  return cases;
}

export const bftWanNarwhal: Reproduction = {
  table: "bft_wan_narwhal",
  caseOf,
  tried:
    "Tusk's batch ordering time and time to the first commit, simulated with the round-trip times in the table wan_rtt_aws14. The rows for Narwhal with HotStuff are skipped because that is a different protocol. Runs with 10 nodes last 300 s, like the authors', and include saturation. The TCP window does not explain saturation with 20 and 50 nodes",
  run: async (context) => (await compareTusk("bft_wan_narwhal", "15% latency below the knee", context)).list,
};

export const bftWanWorkers: Reproduction = {
  table: "bft_wan_workers",
  caseOf,
  tried:
    "Tusk's batch ordering time and time to the first commit with 4 validators, in runs of 300 s; each validator's workers are simulated as one worker with their combined bandwidth, TCP window, and batch size",
  run: async (context) => (await compareTusk("bft_wan_workers", "15%", context)).list,
};
