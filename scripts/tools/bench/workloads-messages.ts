/**
 * The benchmark of every protocol's cost per message, relative to Multi-Paxos. Each protocol runs in its own
 * process, because the engine gets slower in a process that has run many protocols.
 */
import { join } from "node:path";
import { DataError, DomainError } from "../../../lib/core/errors.ts";
import { hasClients } from "../../../lib/core/spec/no-clients.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { workerBundle } from "../../../lib/runs/code/worker-bundle.ts";
import { readSystem } from "../../../lib/scenario/systems.ts";
import type { Case, Effort, Sample } from "./message-cost.ts";
import { runProgram } from "./program.ts";
import { type BenchRow, extent, median } from "./rows.ts";
import type { BenchOptions } from "./run-bench.ts";
import { ROOT } from "./tools.ts";
import type { Workload } from "./workloads.ts";

const BASELINE = "multi-paxos";
const SIZES = [5, 50];
/** The baseline is measured again after this many protocols, because a machine's speed drifts. */
const BASELINE_INTERVAL = 10;
/** Time limit for one protocol, which usually takes about 2 s. */
const TIMEOUT_MS = 120_000;
/** A ratio above this limit needs a reason. */
const LIMIT = 3;
/** A cost that grows by more than this factor from the small size to the large one needs a reason. */
const GROWTH_LIMIT = 2;
/** Other events dominate if messages are at most this fraction of all events. */
const MINORITY = 0.45;

/** Settings for the protocols whose defaults are invalid or overloaded at one of the sizes. */
const SETTINGS: Readonly<Record<string, readonly string[]>> = {
  "sharded-store": ["keySpace=1000", "keys=1000"],
  saga: ["rate=100/s"],
};

const SHORT_RUNS = "A run ends after a few messages per node, so starting it takes most of the time.";
const BATCHES = "A block carries many transactions, which every node executes.";

/** Why a protocol can cost more than `LIMIT` times as much as the baseline, or cost more with more nodes. */
export const REASONS: Readonly<Record<string, string>> = {
  paxos: SHORT_RUNS,
  gossip: SHORT_RUNS,
  "rumour-mongering": SHORT_RUNS,
  raft: "Each acknowledgment scans all n nodes' progress to find the commit index.",
  zab: "Each acknowledgment scans all n nodes' progress, and broadcasts lengthen the event queue.",
  "primary-backup":
    "Each acknowledgment counts the copies on n nodes, and each backup updates its own store.",
  mutex: "Each of the n² links keeps its own sequence numbers and unacknowledged messages.",
  epaxos: "Messages carry dependency vectors of n entries, and execution searches the dependency graph.",
  "multi-raft": "Each message is wrapped for its Raft group, and replies pass through local messages.",
  "job-scheduler": "The master keeps indexes of open attempts, and workers run a timer for each task.",
  percolator: "Each message reads or changes the locks and versions of a key, and requests draw their keys.",
  crdt: "Replicas apply many client requests between gossip messages, and each write copies a version vector.",
  mencius: "Every node sends heartbeats to all others, and each heartbeat can skip and execute log slots.",
  mysticeti: BATCHES,
  narwhal: BATCHES,
  calvin: "A message carries an epoch's transactions, which the receiver sorts, locks, and executes.",
  spanner: "Each Raft replica applies commits to versioned state, and each request samples all n clocks.",
  "two-phase-commit": "Each participant passes its steps through a replicated log, with local messages.",
  "commit-wait":
    "Each commit passes through a Raft group and a timer, and each request samples all n clocks.",
  "clock-sync": "Each client request compares all n clocks with the true time.",
  "causal-messages": "Each event copies and compares a vector clock of n entries.",
  "proof-of-stake": "Each vote and proposal runs the fork choice over all blocks that are not final yet.",
};

/** The measurements of one protocol at one size. */
interface MessageCost {
  readonly nodes: number;
  readonly samples: readonly Sample[];
}

/**
 * Builds a protocol's default system with the valid size that is nearest to `nodes`.
 *
 * @throws DomainError if no size up to twice `nodes` is valid
 */
export function nearestCase(name: string, nodes: number): Case {
  let first: unknown;
  for (let distance = 0; distance < nodes; distance++)
    for (const size of [nodes + distance, nodes - distance]) {
      try {
        const input = readSystem("bench", name, [`nodes=${size}`, ...(SETTINGS[name] ?? [])]);
        const { system, workload, decidesOnce } = input;
        const operations = decidesOnce ? (input.operations ?? size) : 1e9;
        return { system, workload: hasClients(workload) ? workload : null, operations };
      } catch (error) {
        if (!(error instanceof DomainError)) throw error;
        first ??= error;
      }
    }
  throw first;
}

const totalOf = (samples: readonly Sample[], field: keyof Sample): number =>
  samples.reduce((sum, sample) => sum + sample[field], 0);

/** Returns each sample's nanoseconds per message, or per request if the nodes exchange no messages. */
const costsOf = (samples: readonly Sample[]): number[] =>
  samples.map(({ seconds, messages, requests }) => (1e9 * seconds) / (messages || requests));

