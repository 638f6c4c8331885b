/**
 * CRAQ's total throughput, predicted from one server's read rate and the write rate of a three-server chain.
 */
import { models } from "../../models/index.ts";
import { Cases, type Reproduction } from "./case.ts";

const CHAIN_LENGTH_NOTE =
  "not explained: the model says that a chain of any length writes as fast as its bottleneck server, but measured throughput drops by a tenth for every two added servers";

export const craqThroughput: Reproduction = {
  table: "craq_throughput",
  tried:
    "the model predicts read and write throughput; reads are calibrated to the tail server's rate in plain chain replication, and writes to the rate of the shortest chain",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("calibrate-then-predict 15%");
    const [plain, shortest] = cases.table.rows;
    const queryTime = 1 / Number(plain.reads_per_s);
    const applyTime = 1 / Number(shortest.writes_per_s);
    for (const row of cases.table.rows) {
      const replicas = Number(row.servers);
      const answering = row.chain === "CRAQ" ? replicas : 1;
      const name = `${row.chain}, ${replicas} servers`;
      const [reads, writes] = [1, 0].map(
        (share) =>
          models.chainThroughput({
            replicas,
            answering,
            reads: share,
            queryTime,
            updateTime: applyTime,
            applyTime,
          }).throughput,
      );
      const queries = "queries, formula [1/s]";
      if (row === plain) cases.calibrated(name, queries, Number(row.reads_per_s), reads, tolerance);
      else cases.formula(name, queries, Number(row.reads_per_s), reads, tolerance);
      if (row === plain) continue;
      const updates = "updates, formula [1/s]";
      if (row === shortest) cases.calibrated(name, updates, Number(row.writes_per_s), writes, tolerance);
      else cases.formula(name, updates, Number(row.writes_per_s), writes, tolerance, CHAIN_LENGTH_NOTE);
    }
    return cases.list;
  },
};
