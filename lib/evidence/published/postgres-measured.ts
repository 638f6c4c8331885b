/**
 * Commit latency of a real PostgreSQL server with synchronous standbys, compared with simulated
 * primary-backup replication.
 */
import { disk } from "../../core/machines.ts";
import { networks } from "../../core/networks.ts";
import { ms } from "../../core/units.ts";
import { workload } from "../../core/workloads.ts";
import { products } from "../../products/system.ts";
import { Cases, type Reproduction } from "./case.ts";
import { clientLatency } from "./client-latency.ts";

export const postgresMeasured: Reproduction = {
  table: "postgres_measured",
  onlySimulated: true,
  tried:
    "the median and p99 commit latency of all rows; a commit that waits only for the distant standby is simulated as a commit that waits for both standbys",
  async run(context) {
    const cases = new Cases(this.table);
    const [ofMedian, ofP99] = [cases.tolerance("10% of the median"), cases.tolerance("10% of p99")];
    const { rows } = cases.table;
    const network = networks.star({ rtts: [ms(10.1), ms(40.2)] });
    for (const [i, row] of rows.entries()) {
      const level = String(row.synchronous_commit);
      const waits =
        row.standby === "none"
          ? {}
          : { synchronous_standby_names: `ANY ${row.standby === "s1" ? 1 : 2} (*)` };
      const system = products.postgres({
        network,
        disk: disk.fsync(ms(Number(row.wal_sync_ms))),
        synchronous_commit: level,
        ...waits,
      });
      const { median, p99 } = await clientLatency(
        system,
        workload.poisson(30, { clients: "node 0" }),
        context,
        4000,
      );
      const name = `synchronous_commit ${level}, standby ${row.standby}`;
      for (const [measure, ours, column, tolerance] of [
        ["median [ms]", median, "p50_ms", ofMedian],
        ["p99 [ms]", p99, "p99_ms", ofP99],
      ] as const) {
        const published = Number(row[column]);
        if (row.standby === "none") cases.calibrated(name, measure, published, ours.mean, tolerance);
        else cases.simulated(name, measure, published, ours, tolerance);
      }
      context.progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
