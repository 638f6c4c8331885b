/** Copysets (Cidon et al. 2013): data loss probability, recovery load, and recovery time. */
import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { models } from "../../models/index.ts";
import { copysetsOf, orderSets, sharedSets } from "../../protocols/replication/copyset-placement.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

/** Parses a printed number or percentage. `half` is its rounding error: half a unit in the last digit. */
function printed(cell: string | number): { readonly value: number; readonly half: number } {
  const text = String(cell);
  const unit = text.endsWith("%") ? 0.01 : 1;
  const digits = /\.(\d+)/.exec(text)?.[1].length ?? 0;
  return { value: Number.parseFloat(text) * unit, half: (unit * 10 ** -digits) / 2 };
}

const COUNT_NOTE =
  "the paper contradicts itself: its formula N·C(S, R − 1) gives 225,000 for S = 10, and 275,000 for S = 11. The loss probability was computed with 275,000";
const TRUNCATION_NOTE =
  "the formula gives 0.157%, which the paper seems to have truncated to two digits rather than rounded";

export const copysetsProbability: Reproduction = {
  table: "copysets_probability",
  tried:
    "the model computes the probability of data loss from the paper's numbers of copysets, and also computes those numbers of copysets",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1% of value");
    for (const row of cases.table.rows) {
      if (row.p_loss_published === "") continue;
      const name = String(row.system);
      const nodes = Number(row.N);
      const replicas = Number(row.R);
      const failedNodes = Number(row.failed_nodes);
      const scatterWidth = row.S === "N-1" ? nodes - 1 : Number(row.S);
      // Each chunk on a node is one of R replicas.
      const perNode = /^(\d+) chunks\/node/.exec(String(row.copysets_used));
      const chunks = perNode === null ? 0 : (Number(perNode[1]) * nodes) / replicas;
      const counted = models.copysetCount({ nodes, replicas, scatterWidth, chunks });
      const copysets = chunks > 0 ? counted.scattered : Number.parseFloat(String(row.copysets_used));
      const { value, half } = printed(row.p_loss_published);
      const { lossProbability } = models.copysetLoss({ nodes, replicas, failedNodes, copysets });
      const band = { ...(tolerance as object), absolute: half };
      const cut = name.includes("P=1") ? TRUNCATION_NOTE : undefined;
      cases.formula(name, "probability of data loss, formula", value, lossProbability, band, cut);
      if (chunks > 0) continue;
      const isCopyset = /copyset|minimal/.test(name);
      const ours = isCopyset ? counted.copyset : counted.random;
      const note = copysets === 275_000 ? COUNT_NOTE : undefined;
      cases.formula(name, "copysets, formula", copysets, ours, tolerance, note);
    }
    return cases.list;
  },
};

/**
 * Returns statistics on how evenly recovery work is spread. There is one sample for each pair of a failed
 * node and a node that helps to recover it. The sample is the percentage of the recovery work that the
 * helping node does.
 */
function recoveryShares(nodes: number, scatterWidth: number, stream: RandomStream): Record<string, number> {
  const shared = sharedSets(nodes, copysetsOf(nodes, 3, scatterWidth, stream));
  const shares = shared.flatMap((others) => [...others.values()].map((sets) => (100 * sets) / scatterWidth));
  shares.sort((a, b) => a - b);
  const at = (level: number): number => shares[Math.ceil(level * shares.length) - 1];
  const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length;
  return { mean_pct: mean, p75_pct: at(0.75), p99_pct: at(0.99), max_pct: at(1) };
}

/**
 * Returns the number of random placements to sample for a scatter width. The number is chosen so that every
 * width takes about the same computation, and is large enough to estimate the maximum recovery load on one
 * node.
 */
const draws = (scatterWidth: number): number => Math.min(60, Math.ceil(4000 / scatterWidth));
const EDGE_NOTE =
  "of the node pairs that share a copyset, 1.0% share two copysets. In any single placement, the p99 therefore corresponds to either 1 or 2 shared copysets. The paper's value corresponds to 2, whereas ours is a mean over many placements";
const LOADS = { mean_pct: "mean", p75_pct: "75 % quantile", p99_pct: "99 % quantile", max_pct: "largest" };

