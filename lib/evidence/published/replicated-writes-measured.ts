/**
 * Write latency of real ZooKeeper, NATS, and RabbitMQ clusters at the leader and at a follower, compared with
 * simulation.
 */
import { disk } from "../../core/machines.ts";
import { networks } from "../../core/networks.ts";
import { ms } from "../../core/units.ts";
import { workload } from "../../core/workloads.ts";
import { products } from "../../products/system.ts";
import { Cases, type Reproduction } from "./case.ts";
import { clientLatency } from "./client-latency.ts";

/** Largest value, in bytes, that fits in one TCP packet. */
const PACKET = 1400;
const MULTI_PACKET_NOTE =
  "not explained: measured writes that span several packets took 1 to 2 ms longer than single-packet writes, although they fit in TCP's initial congestion window";

const TAIL_NOTE =
  "where it differs: tail latency depends on software pauses, and a single calibrated cost cannot capture how those pauses vary with load; the pauses in ZooKeeper's writes are not simulated";

const noteOn = (row: Readonly<Record<string, string | number>>, column: string): string | undefined =>
  Number(row.size_B) > PACKET ? MULTI_PACKET_NOTE : column === "p99_ms" ? TAIL_NOTE : undefined;

export const replicatedWritesMeasured: Reproduction = {
  table: "replicated_writes_measured",
  onlySimulated: true,
  tried:
    "the median and p99 latency are simulated for all rows; each product is calibrated to two of its rows: the first that measures writes at the leader, and the first that measures reads",
  async run(context) {
    const cases = new Cases(this.table);
    const [ofMedian, ofP99] = [cases.tolerance("10% of the median"), cases.tolerance("10% of p99")];
    const { rows } = cases.table;
    const calibrated = new Set<string>();
    for (const [i, row] of rows.entries()) {
      const [product, operation] = [
        String(row.product) as "zookeeper" | "nats" | "rabbitmq",
        String(row.operation),
      ];
      const fsync = Number(row.fsync_ms);
      const system = products[product]({
        network: networks.lan({ nodes: Number(row.servers), rtt: ms(10.1) }),
        disk: fsync > 0 ? disk.fsync(ms(fsync)) : null,
      });
      const options = {
        reads: operation === "get" ? 1 : 0,
        clients: row.at === "leader" ? "node 0" : "node 1",
      };
      const load = row.mode === "open" ? workload.poisson(50, options) : workload.closed(1, options);
      const { median, p99 } = await clientLatency(system, load, context, 4000);
      const name = `${product}, ${row.servers} servers, ${operation} at a ${row.at}, ${row.mode}, ${row.size_B} B`;
      const kind = `${product} ${operation}`;
      const isFirst = row.at === "leader" && !calibrated.has(kind);
      calibrated.add(kind);
      for (const [measure, ours, column, tolerance] of [
        ["median [ms]", median, "p50_ms", ofMedian],
        ["p99 [ms]", p99, "p99_ms", ofP99],
      ] as const) {
        const published = Number(row[column]);
        if (isFirst) cases.calibrated(name, measure, published, ours.mean, tolerance);
        else cases.simulated(name, measure, published, ours, tolerance, noteOn(row, column));
      }
      context.progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