const costPerEvent = (samples: readonly Sample[]): number =>
  median(samples.map(({ seconds, events }) => seconds / events));

/** Describes the events that are not messages, if they dominate. */
function otherEvents(samples: readonly Sample[], baseline: readonly Sample[]): string[] {
  const messages = totalOf(samples, "messages");
  const others = totalOf(samples, "events") - messages;
  if (messages === 0) return ["The nodes exchange no messages, so this is the cost per client request."];
  if (messages > MINORITY * (messages + others)) return [];
  const kind = 2 * totalOf(samples, "requests") > others ? "Client requests" : "Timers and local work";
  const percent = Math.floor((100 * messages) / (messages + others)) || "under 1";
  const ratio = Number((costPerEvent(samples) / costPerEvent(baseline)).toPrecision(2));
  return [`${kind} dominate: messages are ${percent}% of events, and the ratio per event is ${ratio}.`];
}

/**
 * Builds the row of one protocol at one size, given the baseline's samples at that size.
 *
 * @param small the protocol's measurements at the small size
 */
export function messageRow(
  name: string,
  cost: MessageCost,
  baseline: readonly Sample[],
  small: MessageCost = cost,
): BenchRow {
  const { nodes, samples } = cost;
  const settings = SETTINGS[name] ?? [];
  const costs = costsOf(samples);
  const usual = median(costsOf(baseline));
  const ratios = costs.map((one) => one / usual);
  const ratio = median(ratios);
  const events = otherEvents(samples, baseline);
  const isExplained = events.length > 0 && costPerEvent(samples) <= LIMIT * costPerEvent(baseline);
  const reason = REASONS[name] ?? (isExplained ? [] : "No reason for this cost is recorded.");
  const note = [
    settings.length === 0 ? [] : `With ${settings.map((setting) => `\`${setting}\``).join(", ")}.`,
    events,
    ratio > LIMIT || median(costs) > GROWTH_LIMIT * median(costsOf(small.samples)) ? reason : [],
  ].flat();
  return {
    workload: messages.name,
    engine: `${name}, ${nodes} nodes`,
    rate: median(costs),
    ratio,
    ratioSpread: extent(ratios),
    baseline: "Multi-Paxos",
    // A run that fails an audit or violates an invariant throws.
    mean: 1,
    expected: 1,
    tolerance: 0,
    spread: extent(costs),
    runs: samples.length,
    operations: samples[0].messages || samples[0].requests,
    unit: messages.unit,
    ...(note.length === 0 ? {} : { note: note.join(" ") }),
  };
}

async function measure(samples: number, { quick, signal, progress }: BenchOptions): Promise<BenchRow[]> {
  const program = workerBundle(join(ROOT, "scripts/tools/bench/ours/messages.ts"));
  if (program === null) throw new DataError("bench: could not bundle messages.ts into .protolab/worker");
  const effort: Effort = { events: 40_000, warmUp: quick ? 0.1 : 0.5, sample: quick ? 0.02 : 0.05, samples };
  const run = async (name: string): Promise<MessageCost[]> => {
    const cases = SIZES.map((nodes) => nearestCase(name, nodes));
    const words = [program, JSON.stringify(cases), JSON.stringify(effort)];
    const { code, out, err } = await runProgram(process.execPath, words, {
      cwd: ROOT,
      timeout: TIMEOUT_MS,
      ...(signal === undefined ? {} : { signal }),
    });
    if (code === 0)
      return (JSON.parse(out) as Sample[][]).map((samples, size) => ({
        nodes: cases[size].system.network.placement.length,
        samples,
      }));
    const reason = /^\w*Error: (.*)/m.exec(err)?.[1] ?? err.trim().split("\n").at(-1);
    throw new DataError(`bench: ${name}: exit code must be 0, got ${code} (${reason})`);
  };
  const names = [...protocolIndex.keys()].filter((name) => name !== BASELINE);
  const baselines: MessageCost[][] = [];
  const measured = new Map<string, MessageCost[]>();
  for (const [i, name] of names.entries()) {
    progress?.(i / names.length, `messages ${name}`);
    if (i % BASELINE_INTERVAL === 0) baselines.push(await run(BASELINE));
    measured.set(name, await run(name));
  }
  const pooled = baselines[0].map((cost, size) => ({
    ...cost,
    samples: baselines.flatMap((costs) => costs[size].samples),
  }));
  return [[BASELINE, pooled] as const, ...measured].flatMap(([name, costs]) =>
    costs.map((cost, size) => messageRow(name, cost, pooled[size].samples, costs[0])),
  );
}

export const messages: Workload = {
  name: "messages",
  title: "every protocol's CPU time per delivered message, relative to Multi-Paxos of the same size",
  settings:
    "Each protocol has the defaults of `protolab simulate`, apart from `nodes` and the settings in its " +
    "row. Runs of at least 40,000 events, or until the protocol finishes, are timed after the JIT compiler " +
    "has warmed up. They check invariants, but have no study or histories. The time for timers, client " +
    "requests, and starting a run counts toward the messages.",
  unit: "ns/message",
  size: SIZES[0],
  mean: { of: "the fraction of runs that pass their audits", expected: 1 },
  engines: [],
  measure,
};
