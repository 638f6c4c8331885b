/**
 * Random fault-free systems with large payloads and long round trips, and the capacity of each.
 *
 * A timer that fires too early wastes capacity, so capacity is not measured on the system itself. It comes from a copy
 * whose links and disks are so fast that no transfer outlasts a timer.
 */
import { mean } from "simple-statistics";
import { RandomStream } from "../../core/random/random.ts";
import { cpu, disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { type WorkloadOptions, workload } from "../../core/spec/workloads.ts";
import { ms, us } from "../../core/units.ts";
import { protocolIndex, protocolNamed } from "../../protocols/index.ts";
import { buildSystem } from "../../protocols/system.ts";
import type { StudyRow } from "../../results/row.ts";
import { sharedSettingsOf } from "../../simulation/shared-settings.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { study } from "../../study/study.ts";

type Settings = Readonly<Record<string, number | string>>;

/** Per-protocol adjustments to the default configuration. */
interface Needs {
  /** Valid numbers of nodes. Defaults to 3 to 9. */
  readonly nodes?: readonly number[];
  readonly settings?: Settings;
  readonly load?: Omit<WorkloadOptions, "payload">;
  /** Present if the protocol does one thing at a time. Holds settings that keep its timers from firing. */
  readonly serial?: Settings;
  /** Number of closed-loop clients, if a closed loop alone determines the capacity. */
  readonly users?: number;
  /** True if the protocol writes nothing with these settings. */
  readonly diskless?: true;
  /** Like `serial`, for a protocol that is serial only if all requests use one key. */
  readonly hotKey?: Settings;
  /** True if a request sends no payload to other nodes. CPUs are then made slow, so that runs stay short. */
  readonly cpuBound?: true;
  /** True if a request causes no messages at all. Studies then reject payloads and bandwidths. */
  readonly local?: true;
  /** Maximum time to transfer one payload over a link, in seconds. */
  readonly longestTransfer?: number;
}

const PAYLOADS = [50e3, 200e3, 1e6, 2e6, 5e6];
const BANDWIDTHS = [20e6, 50e6, 100e6, 300e6, 1e9, 10e9];
const BYZANTINE = [4, 5, 7, 10];
/** Enough keys that transactions rarely conflict. */
const TRANSACTIONS: Needs = { load: { transactionSize: 4, keys: 1e6, reads: 0.5 } };
const SERVICES = {
  gateway: { workers: 32, steps: [{ work: "1 ms" }, { call: "database" }] },
  database: { servers: 2, workers: 4, steps: [{ work: "2 ms" }] },
};
const NEVER = 1e6;

const NEEDS: Readonly<Record<string, Needs>> = {
  hotstuff: { nodes: BYZANTINE, serial: { viewTimeout: NEVER } },
  tendermint: { nodes: BYZANTINE, serial: { proposeTimeout: NEVER, resendDelay: NEVER } },
  pbft: { nodes: BYZANTINE },
  narwhal: { nodes: BYZANTINE },
  mysticeti: { nodes: BYZANTINE },
  // Concurrent proposals collide, and each collision costs another round.
  "fast-paxos": { serial: {} },
  epaxos: { hotKey: { rpcTimeout: NEVER } },
  // A write carries all concurrent versions of its key.
  "dynamo-store": { hotKey: { rpcTimeout: NEVER } },
  "sharded-store": { load: { keys: 8 } },
  sentinel: { nodes: [6, 8] },
  "transaction-store": TRANSACTIONS,
  percolator: TRANSACTIONS,
  // All nodes exchange messages every 10 ms, so runs at low request rates are expensive.
  calvin: { ...TRANSACTIONS, longestTransfer: 0.1 },
  spanner: TRANSACTIONS,
  // A failed step is an injected fault.
  saga: { settings: { failureShare: 0 }, cpuBound: true },
  // Gossip sends the whole state every 100 ms at any load, so the state must fit the link.
  crdt: { load: { keys: 1 }, longestTransfer: ms(8), cpuBound: true },
  "clock-sync": { cpuBound: true, local: true },
  station: { cpuBound: true, local: true },
  // A producer has at most five batches in flight.
  log: { serial: {} },
  // Task slots do not count as CPUs.
  "job-scheduler": { serial: {} },
  // A GPU looks fully busy with one request, so only a closed loop finds its capacity.
  "llm-serving": { nodes: [2, 3], serial: {}, users: 300 },
  // Application call timeouts never adapt to large payloads, so this graph has none. Its 32 workers block on
  // their calls.
  services: { nodes: [4], settings: { services: JSON.stringify(SERVICES) }, serial: {}, diskless: true },
  mutex: { serial: {} },
  "lock-service": { load: { keys: 1 }, serial: {} },
  redlock: { load: { keys: 1e6 }, serial: {} },
};

/** Names of the shipped protocols that serve a steady stream of requests. */
export const SERVING: readonly string[] = [...protocolIndex.values()]
  .filter((protocol) => sharedSettingsOf(protocol).clients !== "none" && protocol.answers !== "decision")
  .map(({ name }) => name);

/** A system and its clients, without an arrival rate. Sizes are in bytes, bandwidths in bit/s, and times in seconds. */
export interface Configuration {
  readonly protocol: string;
  readonly seed: number;
  readonly nodes: number;
  readonly rtt: number;
  readonly jitter: number;
  readonly bandwidth: number;
  /** Null for nodes without disks. */
  readonly diskBandwidth: number | null;
  readonly load: WorkloadOptions & { readonly payload: number };
}

/**
 * Draws a configuration with a payload of 50 kB to 5 MB and a round trip of 0.5 to 300 ms.
 * @param longestTransfer maximum time to transfer one payload over a link, in seconds. Slow links make runs
 *   expensive.
 */
export function drawConfiguration(protocol: string, seed: number, longestTransfer = 1): Configuration {
  const random = new RandomStream(1, 2, 3, 4);
  random.restart(1000 * seed + [...protocol].reduce((sum, letter) => sum + letter.charCodeAt(0), 0));
  const oneOf = <T>(choices: readonly T[]): T => choices[random.integer(choices.length)];
  const needs = NEEDS[protocol] ?? {};
  const nodes = oneOf(needs.nodes ?? [3, 4, 5, 7, 9]);
  const rtt = ms(oneOf([0.5, 5, 30, 100, 200, 300]));
  // Faster links would need runs with thousands of requests in flight.
  const shortest = Math.max(ms(1), rtt / 50);
  const longest = Math.min(longestTransfer, needs.longestTransfer ?? longestTransfer);
  const [payload, bandwidth] = oneOf(
    PAYLOADS.flatMap((bytes) => BANDWIDTHS.map((rate) => [bytes, rate])).filter(
      ([bytes, rate]) => (8 * bytes) / rate >= shortest && (8 * bytes) / rate <= longest,
    ),
  );
  const everyNode = Array.from({ length: nodes }, (_, node) => `node ${node}`);
  const hasDisk = protocolNamed(protocol).recordBytes !== undefined && !needs.diskless;
  return {
    protocol,
    seed,
    nodes,
    rtt,
    bandwidth,
    jitter: oneOf([0, 0.1]),
    diskBandwidth: hasDisk ? oneOf([null, null, 800e6, 8e9]) : null,
    load: {
      payload: needs.local ? 0 : payload,
      reads: oneOf([0, 0, 0.5]),
      keys: oneOf([1, 1000]),
      clients: oneOf([["leader"], everyNode]),
      ...needs.load,
    },
  };
}

/** Builds the system. With a `speedUp`, links and disks are that many times faster, and an fsync takes no time. */
export function systemOf(configuration: Configuration, speedUp = 1, settings: Settings = {}): SystemSpec {
  const { protocol, nodes, rtt, jitter, bandwidth, diskBandwidth } = configuration;
  const fsync = speedUp === 1 ? ms(1) : 0;
  const links = NEEDS[protocol]?.local ? {} : { bandwidth: speedUp * bandwidth };
  const perMessage = NEEDS[protocol]?.cpuBound ? ms(1) : us(5);
  return buildSystem(protocolNamed(protocol), {
    network: networks.lan({ nodes, rtt, jitter, ...links }),
    cpu: cpu({ receive: perMessage, send: perMessage }),
    disk: diskBandwidth === null ? null : disk.fsync(fsync, { bandwidth: speedUp * diskBandwidth }),
    ...NEEDS[protocol]?.settings,
    ...settings,
  });
}

interface Limit {
  /** Requests per second that saturate the bottleneck. */
  readonly rate: number;
  /** The rate for "serial work" comes from a finite closed loop, so the true capacity may be higher. */
  readonly bottleneck: "link" | "disk" | "CPU" | "serial work";
}

export interface Capacity extends Limit {
  /** Mean latency in seconds when transfers take no time. */
  readonly latency: number;
}

const SPEED_UP = 1000;

/** Runs a load for at most `maxSeconds`, and returns the result with the mean latency of the requests that ended. */
function measure(
  system: SystemSpec,
  load: WorkloadSpec,
  options: { readonly seed: number; readonly operations: number; readonly maxSeconds: number },
): RunResult & { readonly latency: number } {
  const latencies: number[] = [];
  const run = simulateRun(protocolNamed(system.protocol), system, load, {
    ...options,
    warmUp: Math.ceil(options.operations / 2),
    history: "off",
    completion: (_commitLatency, clientLatency) => latencies.push(clientLatency),
  });
  return { ...run, latency: mean(latencies) };
}

/** Returns the rate that saturates each resource, from the utilization of the fast copy. */
function resourceLimits(configuration: Configuration, latency: number, isSerial: boolean): Limit[] {
  const { seed, nodes, bandwidth, load } = configuration;
  const rate = isSerial ? 0.3 / latency : Math.min(50, bandwidth / (8 * load.payload * nodes));
  const operations = Math.ceil(200 + 10 * rate * latency);
  const options = { seed, operations, maxSeconds: (2 * operations) / rate };
  const run = measure(systemOf(configuration, SPEED_UP), workload.poisson(rate, load), options);
  const { egress, ingress, disk, cpu } = run.utilisation;
  const link = NEEDS[configuration.protocol]?.cpuBound ? 0 : Math.max(...egress, ...ingress);
  return [
    { bottleneck: "link", rate: run.throughput / (SPEED_UP * link) },
    { bottleneck: "disk", rate: run.throughput / (SPEED_UP * Math.max(0, ...disk)) },
    { bottleneck: "CPU", rate: run.throughput / Math.max(...cpu) },
  ];
}

const lowest = (limits: readonly Limit[]): Limit => limits.reduce((a, b) => (b.rate < a.rate ? b : a));

/** Estimates the capacity from the busiest resource, and also from a closed loop if the protocol is serial. */
export function capacityOf(configuration: Configuration): Capacity {
  const { protocol, seed, nodes, load } = configuration;
  const needs = NEEDS[protocol] ?? {};
  const serial = needs.serial ?? (load.keys === 1 ? needs.hotKey : undefined);
  const fast = systemOf(configuration, SPEED_UP);
  const { latency } = measure(fast, workload.poisson(0.5, load), { seed, operations: 10, maxSeconds: 100 });
  const limit = lowest(resourceLimits(configuration, latency, serial !== undefined));
  if (serial === undefined) return { ...limit, latency };
  const users = needs.users ?? Math.ceil(4 * nodes + Math.min(300, 4 * latency * limit.rate));
  const options = { seed, operations: 6 * users, maxSeconds: 50 * (users / limit.rate + users * latency) };
  const { throughput } = measure(systemOf(configuration, 1, serial), workload.closed(users, load), options);
  const closed: Limit = { bottleneck: "serial work", rate: throughput };
  return { ...(needs.users === undefined ? lowest([limit, closed]) : closed), latency };
}

/**
 * Runs a study of a configuration under Poisson arrivals at a fraction of its capacity. Clients have no
 * timeout. Like a study with the default run length, it repeats unsettled runs with 4 and then 16 times as
 * many requests.
 */
export async function studyAt(
  configuration: Configuration,
  capacity: Capacity,
  fraction: number,
  leastOperations = 400,
): Promise<StudyRow> {
  const rate = fraction * capacity.rate;
  const design = study({
    system: systemOf(configuration),
    workload: workload.poisson(rate, configuration.load),
  });
  const shortest = Math.ceil(Math.max(leastOperations, 10 * rate * capacity.latency));
  for (let operations = shortest; ; operations *= 4) {
    const { rows } = await design.run({
      seed: configuration.seed,
      operations,
      maxRuns: 5,
      precision: 0.2,
      workers: 1,
      progress: false,
      warmUp: { rule: "fixed", operations: Math.ceil(operations / 2) },
    });
    if (rows[0].state !== "unsettled" || operations === 16 * shortest) return rows[0];
  }
}
