/**
 * Write latency of real ZooKeeper, NATS, and RabbitMQ clusters at the leader and at a follower, compared with
 * simulation.
 */
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { ms } from "../../core/units.ts";
import { LOG_MEASUREMENTS } from "../../products/costs.ts";
import { products } from "../../products/system.ts";
import { Cases, type Reproduction } from "./case.ts";
import { compareLatency, IP_PACKETS, loadOf, loadText } from "./measured-latency.ts";

export const replicatedWritesMeasured: Reproduction = {
  table: "replicated_writes_measured",
  onlySimulated: true,
  tried:
    "the median and p99 latency are simulated for all rows; each product is calibrated to three of its rows (a small write at the leader and at a follower, and the largest write), and ZooKeeper also to its reads at the leader",
  async run(context) {
    const cases = new Cases(this.table);
    const { rows } = cases.table;
    for (const [i, row] of rows.entries()) {
      const product = String(row.product) as keyof typeof LOG_MEASUREMENTS;
      const fsync = Number(row.fsync_ms);
      const megabits = Number(row.egress_mbit_s);
      const isRead = row.operation === "get";
      const limit = megabits > 0 ? { egress: 1e6 * megabits, framing: IP_PACKETS } : {};
      const system = products[product]({
        network: networks.lan({ nodes: Number(row.servers), rtt: ms(10.11), ...limit }),
        disk: fsync > 0 ? disk.fsync(ms(fsync)) : null,
      });
      const clients = row.at === "leader" ? "node 0" : "node 1";
      const load = loadOf(row, { reads: isRead ? 1 : 0, clients, payload: Number(row.size_B) });
      const link = megabits > 0 ? `, ${megabits} Mbit/s` : "";
      const name = `${product}, ${row.servers} servers, ${row.operation} at a ${row.at}, ${loadText(row)}, ${row.size_B} B${link}`;
      const isCalibrated = isRead
        ? row.at === "leader"
        : Object.values(LOG_MEASUREMENTS[product]).some(({ p50 }) => p50 === row.p50_ms);
      await compareLatency(cases, { name, row, system, load, isCalibrated }, context);
      context.progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
