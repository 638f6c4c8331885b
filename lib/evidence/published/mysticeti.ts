/**
 * Reproduces the authors' measurements of Mysticeti in 6 and 13 regions, using their setup. No parameter is
 * fitted.
 *
 * Their result files list the regions, which are assigned to nodes round-robin. The files also show that the
 * crashed nodes are those with the lowest IDs. Protolab's RTT table lacks us-east-2 (Ohio), so ca-central-1
 * (Montreal) is used instead.
 */
import { mean, quantile } from "simple-statistics";
import { fault } from "../../core/spec/faults.ts";
import { workload } from "../../core/spec/workloads.ts";
import { mysticeti } from "../../protocols/ledger/mysticeti/mysticeti.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { erased } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { atEachNode, inRegions, latenciesOf, MS, TRANSACTION } from "./byzantine-runs.ts";
import { Cases, eachOverRuns, type Reproduction } from "./case.ts";

const REGIONS: Readonly<Record<string, readonly string[]>> = {
  "eu-us": ["us-east-1", "ca-central-1", "eu-central-1", "eu-west-2", "eu-west-3", "ap-northeast-1"],
  global: [
    "us-west-1",
    "us-west-2",
    "ca-central-1",
    "eu-central-1",
    "eu-west-1",
    "eu-west-2",
    "eu-west-3",
    "eu-north-1",
    "ap-south-1",
    "ap-southeast-1",
    "ap-southeast-2",
    "ap-northeast-1",
    "ap-northeast-2",
  ],
};
/**
 * Bursts of transactions that each node receives per second. One simulated operation represents one burst.
 */
const BURSTS = 10;
const MEASURES = [
  ["mean", "mean"],
  ["p50", "median"],
  ["p90", "90th percentile"],
  ["p99", "99th percentile"],
] as const;

const UNEXPLAINED = "not explained: measured latency rises with load, while simulated latency barely does";

export const bftWanMysticeti: Reproduction = {
  table: "bft_wan_mysticeti",
  tried:
    "the mean and percentiles of the latency, with all nodes up and with two nodes crashed; the simulation uses the round-trip times in the table wan_rtt_aws14",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("20%");
    for (const [i, row] of cases.table.rows.entries()) {
      const nodes = Number(row.nodes);
      const dead = Number(row.faults);
      const offered = Number(row.offered_tx_s);
      const system = systemBuilder(mysticeti)({
        network: inRegions(REGIONS[row.regions], nodes),
        replies: "contact",
        roundDelay: 0,
        leaderTimeout: 1,
        faults: Array.from({ length: dead }, (_, node) => fault.crash({ node, at: 0, killed: true })),
      });
      const rate = BURSTS * (nodes - dead);
      const payload = (offered * TRANSACTION) / (BURSTS * nodes);
      const load = workload.poisson(rate, { clients: atEachNode(nodes, dead), payload, timeout: 20 });
      const ours = await eachOverRuns(context, (seed) => {
        const options = { seed, warmUp: 2 * rate, operations: 5000, history: "keep" } as const;
        const times = latenciesOf(simulateRun(erased(mysticeti), system, load, options)).map((s) => MS * s);
        return [mean(times), ...quantile(times, [0.5, 0.9, 0.99])];
      });
      const name = `${row.regions}, ${nodes} nodes, ${dead} dead, ${offered}/s`;
      for (const [k, [column, words]] of MEASURES.entries()) {
        const measure = `${words} of the latency, simulated [ms]`;
        cases.simulated(name, measure, Number(row[`${column}_ms`]), ours[k], tolerance, UNEXPLAINED);
      }
      context.progress((i + 1) / cases.table.rows.length);
    }
    return cases.list;
  },
};
