/**
 * LogCabin's throughput by number of client threads and servers. Two rows calibrate the leader's costs, and
 * the rest are predicted.
 *
 * The saturated rows are modeled as 1/(a + b(n − 1)). All rows are simulated with Raft on the thesis's
 * hardware (ch. 10):
 * - 1 kB writes, 1 Gbit/s links, and 0.25 ms per durable write
 * - one append in flight per follower, batching up to 1 MB
 * - 0.45 ms of thread handoff per request, which adds latency but uses no resource (ch. 10.1: a single write
 *   on one server takes 0.7 ms, of which the disk takes 0.25 ms)
 *
 * The CPU times per message and per byte are fitted to the rows with 100 threads on 1 and 5 servers. The
 * thesis gives no RTT, so the Zab paper's 0.1 ms ping on 1 Gbit/s Ethernet was adopted before the first run.
 * Delays are constant, because no jitter is published and tuning it would fit the rows being predicted.
 */
import { cpu, disk } from "../../core/spec/machines.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { network } from "../../input/rtt/matrix.ts";
import { models } from "../../models/index.ts";
import { raft } from "../../protocols/consensus/raft/raft.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { erased } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { Cases, type ReproduceContext, type Reproduction } from "./case.ts";
import { saturate } from "./saturation.ts";

const TOLERANCE_NOTE =
  "the data file states no tolerance, so the 15% tolerance of the similar table zookeeper_throughput is used";
const SATURATED = 100;
const SERVERS = { first: 1, last: 5 } as const;
/** Junqueira, Reed, and Serafini, DSN 2011: 0.1 ms ping on 1 Gbit/s Ethernet (`zab_latency`). */
const RTT = "0.1 ms";
/**
 * Time that a request spends in handoffs between threads. This is the thesis's latency of a single write on
 * one server, minus the time of the disk write.
 */
const HANDOFF_DELAY = "0.45 ms";

const build = systemBuilder(raft);
const protocol = erased(raft);

/** The fitted CPU costs, in seconds. */
interface Costs {
  readonly message: number;
  readonly byte: number;
}

export const logcabinThroughput: Reproduction = {
  table: "logcabin_throughput",
  tried:
    "the rows with 100 threads are compared with a model of the leader's load, and all rows are compared with a simulation of Raft; the model and the simulation are both fitted to the rows with 100 threads on 1 and 5 servers",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = new Cases("zookeeper_throughput").tolerance("calibrate-then-predict 15%");
    const rows = cases.table.rows.map((row) => ({
      threads: Number(row.client_threads),
      servers: Number(row.servers),
      rate: Number(row.kops_per_s) * 1000,
    }));
    const saturated = (servers: number): number =>
      rows.find((row) => row.threads === SATURATED && row.servers === servers)?.rate ?? Number.NaN;
    const first = saturated(SERVERS.first);
    const last = saturated(SERVERS.last);
    const isFitted = ({ threads, servers }: (typeof rows)[number]): boolean =>
      threads === SATURATED && (servers === SERVERS.first || servers === SERVERS.last);
    for (const row of rows.filter(({ threads }) => threads === SATURATED)) {
      const { throughput } = models.leaderScaling({
        nodes: row.servers,
        firstNodes: SERVERS.first,
        firstThroughput: first,
        secondNodes: SERVERS.last,
        secondThroughput: last,
      });
      const measure = "throughput, leader model [1/s]";
      if (isFitted(row)) cases.calibrated(nameOf(row), measure, row.rate, throughput, tolerance);
      else cases.formula(nameOf(row), measure, row.rate, throughput, tolerance, TOLERANCE_NOTE);
    }
    const costs = await fit(first, last, context);
    for (const [i, row] of rows.entries()) {
      const load = workload.closed(row.threads, { payload: 1024, clients: "LAN" });
      const throughput = await saturate(systemOf(row.servers, costs), load, 4000, context);
      const measure = "throughput, Raft simulated [1/s]";
      if (isFitted(row)) cases.calibrated(nameOf(row), measure, row.rate, throughput, tolerance);
      else
        cases.simulated(
          nameOf(row),
          measure,
          row.rate,
          throughput,
          tolerance,
          `${TOLERANCE_NOTE}; where it differs: not explained`,
        );
      context.progress(0.5 + (0.5 * (i + 1)) / rows.length);
    }
    return cases.list;
  },
};

const nameOf = ({ threads, servers }: { readonly threads: number; readonly servers: number }): string =>
  `${threads} ${threads === 1 ? "thread" : "threads"}, ${servers} ${servers === 1 ? "server" : "servers"}`;

function systemOf(nodes: number, { message, byte }: Costs): SystemSpec {
  return build({
    network: network.lan({ nodes, rtt: RTT, bandwidth: "1 Gbit/s" }),
    cpu: cpu({ receive: message, send: message, perByte: byte, requestDelay: HANDOFF_DELAY }),
    disk: disk.fsync("0.25 ms"),
    pipeline: 1,
    batchMax: 1000,
  });
}

/**
 * Number of fitting rounds. Each round fits the per-message cost and the per-byte cost in turn. After five
 * rounds, both change by less than 0.1%.
 */
const ROUNDS = 5;

/**
 * Fits the per-message cost to the one-server throughput and the per-byte cost to the five-server throughput.
 */
async function fit(first: number, last: number, context: ReproduceContext): Promise<Costs> {
  let costs: Costs = { message: 1e-5, byte: 8e-9 };
  for (let round = 0; round < ROUNDS; round++) {
    const one = (message: number): number =>
      throughputOf(SATURATED, SERVERS.first, { ...costs, message }, context);
    costs = { ...costs, message: solve(costs.message, first, one) };
    const five = (byte: number): number => throughputOf(SATURATED, SERVERS.last, { ...costs, byte }, context);
    costs = { ...costs, byte: solve(costs.byte, last, five) };
    context.progress((0.5 * (round + 1)) / ROUNDS);
    await new Promise((resolve) => setImmediate(resolve));
    context.signal.throwIfAborted();
  }
  return costs;
}

function throughputOf(threads: number, servers: number, costs: Costs, context: ReproduceContext): number {
  const load = workload.closed(threads, { payload: 1024, clients: "LAN" });
  return simulateRun(protocol, systemOf(servers, costs), load, {
    seed: context.seed,
    warmUp: 300,
    operations: 2000,
    history: "off",
  }).throughput;
}

/**
 * Finds the cost that gives the wanted throughput, by bisection on a log scale. Throughput must fall as cost
 * rises.
 */
function solve(guess: number, wanted: number, throughput: (cost: number) => number): number {
  let low = guess / 1.6;
  let high = guess * 1.6;
  while (throughput(low) < wanted) low /= 2;
  while (throughput(high) > wanted) high *= 2;
  for (let i = 0; i < 8; i++) {
    const middle = Math.sqrt(low * high);
    if (throughput(middle) > wanted) low = middle;
    else high = middle;
  }
  return Math.sqrt(low * high);
}
