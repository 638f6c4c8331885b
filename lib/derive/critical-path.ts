/** Follows one request through the cluster, and finds the term that each message adds to its latency. */
import type { SpaceTime, TraceMessage } from "../core/trace.ts";
import type { Atom } from "./costs.ts";
import { FormWriter } from "./expressions.ts";
import { type Form, formAt } from "./forms.ts";
import { evenGaps, probe } from "./probe.ts";
import { GOLDEN_RATIO } from "./screening.ts";
import { quietGap, shrunk, slopesAt, variableCosts } from "./slopes.ts";
import type { Structure } from "./structure.ts";
import type { Point } from "./subject.ts";

/** A message on the critical path. */
export interface PathStep {
  /** Index of the message in the trace. */
  readonly message: number;
  /** Expression for the time from the handling of the previous step to the handling of this one. */
  readonly term: string;
  /** True if the step includes a wait for a timer, which the term does not show. */
  readonly waits: boolean;
}

export interface CriticalPath {
  /** The request's messages. Time starts when the request is sent. */
  readonly trace: SpaceTime;
  readonly steps: readonly PathStep[];
}

/** Number of requests, of which the last is followed. The others warm the protocol up. */
const REQUESTS = 3;
/** Tolerance when comparing counts, and when comparing a term with the time that its step took. */
const SLACK = 0.02;
/** Empty space around the request, as a fraction of its latency. */
const MARGIN = 0.05;

/** Names each message so that it can be found again in a run with slightly different costs. */
function namesOf(messages: readonly TraceMessage[]): string[] {
  const seen = new Map<string, number>();
  return messages.map(({ from, to, kind }) => {
    const name = `${from} ${to} ${kind}`;
    seen.set(name, (seen.get(name) ?? 0) + 1);
    return `${name} ${seen.get(name)}`;
  });
}

/** Keeps the part of a trace from `from` to `to`, starting at time 0 and stretched by `factor`. */
export function cut(
  trace: SpaceTime,
  kept: readonly TraceMessage[],
  from: number,
  to: number,
  factor: number,
): SpaceTime {
  const at = (time: number): number => (Math.min(to, Math.max(from, time)) - from) * factor;
  const within = (time: number | null): number | null => (time === null || time > to ? null : at(time));
  return {
    ...trace,
    from: -MARGIN * at(to),
    to: at(to),
    messages: kept.map((one) => ({
      ...one,
      sent: at(one.sent),
      left: at(one.left),
      arrived: within(one.arrived),
      handled: within(one.handled),
    })),
    spans: trace.spans
      .filter((span) => span.kind === "writes" && span.to > from && span.from < to)
      .map((span) => ({ ...span, from: at(span.from), to: at(span.to) })),
    marks: [],
    quorumEdges: [],
  };
}

/** Returns the chain of messages from the request to `last` along which no count ever decreases. */
export function chainTo(
  last: number,
  first: number,
  messages: readonly TraceMessage[],
  isBelow: (a: number, b: number) => boolean,
): number[] {
  const known = new Map<number, number[] | null>([[first, [first]]]);
  const chainOf = (index: number): number[] | null => {
    if (known.has(index)) return known.get(index) as number[] | null;
    known.set(index, null);
    const { from, sent } = messages[index];
    const causes = [...messages.keys()]
      .filter(
        (i) =>
          messages[i].to === from &&
          (messages[i].handled ?? Number.POSITIVE_INFINITY) <= sent &&
          isBelow(i, index),
      )
      .sort((a, b) => (messages[b].handled as number) - (messages[a].handled as number));
    for (const cause of causes) {
      const chain = chainOf(cause);
      if (chain === null) continue;
      known.set(index, [...chain, index]);
      break;
    }
    return known.get(index) as number[] | null;
  };
  return chainOf(last) ?? [first, last];
}

/** Traces one read (`reads` = 1) or write (0) at the operating point. */
export function criticalPath({ screened, finder }: Structure, reads: number): CriticalPath {
  const { subject, behavior, typical } = screened;
  const real: Point = behavior === "timed" ? typical : { ...subject.at, reads };
  const point = behavior === "timed" ? real : shrunk(subject, real);
  const gap = behavior === "timed" ? 2 * GOLDEN_RATIO * screened.latency : quietGap(subject, point);
  const traceAt = (at: Point): SpaceTime =>
    probe(subject, at, { gaps: evenGaps(REQUESTS, gap), latency: gap, record: true }).trace as SpaceTime;
  const trace = traceAt(point);
  const { nodes } = point.shape;
  const reply = trace.messages
    .filter(({ to, kind }) => to >= nodes && kind === "answer")
    .at(-1) as TraceMessage;
  const request = trace.messages
    .filter(({ from, kind }) => from >= nodes && /^(read|write)$/.test(kind))
    .at(-1) as TraceMessage;
  const end = reply.handled as number;
  const isKept = trace.messages.map(({ sent }) => sent >= request.sent && sent <= end);
  const messages = trace.messages.filter((_, i) => isKept[i]);
  const names = namesOf(trace.messages).filter((_, i) => isKept[i]);
  const { slopes } = slopesAt(subject, point, (at) => {
    const { messages: all } = traceAt(at);
    const times = new Map(namesOf(all).map((name, i) => [name, all[i].handled ?? Number.NaN]));
    return names.map((name) => times.get(name) ?? Number.NaN);
  });
  const atoms = Object.keys(slopes) as Atom[];
  const isBelow = (a: number, b: number): boolean =>
    atoms.every((atom) => slopes[atom][a] <= slopes[atom][b] + SLACK);
  const first = messages.indexOf(request);
  const chain = chainTo(messages.indexOf(reply), first, messages, (a, b) => a === first || isBelow(a, b));
  const writer = new FormWriter(subject, finder);
  const steps = chain.map((message, i) => {
    const counts = atoms.map(
      (atom) =>
        [
          atom,
          Math.round(64 * (slopes[atom][message] - (i === 0 ? 0 : slopes[atom][chain[i - 1]]))) / 64,
        ] as const,
    );
    const form: Form = Object.fromEntries(
      counts.flatMap(([atom, factor]) =>
        factor > 0 ? [[atom, { parts: [{ factor, term: "1" }], isExact: true }]] : [],
      ),
    );
    const took =
      (messages[message].handled as number) -
      (i === 0 ? request.sent : (messages[chain[i - 1]].handled as number));
    const waits = Math.abs(formAt(subject, finder, form, point) - took) > SLACK * (end - request.sent);
    // The counts of a step that waits include those of earlier rounds, which delayed its timer.
    return { message, term: waits ? "0" : writer.time(form), waits };
  });
  const factor = variableCosts(subject).reduce(
    (most, { name }) => Math.max(most, real.costs[name] / point.costs[name]),
    0,
  );
  return { trace: cut(trace, messages, request.sent, end + MARGIN * (end - request.sent), factor), steps };
}
