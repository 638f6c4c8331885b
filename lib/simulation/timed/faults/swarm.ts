/**
 * Generates a random set of faults for one run.
 *
 * Each kind of fault is included with probability 1/2 (Groce et al., "Swarm testing", ISSTA 2012). Enabling
 * every fault at once would hide bugs that need one thing to fail while everything else works. All faults
 * except Byzantine ones end by `until`, so the rest of the run shows whether the system recovers.
 */

import { exponential as exponentialDelay } from "../../../core/distributions.ts";
import { checkKeys } from "../../../core/errors.ts";
import type { RandomStream } from "../../../core/random/random.ts";
import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import type { ClockFault, FaultSpec, FaultTimes } from "../../../core/spec/fault-types.ts";
import { drawPart, drawSet } from "../../node-sets.ts";
import type { AnyProtocol } from "../../protocol.ts";

export interface SwarmOptions {
  readonly nodes: number;
  /** Time by which the faults have healed, in seconds. */
  readonly until: number;
  /** Approximate failure-detection time of the protocol, in seconds. Fault durations are multiples of it. */
  readonly patience: number;
  /**
   * The protocol's settings, which determine the clock drift and the number of Byzantine nodes it tolerates.
   */
  readonly settings?: ValuesOf<ParameterTable>;
}

const exponential = (mean: number) => exponentialDelay(mean).spec;

/** Draws a clock fault with a random offset and a drift within the protocol's bound. */
function drawClock(
  protocol: AnyProtocol,
  random: RandomStream,
  { nodes, patience, settings = {} }: SwarmOptions,
): Omit<ClockFault, "when"> {
  const node = random.integer(nodes);
  const most = protocol.clocks?.driftBound(node, settings) ?? 0.1;
  const drift = (random.uniform() - 0.5) * (2 * most);
  // A clock with a drift bound of 0 is a reference clock, so it gets no offset either.
  const offset = (random.uniform() - 0.5) * (most === 0 ? 0 : patience);
  return { fault: "clock", node, offset, drift };
}

/** With probability 1/2, makes some nodes Byzantine, up to the number that the protocol tolerates. */
function drawByzantine(
  protocol: AnyProtocol,
  random: RandomStream,
  { nodes, settings = {} }: SwarmOptions,
): FaultSpec[] {
  const most = protocol.maxByzantine?.(nodes, settings) ?? 0;
  if (most === 0 || random.integer(2) === 0) return [];
  const first = random.integer(nodes);
  const struck = Array.from({ length: 1 + random.integer(most) }, (_, i) => (first + i) % nodes);
  const always: FaultTimes = { times: "scheduled", at: 0, lasts: null, every: null, until: null };
  return [{ fault: "lying", node: "each", nodes: struck, when: always }];
}

/**
 * Draws a random set of faults for one run, for swarm testing. Each kind of fault that the protocol supports
 * is included with probability 1/2.
 *
 * @throws UsageError if an option is unknown
 * @example drawSwarm(protocolNamed("raft"), randomStreams(1).stream("faults"), { nodes: 3, until: 8, patience: 0.3 }).length > 0; // => true
 */
export function drawSwarm(protocol: AnyProtocol, random: RandomStream, options: SwarmOptions): FaultSpec[] {
  checkKeys("swarm", "option", options, ["nodes", "until", "patience", "settings"]);
  const { nodes, until, patience } = options;
  const faults: FaultSpec[] = [];
  const coin = (): boolean => random.integer(2) === 0;
  const some = (factors: readonly number[]): number => factors[random.integer(factors.length)] * patience;
  const alternating = (mttf: number, mttr: number): FaultTimes => ({
    times: "random",
    mttf: exponential(mttf),
    mttr: exponential(mttr),
    until,
  });
  const target = () => (protocol.leads !== undefined && coin() ? "leader" : coin() ? "each" : "random");
  const span = (): FaultTimes => {
    const at = random.uniform() * 0.6 * until;
    return {
      times: "scheduled",
      at,
      lasts: Math.min(until - at, some([1, 3, 10])),
      every: null,
      until: null,
    };
  };
  if (protocol.durable !== undefined && coin())
    faults.push({ fault: "crash", node: target(), when: alternating(some([2, 5, 20]), some([0.1, 1, 4])) });
  if (coin())
    faults.push({
      fault: "loss",
      links: null,
      probability: [0.01, 0.1, 0.3][random.integer(3)],
      when: span(),
    });
  if (coin()) faults.push({ fault: "duplication", links: null, probability: 0.1, when: span() });
  if (coin())
    faults.push({
      fault: "reordering",
      links: null,
      probability: 0.2,
      extra: exponential(some([0.1, 1])),
      when: span(),
    });
  if (coin() && nodes > 1) {
    const mask = drawPart(random, nodes);
    const group = Array.from({ length: nodes }, (_, node) => node).filter(
      (node) => ((mask >> node) & 1) === 1,
    );
    faults.push({ fault: "partition", groups: [group], when: span() });
  }
  if (coin()) {
    const way = (["both", "in", "out"] as const)[random.integer(3)];
    faults.push({ fault: "isolation", node: target(), way, when: alternating(some([3, 10]), some([1, 3])) });
  }
  if (coin()) faults.push({ ...drawClock(protocol, random, options), when: span() });
  if (coin())
    faults.push({ fault: "pause", node: target(), when: alternating(some([3, 10]), some([0.5, 2])) });
  if (coin()) faults.push({ fault: "slow disk", node: "each", factor: 20, when: span() });
  if (coin())
    faults.push({ fault: "delay", links: null, extra: exponential(some([0.02, 0.2])), when: span() });
  if (protocol.durable !== undefined && coin())
    faults.push({ fault: "failing disk", node: target(), when: alternating(some([5, 20]), some([0.1, 1])) });
  faults.push(...drawByzantine(protocol, random, options));
  for (const command of Object.keys(protocol.commands ?? {})) {
    if (!coin()) continue;
    const every = some([2, 5]);
    const when: FaultTimes = { times: "scheduled", at: every, lasts: 0, every, until };
    faults.push({ fault: "command", node: "leader", command, argument: drawSet(random, nodes), when });
  }
  return faults;
}
