/**
 * ZooKeeper's throughput by number of servers. Write throughput falls as 1/(a + b(n − 1)), and read
 * throughput grows linearly.
 *
 * Each model has two parameters, fitted to the smallest and largest ensembles. The three sizes in between are
 * predicted.
 */
import { models } from "../../models/index.ts";
import { Cases, type Reproduction } from "./case.ts";

export const zookeeperThroughput: Reproduction = {
  table: "zookeeper_throughput",
  tried:
    "write throughput is compared with a model of the leader's load, and read throughput with a linear model; each model is fitted to 3 and 13 servers and predicts the rows with 5 to 9 servers",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("calibrate-then-predict 15%");
    const rows = cases.table.rows.map((row) => ({
      nodes: Number(row.servers),
      reads: Number(row.reads100_ops_s),
      writes: Number(row.writes100_ops_s),
    }));
    const first = rows[0];
    const last = rows[rows.length - 1];
    const slope = (last.reads - first.reads) / (last.nodes - first.nodes);
    for (const row of rows) {
      const name = `${row.nodes} servers`;
      const method = row === first || row === last ? "calibrated" : "formula";
      const { throughput } = models.leaderScaling({
        nodes: row.nodes,
        firstNodes: first.nodes,
        firstThroughput: first.writes,
        secondNodes: last.nodes,
        secondThroughput: last.writes,
      });
      cases[method](name, "writes, leader model [1/s]", row.writes, throughput, tolerance);
      const reads = first.reads + slope * (row.nodes - first.nodes);
      cases[method](name, "reads, straight line [1/s]", row.reads, reads, tolerance);
    }
    return cases.list;
  },
};