export const copysetsLoad: Reproduction = {
  table: "copysets_load",
  tried:
    "the fraction of a failed node's recovery work that each other node does is measured on randomly generated copysets for 5000 nodes",
  async run({ seed, effort, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("20% on max");
    for (const [i, row] of cases.table.rows.entries()) {
      const scatterWidth = Number(row.scatter);
      const drawn: Record<string, number>[] = [];
      for (let draw = 0; draw < draws(scatterWidth) * effort; draw++) {
        await yieldOrAbort(signal);
        const streams = randomStreams(seed).child(scatterWidth).child(draw);
        drawn.push(recoveryShares(5000, scatterWidth, streams.stream("copysets")));
      }
      for (const [column, words] of Object.entries(LOADS)) {
        const ours = replicationInterval(drawn.map((shares) => shares[column]));
        // A quantile may be identical in every sample but printed with only one digit, so allow for rounding.
        const band = { ...(tolerance as object), absolute: printed(row[column]).half };
        cases.simulated(
          `scatter width ${scatterWidth}`,
          `share of a recovery, ${words}, simulated [%]`,
          Number(row[column]),
          ours,
          band,
          scatterWidth === 100 && column === "p99_pct" ? EDGE_NOTE : undefined,
        );
      }
      progress((i + 1) / cases.table.rows.length);
    }
    return cases.list;
  },
};

/**
 * Generates copysets from random permutations of the nodes, until every node shares a copyset with at least
 * `least` other nodes. Returns the number of copysets and the effective number of nodes that help in a
 * recovery. That number is 1/Σ share², where each share is one helper's fraction of the work.
 */
export function drawnCopysets(
  nodes: number,
  least: number,
  stream: RandomStream,
): { readonly copysets: number; readonly equalHelpers: number } {
  const sets: number[][] = [];
  let shared: Map<number, number>[];
  do {
    sets.push(...orderSets(nodes, 3, stream));
    shared = sharedSets(nodes, sets);
  } while (shared.some((others) => others.size < least));
  const equal = shared.map((others) => {
    const counts = [...others.values()];
    const all = counts.reduce((a, b) => a + b, 0);
    return 1 / counts.reduce((sum, count) => sum + (count / all) ** 2, 0);
  });
  return {
    copysets: new Set(sets.map((set) => set.sort((a, b) => a - b).join())).size,
    equalHelpers: equal.reduce((a, b) => a + b, 0) / nodes,
  };
}

const HDFS = { nodes: 39, nodeData: "100 GB" } as const;
const UNEVEN_NOTE =
  "the model assumes that all nodes that help in a recovery do equal work. With random copysets, some helpers share several copysets with the failed node and read more data. The uneven work is equivalent to having 14.9 equally loaded helpers in this row and 19.5 in the table's last row, which gives recovery times of 162 s and 123 s";

export const copysetsHdfsRecovery: Reproduction = {
  table: "copysets_hdfs_recovery",
  tried:
    "the model computes recovery times, with the node bandwidth calibrated to the table's first recovery time; the numbers of copysets are computed with the model and also counted in random placements",
  async run({ seed, effort }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("calibrate-then-predict 15%");
    const [first] = cases.table.rows;
    const atOne = models.recoveryTime({
      nodeData: HDFS.nodeData,
      scatterWidth: 1,
      bandwidth: 1,
    }).recoveryTime;
    const bandwidth = atOne / (Number(first.avg_scatter) * Number(first.recovery_s));
    for (const row of cases.table.rows) {
      const least = Number(row.min_scatter);
      const scatterWidth = Number(row.avg_scatter);
      const name = `${row.scheme}, scatter width ${scatterWidth}`;
      const { recoveryTime } = models.recoveryTime({ nodeData: HDFS.nodeData, scatterWidth, bandwidth });
      const measure = "recovery of a node, formula [s]";
      if (row === first) cases.calibrated(name, measure, Number(row.recovery_s), recoveryTime, tolerance);
      else {
        const note = row.scheme === "copyset" && least > 8 ? UNEVEN_NOTE : undefined;
        cases.formula(name, measure, Number(row.recovery_s), recoveryTime, tolerance, note);
      }
      if (row.scheme === "random") {
        const count = models.copysetCount({ nodes: HDFS.nodes, scatterWidth: Math.round(scatterWidth) });
        cases.formula(name, "copysets, formula", Number(row.copysets), count.random, tolerance);
        continue;
      }
      const streams = randomStreams(seed).child(least);
      const counts = Array.from(
        { length: 100 * effort },
        (_, draw) => drawnCopysets(HDFS.nodes, least, streams.child(draw).stream("copysets")).copysets,
      );
      cases.simulated(name, "copysets, drawn", Number(row.copysets), replicationInterval(counts), tolerance);
    }
    return cases.list;
  },
};
