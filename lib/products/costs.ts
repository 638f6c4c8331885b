/**
 * The software costs of the products that replicate writes, and the measurements behind them.
 *
 * The measurements are rows of `data/published/replicated_writes_measured.csv` and `postgres_measured.csv`.
 * Their servers were 10.1 ms apart. A write's overhead is its median latency minus its round trips and its
 * disk write.
 */
import { INITIAL_WINDOW, PACING_BURST, STARTUP_GAIN } from "../core/spec/tcp.ts";
import {
  inMicroseconds,
  inSecondsPerByte,
  ownClientCalibration,
  postgresCalibration,
} from "./calibration.ts";
import type { Assignments, Product } from "./product.ts";

type Costs = Pick<Product, "costs" | "costsSource" | "calibration">;

/** One client's writes of `bytes` each. Times are in milliseconds. */
export interface MeasuredWrites {
  readonly bytes: number;
  readonly p50: number;
  readonly p99: number;
  /** Median time of a disk write, or 0 if writes do not wait for the disk. */
  readonly fsync: number;
}

/** The three measurements that calibrate a replicated log: small and large writes, at two kinds of nodes. */
export type LogMeasurements = Readonly<Record<"leader" | "follower" | "large", MeasuredWrites>>;

const RTT = 10.11;
const MS = 1e-3;

/**
 * Connections as on the measured machines. Their 10 kB writes took 1 to 2 ms longer than small ones while the
 * CPU was mostly idle, which is the delay of BBR's pacing.
 */
const CONNECTIONS: Assignments = { linkSharing: "fair", pacing: "bbr", loopback: "true" };

/** Returns the milliseconds by which pacing delays a single message. */
const pacingDelay = (bytes: number): number =>
  (RTT * Math.max(0, bytes - PACING_BURST)) /
  Math.max(STARTUP_GAIN * INITIAL_WINDOW, (STARTUP_GAIN - 1) * bytes);

const spread = (p50: number, p99: number): string =>
  `lognormal(p50=${inMicroseconds(p50 * MS)}, p99=${inMicroseconds(p99 * MS)})`;

/**
 * Derives the costs of a replicated log.
 *
 * A write at the leader is received or sent six times, three of them with its value. Going through a follower
 * adds four times, two of them with the value.
 *
 * @param afterReply the number of message times that the previous write's commit delays a lone client's next one.
 *   They overlap with `requestDelay`, so they limit the time per message only if they would exceed it.
 */
export function logCosts({ leader, follower, large }: LogMeasurements, afterReply = 0): Assignments {
  const overhead = ({ p50, fsync, bytes }: MeasuredWrites, trips: number): number =>
    p50 - fsync - trips * (RTT + pacingDelay(bytes));
  const perByte = Math.max(0, overhead(large, 1) - overhead(leader, 1)) / (3 * (large.bytes - leader.bytes));
  const atLeader = overhead(leader, 1) - 3 * perByte * leader.bytes;
  const forwarding = overhead(follower, 2) - 5 * perByte * follower.bytes - atLeader;
  const perMessage = Math.min(forwarding / 4, atLeader / (6 + afterReply));
  const delay = atLeader - 6 * perMessage;
  const tail = (leader.p99 - leader.p50 + follower.p99 - follower.p50) / 2;
  const message = inMicroseconds(perMessage * MS);
  return {
    cpuRequest: message,
    cpuReply: message,
    cpuReceive: message,
    cpuSend: message,
    cpuPerByte: inSecondsPerByte(perByte * MS),
    cpuDelay: "0 s",
    requestDelay: spread(delay, delay + tail),
    ...CONNECTIONS,
  };
}

