/**
 * Commit latency of a real PostgreSQL server with synchronous standbys, compared with simulated
 * primary-backup replication.
 */
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { ms } from "../../core/units.ts";
import { products } from "../../products/system.ts";
import { Cases, type Reproduction } from "./case.ts";
import { compareLatency, loadOf, loadText } from "./measured-latency.ts";

export const postgresMeasured: Reproduction = {
  table: "postgres_measured",
  onlySimulated: true,
  tried: "the median and p99 commit latency of all rows",
  async run(context) {
    const cases = new Cases(this.table);
    const { rows } = cases.table;
    const network = networks.star({ rtts: [ms(10.1), ms(40.2)] });
    for (const [i, row] of rows.entries()) {
      const level = String(row.synchronous_commit);
      const waits = row.standby === "none" ? {} : { synchronous_standby_names: String(row.standby) };
      const system = products.postgres({
        network,
        disk: disk.fsync(ms(Number(row.fsync_ms))),
        synchronous_commit: level,
        ...waits,
      });
      const load = loadOf(row, { clients: "node 0", payload: 100 });
      const name = `synchronous_commit ${level}, standby ${row.standby}, ${loadText(row)}`;
      // The delays come from the two rows at 30/s without a standby, and the CPU time from `off` with 8 clients.
      const isCalibrated = row.standby === "none" && (row.mode === "open" || level === "off");
      await compareLatency(cases, { name, row, system, load, isCalibrated }, context);
      context.progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
