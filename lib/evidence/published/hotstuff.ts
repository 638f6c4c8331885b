/** HotStuff as its authors measured it across five regions, without failures. The tables' headers list the caveats. */
import { mean, shuffle } from "simple-statistics";
import { randomStreams } from "../../core/random/random.ts";
import { disk } from "../../core/spec/machines.ts";
import { workload } from "../../core/spec/workloads.ts";
import { hotstuff } from "../../protocols/ledger/hotstuff/hotstuff.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { erased } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import type { Interval } from "../../statistics/interval.ts";
import { atEachNode, FIVE_REGIONS, inRegions, latenciesOf, MS, TRANSACTION } from "./byzantine-runs.ts";
import { Cases, eachOverRuns, type ReproduceContext, type Reproduction } from "./case.ts";

const BLOCK_TIME = "time to commit a block, simulated [ms]";
const STORAGE_NOTE =
  "not explained: most simulated times are too low. The disk's rate stands in for RocksDB, whose own costs are not simulated, and the measured times with 50 nodes are erratic";
const SCATTER_NOTE =
  "the difference is not explained: the measured times at adjacent request rates differ by up to a quarter, while the simulated times barely differ";

/** Size of a full batch in bytes, and the number of bursts that each client sends per second. */
const BATCH = 500e3;
const BURSTS = 20;

/**
 * The authors' nodes store each batch before they vote, without an fsync. Their script creates a gp2 volume of
 * 200 GiB (asonnino/hotstuff@089beac, benchmark/benchmark/instance.py), which writes at most 250 MiB/s (Amazon
 * EC2 User Guide, "General Purpose SSD volumes").
 */
const GP2 = disk.fsync(0, { bandwidth: "250 MiB/s" });

type Kind = "leader" | "full batches" | "timed batches";

/** Maps each system name in the tables to its way of disseminating transactions. */
const KINDS: Readonly<Record<string, Kind>> = {
  "HotStuff (leader sends transactions)": "leader",
  "HotStuff 3-chain with batches": "full batches",
  "3-chain": "full batches",
  "HotStuff 2-chain with mempool": "timed batches",
  "2-chain": "timed batches",
};

/** Returns the mean block commit time and the mean client latency, in ms. */
function latencies(
  kind: Kind,
  nodes: number,
  offered: number,
  context: ReproduceContext,
): Promise<Interval[]> {
  const regions = inRegions(FIVE_REGIONS, nodes);
  const settings = {
    replies: "contact" as const,
    viewTimeout: 5,
    disk: GP2,
    chain: kind === "timed batches" ? 2 : 3,
    ...(kind === "leader" ? {} : ({ spread: "everyone", noDelay: false } as const)),
    // A batch is sealed every 100 ms. The first burst of transactions for the batch arrives halfway through
    // that interval.
    batchDelay: kind === "timed batches" ? 0.1 - 1 / BURSTS : 0,
  };
  const bytes = offered * TRANSACTION;
  const rate = kind === "full batches" ? bytes / BATCH : BURSTS * nodes;
  const load = workload.poisson(rate, { clients: atEachNode(nodes), payload: bytes / rate, timeout: 60 });
  return eachOverRuns(context, (seed) => {
    // The leader rotation order was not published, so each run picks a random one.
    const random = randomStreams(seed).stream("leaders");
    const placement = shuffle([...regions.placement], () => random.uniform());
    const system = systemBuilder(hotstuff)({ network: { ...regions, placement }, ...settings });
    // Run long enough for every node to be the leader.
    const warmUp = Math.ceil(2 * rate);
    const operations = Math.ceil(12 * rate);
    const run = simulateRun(erased(hotstuff), system, load, { seed, warmUp, operations, history: "keep" });
    return [MS * run.own.blockTime, MS * mean(latenciesOf(run))];
  });
}

/**
 * Selects rows below saturation, based on their measured results. The header of `bft_wan_hotstuff` counts the
 * excluded rows.
 */
const isBelowSaturation = (row: Readonly<Record<string, string | number>>): boolean =>
  Number(row.consensus_tx_s) > 0.75 * Number(row.offered_tx_s) && Number(row.end_to_end_ms) < 2100;

const caseOf: NonNullable<Reproduction["caseOf"]> = (row) => ({
  name: `${row.protocol}, ${row.nodes} nodes, ${row.offered_tx_s}/s`,
  offered: Number(row.offered_tx_s),
});

export const bftWanHotstuff: Reproduction = {
  table: "bft_wan_hotstuff",
  caseOf,
  tried:
    "block commit time and client latency below saturation, simulated with the RTTs in the table wan_rtt_aws14; the time to fill a 500 kB batch is not simulated",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("20% below the knee");
    const rows = cases.table.rows.filter(isBelowSaturation);
    for (const [i, row] of rows.entries()) {
      const kind = KINDS[row.protocol];
      const { name, offered } = caseOf(row);
      const [block, client] = await latencies(kind, Number(row.nodes), offered, context);
      const note = kind === "leader" ? SCATTER_NOTE : STORAGE_NOTE;
      cases.simulated(name, BLOCK_TIME, Number(row.consensus_ms), block, tolerance, note);
      if (kind !== "full batches")
        cases.simulated(
          name,
          "client latency, simulated [ms]",
          Number(row.end_to_end_ms),
          client,
          tolerance,
          note,
        );
      context.progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};

export const bftHotstuffRuns: Reproduction = {
  table: "bft_hotstuff_runs",
  tried:
    "block commit time; the tolerance is 20% or the spread of the individual measured runs, whichever is wider",
  async run(context) {
    const cases = new Cases(this.table);
    const { relative } = cases.tolerance("20% below the knee") as { readonly relative: number };
    const runs = new Map<string, number[]>();
    for (const row of cases.table.rows.filter(isBelowSaturation)) {
      const key = `${row.protocol},${row.nodes},${row.offered_tx_s}`;
      runs.set(key, [...(runs.get(key) ?? []), Number(row.consensus_ms)]);
    }
    let done = 0;
    for (const [key, times] of runs) {
      const [protocol, nodes, offered] = key.split(",");
      const least = Math.min(...times);
      const most = Math.max(...times);
      const [block] = await latencies(KINDS[protocol], Number(nodes), Number(offered), context);
      const name = `${protocol}, ${nodes} nodes, ${offered}/s, measured ${least} to ${most} ms`;
      const tolerance = { relative, absolute: (most - least) / 2 };
      cases.simulated(name, BLOCK_TIME, (least + most) / 2, block, tolerance, STORAGE_NOTE);
      context.progress(++done / runs.size);
    }
    return cases.list;
  },
};