export const LOG_MEASUREMENTS: Readonly<Record<"nats" | "rabbitmq" | "zookeeper", LogMeasurements>> = {
  nats: {
    leader: { bytes: 100, p50: 10.498, p99: 11.334, fsync: 0 },
    follower: { bytes: 1000, p50: 20.76, p99: 22.879, fsync: 0 },
    large: { bytes: 1e6, p50: 33.013, p99: 63.801, fsync: 0 },
  },
  rabbitmq: {
    leader: { bytes: 100, p50: 11.186, p99: 12.768, fsync: 0.26 },
    follower: { bytes: 1000, p50: 21.783, p99: 25.61, fsync: 0.26 },
    large: { bytes: 1e4, p50: 13.245, p99: 15.003, fsync: 0.26 },
  },
  zookeeper: {
    leader: { bytes: 100, p50: 11.293, p99: 16.28, fsync: 0.2557 },
    follower: { bytes: 100, p50: 21.459, p99: 24.554, fsync: 0.2457 },
    large: { bytes: 1e4, p50: 12.23, p99: 14.756, fsync: 0.2475 },
  },
};

const logSource = (large: string): string =>
  `one client's writes to three servers on a 2-core virtual machine. cpuPerByte is from the extra latency of ${large} writes beyond TCP's pacing, and the CPU time per message is from the extra latency of writing through a follower. requestDelay is the rest of a small write's latency, with the mean tail of both small writes. No measurement saturated the servers, so the highest throughput is only a rough estimate`;

/** NATS and RabbitMQ accept writes at any server, and replicate all waiting writes in one message. */
const RAFT_SERVER: Assignments = { forwarding: "true", batchMax: "1000" };

/** After its reply, the leader sends two commit notices, and the next vote waits for one of their acknowledgments. */
const ACKNOWLEDGED_COMMIT = 3;

/** Returns the CPU time of a request and its reply, in milliseconds. */
const requestCpu = (costs: Assignments): number => (2 * Number.parseFloat(costs["cpuRequest"])) / 1000;

const ofLog = (costs: Assignments, costsSource: string): Costs => ({
  costs,
  costsSource,
  calibration: ownClientCalibration(requestCpu(costs) * MS),
});

export const NATS_COSTS = ofLog(
  { ...logCosts(LOG_MEASUREMENTS.nats, ACKNOWLEDGED_COMMIT), ...RAFT_SERVER },
  logSource("1 MB"),
);
export const RABBITMQ_COSTS = ofLog(
  { ...logCosts(LOG_MEASUREMENTS.rabbitmq, ACKNOWLEDGED_COMMIT), ...RAFT_SERVER },
  `${logSource("10 kB")}. The time per message is the largest with which the commit notices fit into a small write's latency`,
);

const zookeeperWrites = logCosts(LOG_MEASUREMENTS.zookeeper);
const readCpu = requestCpu(zookeeperWrites);

export const ZOOKEEPER_COSTS = ofLog(
  { ...zookeeperWrites, readDelay: spread(0.144 - readCpu, 0.228 - readCpu), electionWait: "0.63 s" },
  `${logSource("10 kB")}. Pacing explains all of the extra latency at 10 kB, so cpuPerByte is 0; measure it for larger values. readDelay is the rest of a read's latency. electionWait was measured by killing the leader 15 times`,
);

/** The CPU time of an INSERT in milliseconds, from the 23,674 per second that saturated the machine. */
const INSERT_CPU = 1000 / 23_674;

/** The `requestDelay` of PostgreSQL with `synchronous_commit=off`, when no process waits for the disk. */
export const POSTGRES_DELAY_WITHOUT_DISK = spread(0.365 - INSERT_CPU, 0.899 - INSERT_CPU);

export const POSTGRES_COSTS: Costs = {
  costs: {
    cpuRequest: inMicroseconds(INSERT_CPU * MS),
    cpuReply: "0 s",
    cpuSend: "0 s",
    cpuReceive: "0 s",
    requestDelay: spread(0.937 - 0.2955 - INSERT_CPU, 2.927 - 0.2955 - INSERT_CPU),
    ...CONNECTIONS,
  },
  calibration: postgresCalibration,
  costsSource:
    "pgbench with one INSERT of 100 B on a 2-core virtual machine. cpuRequest is 1/throughput of 8 clients with synchronous_commit=off. requestDelay is the rest of the median and p99 latency at 30/s, without the disk write, and is measured separately for synchronous_commit=off. A standby added no measurable overhead. Only small rows were measured, so cpuPerByte is 0; measure it for larger rows",
};
