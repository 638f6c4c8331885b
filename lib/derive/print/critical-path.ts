/** Follows one request through the cluster, and finds the term that each message adds to its latency. */

import type { SpaceTime, TraceMessage } from "../../core/trace.ts";
import { number, type Term } from "../algebra/terms.ts";
import { FormTerms } from "../terms/form-terms.ts";
import { formOfItems, tallyOf } from "../terms/items.ts";
import type { Structure } from "../terms/structure.ts";
import { type Hop, stepsOf } from "../trace/hops.ts";
import { isSameTime, type Use } from "../trace/ledger.ts";
import { Splitter } from "../trace/pieces.ts";
import { evenGaps, type Probed, probe } from "../trace/probe.ts";
import { rolesAt } from "../trace/roles.ts";
import { GOLDEN_RATIO } from "../trace/screening.ts";
import { quietGap, shrunk, variableCosts } from "../trace/slopes.ts";
import type { Point } from "../trace/subject.ts";

/** A step of the critical path. */
export interface PathStep {
  /** Index in the trace of the message that ends it. */
  readonly message: number;
  readonly hop: Hop;
  /** Its time at this cluster size. */
  readonly term: Term;
  /** True if it follows a wait for a timer, which the term does not show. */
  readonly waits: boolean;
}

export interface CriticalPath {
  /** The request's messages. Time starts when the request is sent. */
  readonly trace: SpaceTime;
  readonly steps: readonly PathStep[];
}

/** Number of requests, of which the last is followed. The others warm the protocol up. */
const REQUESTS = 3;
/** Empty space around the request, as a fraction of its latency. */
const MARGIN = 0.05;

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

/** Traces one read (`reads` = 1) or write (0) at the operating point. */
export function criticalPath({ screened, finder }: Structure, reads: number): CriticalPath {
  const { subject, behavior, typical } = screened;
  const real: Point = behavior === "timed" ? typical : { ...subject.at, reads };
  const given = { ...real, payload: Math.max(1, real.payload) };
  const point = behavior === "timed" ? given : shrunk(subject, given);
  const gap = behavior === "timed" ? 2 * GOLDEN_RATIO * screened.latency : quietGap(subject, point);
  const traceAt = (at: Point): Probed =>
    probe(subject, at, {
      gaps: evenGaps(REQUESTS, gap),
      latency: gap,
      record: true,
      book: { longestTimer: gap },
    });
  const { trace, booked } = traceAt(point);
  const splitter = new Splitter(subject, point);
  splitter.learn(booked, point, (other) => traceAt(other).booked);
  const last = booked[booked.length - 1];
  const { messages: all } = trace as SpaceTime;
  const reply = all
    .filter(({ to, kind }) => to >= point.shape.nodes && kind === "answer")
    .at(-1) as TraceMessage;
  const start = last.start.end;
  const end = reply.handled as number;
  const messages = all.filter(({ sent }) => sent >= start && sent <= end);
  const indexOf = ({ activity, node, end: arrival }: Use): number =>
    activity === "delay"
      ? messages.findIndex(({ from, arrived }) => from === node && isSameTime(arrived ?? Number.NaN, arrival))
      : -1;
  const { steps, isWhole } = stepsOf(last, rolesAt(subject, point));
  const terms = new FormTerms(finder);
  const found = steps.map(({ hop, uses }, i): PathStep => {
    const tally = tallyOf([uses.flatMap((use) => splitter.piecesOf(use, point))], false);
    const items = [...tally.values()].map((item) => ({
      ...item,
      count: number(item.count.value),
      payloads: number(item.payloads),
      bytes: number(item.bytes),
    }));
    const message = uses.length === 0 ? -1 : indexOf(uses[uses.length - 1]);
    const term = terms.time(formOfItems(subject, items));
    return {
      message: message < 0 ? messages.indexOf(reply) : message,
      hop,
      term,
      waits: i === 0 && !isWhole,
    };
  });
  const factor = variableCosts(subject).reduce(
    (most, { name }) => Math.max(most, real.costs[name] / point.costs[name]),
    0,
  );
  return {
    trace: cut(trace as SpaceTime, messages, start, end + MARGIN * (end - start), factor),
    steps: found,
  };
}
