/** Runs the user's own system near the swept points. No formula is fitted to the sweep's runs. */

import { mean } from "simple-statistics";
import { randomStreams } from "../../core/random/random.ts";
import { machineCosts } from "../trace/costs.ts";
import { evenGaps, inTurns, probe, succeeded } from "../trace/probe.ts";
import type { Screened } from "../trace/screening.ts";
import { ifAllowed, type Point, type Subject, turnsAt } from "../trace/subject.ts";
import { type Situation, withCosts } from "./situation.ts";

/** A probe's costs and load differ from those of a swept point by up to this factor. */
const SPREAD = 1.25;
const WARM_UP = 2;
/** Requests that show whether the idle latency is random, and those over which it is then averaged. */
const FEW_REQUESTS = 6;
const MANY_REQUESTS = 400;
/** Most messages for that average. */
const MAX_MESSAGES = 4e4;

/** A situation near a swept one, and the factor by which its load should differ. */
export interface Nearby {
  readonly swept: Situation;
  readonly near: Situation;
  readonly factor: number;
}

export function nearby({ seed }: Subject, situations: readonly Situation[], count: number): Nearby[] {
  const random = randomStreams(seed).stream("waits");
  const factor = (): number => SPREAD ** (2 * random.uniform() - 1);
  return Array.from({ length: count }, (_, i) => {
    const swept =
      situations[situations.length > count ? random.integer(situations.length) : i % situations.length];
    const costs = Object.keys(machineCosts(swept.subject.system)).filter(
      (name) => name !== "delay" || swept.subject.system.network.pairDelays === undefined,
    );
    return {
      swept,
      near: withCosts(swept, Object.fromEntries(costs.map((name) => [name, factor()]))),
      factor: factor(),
    };
  });
}

export interface IdleLatency {
  readonly commit: number;
  readonly client: number;
}

/**
 * Measures the mean latencies of requests that never meet. It is null if they get no reply.
 *
 * @param expected about the latency
 */
export function idleLatencyAt(
  { subject, spacing, behavior, messages }: Pick<Screened, "subject" | "spacing" | "behavior" | "messages">,
  point: Point,
  expected: number,
): IdleLatency | null {
  const turns = turnsAt(subject, point);
  const ofKind = (reads: number): IdleLatency => {
    const latenciesOf = (count: number): number[][] => {
      const plan = {
        gaps: evenGaps(WARM_UP + inTurns(count, turns, 2), spacing * expected),
        latency: expected,
      };
      const { latencies, clientLatencies } = probe(subject, { ...point, reads }, plan);
      return [latencies, clientLatencies].map((all) => succeeded(subject, all.slice(WARM_UP)));
    };
    const few = latenciesOf(FEW_REQUESTS);
    const isSame =
      behavior === "same" && few[1].every((one, i) => Math.abs(one / few[1][i % turns] - 1) < 1e-3);
    const [commit, client] = (
      isSame ? few : latenciesOf(Math.min(MANY_REQUESTS, 40 + MAX_MESSAGES / (messages + 1)))
    ).map(mean);
    return { commit, client };
  };
  return ifAllowed(() => {
    const { reads } = point;
    if (reads === 0 || reads === 1 || subject.workload.semantics !== undefined) return ofKind(reads);
    const write = ofKind(0);
    const read = ofKind(1);
    return {
      commit: (1 - reads) * write.commit + reads * read.commit,
      client: (1 - reads) * write.client + reads * read.client,
    };
  });
}
