/** Counts the work per request at each role in a simulation of the user's own system. */

import { mean, sum } from "simple-statistics";
import { DomainError } from "../../core/errors.ts";
import type { SpaceTime } from "../../core/trace.ts";
import { busiestAmong } from "../../derive/terms/load.ts";
import { summarized } from "../../derive/trace/slopes.ts";
import type { Subject } from "../../derive/trace/subject.ts";
import { runTimeLimit } from "../../measure/planning/plan.ts";
import { defaultLengths } from "../../measure/planning/run-lengths.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import type { TrafficCounts } from "../../simulation/timed/network/traffic.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";

export const QUANTITIES = [
  "messages sent",
  "messages received",
  "bytes sent",
  "bytes received",
  "disk writes",
] as const;
export type WorkQuantity = (typeof QUANTITIES)[number];
type Work = Record<WorkQuantity, number>;

const RUNS = 5;
/** A run is shortened to about this many messages, because the trace of its disk writes records them too. */
const MAX_MESSAGES = 100_000;

/** Sums each node's work. Messages include those of clients at a node, and bytes only the messages that cross the network. */
function workIn(
  { spans, from, to }: SpaceTime,
  traffic: readonly TrafficCounts[],
  nodes: number,
  issued: number,
): Work[] {
  const work = Array.from(
    { length: nodes },
    () => Object.fromEntries(QUANTITIES.map((name) => [name, 0])) as Work,
  );
  const add = (node: number, name: WorkQuantity, amount: number): void => {
    if (node < nodes) work[node][name] += amount;
  };
  // Behind an overloaded link, the messages that arrive from other nodes are those of the requests that end.
  const ended = sum(traffic.map(({ requests }) => requests));
  const perEnded = ended === 0 ? 1 : issued / ended;
  for (const { offered, fromNodes, fromClients, local } of traffic)
    for (let node = 0; node < nodes; node++) {
      const received = (unit: keyof typeof offered): number =>
        fromNodes[unit][node] * perEnded + fromClients[unit][node];
      add(node, "messages sent", offered.messages[node] + local.replies[node]);
      add(node, "messages received", received("messages") + local.requests[node]);
      add(node, "bytes sent", offered.bytes[node] - offered.framing[node]);
      add(node, "bytes received", received("bytes") - received("framing"));
    }
  for (const span of spans)
    if (span.kind === "writes" && span.from >= from && span.from < to) add(span.process, "disk writes", 1);
  return work;
}

/**
 * Simulates the system. Returns a function that estimates a quantity per request at the busiest of some nodes.
 *
 * @throws DomainError if a run does not finish
 */
export async function simulatedWork(
  subject: Subject,
): Promise<(nodes: readonly number[], name: WorkQuantity) => Interval> {
  const { protocol, system, workload } = subject;
  let { warmUp, operations } = defaultLengths(system, workload);
  const maxSeconds = runTimeLimit({ system, workload, operations }, warmUp) ?? Number.POSITIVE_INFINITY;
  const pilot = simulateRun(protocol, system, workload, {
    seed: subject.seed,
    operations: Math.min(200, operations),
    maxSeconds,
  });
  const affordable = Math.ceil(MAX_MESSAGES / (2 + pilot.messages.sent / pilot.operations.issued));
  operations = Math.min(operations, Math.max(20, affordable));
  warmUp = Math.min(warmUp, 4 * operations);
  const runs: { work: Work[]; requests: number }[] = [];
  for (let run = 0; run < RUNS; run++) {
    await subject.pause();
    const options = {
      seed: seedOfRun(subject.seed, "", run),
      warmUp,
      operations,
      maxSeconds,
      history: "off",
    } as const;
    // The first pass finds the measured window, and the second records it.
    const { load, traffic = [] } = simulateRun(protocol, system, workload, { ...options, traffic: true });
    if (load === null || load.to === load.from)
      throw new DomainError(
        `derive ${protocol.name}: the work per request needs a steady stream of requests`,
      );
    const { trace } = simulateRun(protocol, system, workload, {
      ...options,
      record: { from: load.from, to: load.to },
    });
    runs.push({
      work: workIn(trace as SpaceTime, traffic, subject.at.shape.nodes, operations - 1),
      requests: operations - 1,
    });
  }
  return (nodes, name) => {
    const at = (some: readonly number[]): number[] =>
      runs.map(({ work, requests }) => mean(some.map((node) => work[node][name])) / requests);
    return replicationInterval(at(busiestAmong(nodes, (node) => summarized(at([node]), true))), 0.95);
  };
}
