/**
 * Simulated throughput of one Kafka producer, by `acks` setting and record size.
 *
 * The producer's CPU time per record, its bandwidth, and the software delay per message are fitted.
 * Everything else comes from Kafka's defaults and the setup stated in the tables.
 */
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { log } from "../../protocols/applications/log/log.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const build = systemBuilder(log);
/** Overhead per record in bytes, as stated in the header of the published CSV file. */
const OVERHEAD = 22;
/** Batch size in bytes, in both benchmarks. */
const BATCH = 8196;
/** Number of outstanding records, enough to saturate the producer. */
const OUTSTANDING = 4000;
const MEASURE = "records per second of one producer, simulated [1/s]";

const SERIAL_BROKER_NOTE =
  "not explained; a real broker reads a connection's next request only after it has replied to the previous one, which is not simulated and would lower the throughput with acks=all";

interface SetUp {
  readonly partitions: number;
  readonly replicas: number;
  readonly acks: "leader" | "all";
  readonly recordBytes: number;
  /**
   * `recordTime` is CPU seconds per record, `delay` is software delay per message in seconds, and `bandwidth`
   * is in bit/s.
   */
  readonly recordTime: number;
  readonly delay: number;
  readonly bandwidth: number;
}

/** Returns a saturated producer's records per second, averaged over five seeds. */
async function rateOf(given: SetUp, seed: number, signal: AbortSignal) {
  const { partitions, replicas, acks, recordBytes, recordTime, delay, bandwidth } = given;
  const system = build({
    network: networks.lan({ nodes: 4, rtt: 1e-4, bandwidth }),
    cpu: cpu({ receive: 0, request: recordTime, delay }),
    partitions,
    replicas,
    acks,
    batchSize: BATCH,
    consumers: 0,
  });
  const payload = recordBytes + OVERHEAD;
  const load = workload.closed(OUTSTANDING, { payload, keys: partitions, clients: "node 3" });
  const rates: number[] = [];
  for (const run of [0, 1, 2, 3, 4]) {
    const options = { seed: seed + run, operations: 100_000, warmUp: 20_000, history: "off" } as const;
    rates.push(simulateRun(protocolNamed("log"), system, load, options).throughput);
    await yieldOrAbort(signal);
  }
  return replicationInterval(rates, 0.95);
}

export const kafkaLinkedinThroughput: Reproduction = {
  table: "kafka_linkedin_throughput",
  tried:
    "the throughput of one producer is simulated; the CPU time per record is calibrated on the row without replication, and the message delay is calibrated on the published end-to-end latency of 2 ms",
  async run({ seed, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("15% shape");
    const rows = cases.table.rows.filter((row) => row.producers === 1);
    const recordTime = 1 / Number(rows[0].records_per_s);
    for (const [i, row] of rows.entries()) {
      const replicas = Number(row.replicas);
      const acks = row.waits_for === "leader" ? "leader" : "all";
      // The end-to-end path from producer to consumer is four sequential messages.
      const machines = { recordTime, delay: 0.45e-3, bandwidth: 1e9 };
      const found = await rateOf(
        { partitions: 6, replicas, acks, recordBytes: 100, ...machines },
        seed,
        signal,
      );
      const name = String(row.case);
      const published = Number(row.records_per_s);
      if (i === 0) cases.calibrated(name, MEASURE, published, found, tolerance);
      else
        cases.simulated(
          name,
          MEASURE,
          published,
          found,
          tolerance,
          acks === "all" ? SERIAL_BROKER_NOTE : undefined,
        );
      progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};

export const kafkaRecordSize: Reproduction = {
  table: "kafka_record_size_latency",
  tried:
    "throughput is simulated at all record sizes; the CPU time per record is calibrated on the smallest size, and the bandwidth is calibrated on the largest size",
  async run({ seed, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("20% throughput");
    const { rows } = cases.table;
    const smallest = rows[0];
    const largest = rows[rows.length - 1];
    const recordTime = 1 / Number(smallest.records_per_s);
    const bandwidth = 8 * Number(largest.records_per_s) * (Number(largest.record_bytes) + OVERHEAD);
    for (const [i, row] of rows.entries()) {
      const recordBytes = Number(row.record_bytes);
      const machines = { recordTime, delay: 0, bandwidth };
      const found = await rateOf(
        { partitions: 10, replicas: 3, acks: "leader", recordBytes, ...machines },
        seed,
        signal,
      );
      const name = `${recordBytes} B`;
      const published = Number(row.records_per_s);
      if (row === smallest || row === largest) cases.calibrated(name, MEASURE, published, found, tolerance);
      else cases.simulated(name, MEASURE, published, found, tolerance);
      progress((i + 1) / rows.length);
    }
    return cases.list;
  },
};
