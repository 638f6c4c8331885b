/**
 * Validates a trace for a space-time diagram and builds the view shared by its static and interactive forms.
 */
import { median } from "simple-statistics";
import { checkNames, DomainError, show } from "../../core/errors.ts";
import type { SpaceTime, TraceCut, TraceMark, TraceMessage, TraceSpan } from "../../core/trace.ts";
import { shortened } from "../axis.ts";
import { finite } from "../checks.ts";
import { type FigureText, type FrameText, frameText, TEXT_KEYS } from "../figure-text.ts";
import { tickText } from "../ticks.ts";
import { timeScale } from "./axis.ts";
import { type KindStyles, kindStyles } from "./style.ts";

/** Options for `spaceTime` that override the trace's time window and text. */
export interface SpaceTimeOptions extends Omit<FigureText, "method" | "xLabel" | "yLabel" | "layout"> {
  /**
   * `from` and `to` select a narrower time window, in seconds. The selected window must lie within the
   * trace's window.
   */
  readonly from?: number;
  readonly to?: number;
  /** Message kinds to show. Defaults to all. */
  readonly kinds?: readonly string[];
}

/** A message that overlaps the time window. */
export interface ViewMessage extends TraceMessage {
  /** Index of the message in the trace. */
  readonly index: number;
  /** Arrival time. For a message that never arrived, this is estimated from the link's median delay. */
  readonly end: number;
  /** True if the message's arrival completed a quorum. */
  readonly quorum: boolean;
}

/** A validated trace, filtered to the items that overlap the time window. */
export interface SpaceTimeView {
  /**
   * Styles of the message kinds. `kinds` and `leaders` are computed from the whole trace, so that every time
   * window of the trace uses the same styles.
   */
  readonly kinds: KindStyles;
  readonly leaders: readonly string[];
  /** The legend's text for highlighted messages. */
  readonly highlight: string;
  readonly text: FrameText;
  readonly processes: readonly string[];
  readonly from: number;
  readonly to: number;
  readonly messages: readonly ViewMessage[];
  readonly spans: readonly TraceSpan[];
  readonly marks: readonly TraceMark[];
  readonly cuts: readonly TraceCut[];
}

const WHERE = "spaceTime";
const FATES = [undefined, "lost", "cut", "receiver down", "copy"];
const SPANS = ["down", "paused", "slow", "clock", "failing", "leads", "writes", "isolated"];
const MARKS = ["timer", "commit", "invoke", "answer", "crash", "restart", "command", "violation", "step"];

/** Returns true if the message was dropped before it reached the receiver's handler. */
export function isLost(message: { readonly fate?: TraceMessage["fate"] | undefined }): boolean {
  return message.fate !== undefined && message.fate !== "copy";
}

/** Returns the time of a message's last event, or infinity if it is still in flight. */
function lastEventTime(message: TraceMessage): number {
  if (message.handled !== null) return message.handled;
  if (isLost(message)) return message.arrived ?? message.left;
  return Number.POSITIVE_INFINITY;
}

/**
 * Validates a trace and filters it to the time window.
 *
 * @throws DomainError if the window is empty, a process is unknown, or a time is not finite or is outside the
 *   trace's window
 * @throws UsageError for an unknown option
 */
export function viewOfTrace(trace: SpaceTime, options: SpaceTimeOptions = {}): SpaceTimeView {
  if (trace === null || typeof trace !== "object")
    throw new DomainError(`${WHERE}: trace must be a space-time trace of a run, got ${show(trace)}`);
  checkWindow("trace", trace.from, trace.to);
  checkProcesses(trace.processes);
  checkParts(trace);
  const { from = trace.from, to = trace.to, kinds, ...textOptions } = options;
  checkWindow("window", from, to);
  if (from < trace.from || to > trace.to)
    throw new DomainError(
      `${WHERE}: window must be within the trace's window, ${trace.from} to ${trace.to} s, got ${show([from, to])}`,
    );
  checkKinds(kinds, trace.messages);
  const quorum = new Set(trace.quorumEdges);
  const endOf = flightEnds(trace);
  const messages = trace.messages
    .map((message, index) => ({ ...message, index, end: endOf(message), quorum: quorum.has(index) }))
    .filter((m) => m.sent <= to && lastEventTime(m) >= from && (kinds?.includes(m.kind) ?? true));
  // Exclude spans that only touch the edge of the window. Treat zero-length spans as instants.
  const within = (span: TraceSpan | TraceCut) =>
    span.from === span.to ? span.from >= from && span.to <= to : span.from < to && span.to > from;
  const shown = {
    kinds: kindStyles(trace.messages),
    leaders: leadersOf(trace.spans),
    highlight: trace.highlight ?? "completed a quorum",
    processes: trace.processes,
    from,
    to,
    messages,
    spans: trace.spans.filter(within),
    marks: trace.marks.filter((mark) => mark.time >= from && mark.time <= to),
    cuts: trace.cuts.filter(within),
  };
  return { ...shown, text: textOf(trace, textOptions, shown) };
}

/** Returns the distinct labels of leadership spans, in time order. */
function leadersOf(spans: readonly TraceSpan[]): string[] {
  const led = spans.filter((span) => span.kind === "leads").sort((a, b) => a.from - b.from);
  return [...new Set(led.map((span) => span.label))];
}

function textOf(
  trace: SpaceTime,
  textOptions: Partial<FigureText>,
  shown: Omit<SpaceTimeView, "text">,
): FrameText {
  const text = {
    ...(trace.note === undefined ? {} : { note: trace.note }),
    ...(trace.warning === undefined ? {} : { warning: trace.warning }),
    subtitle: summary(shown),
    ...textOptions,
    title: textOptions.title ?? trace.title,
  };
  // The axes are always time and process, so they cannot be relabeled.
  const known = TEXT_KEYS.filter((key) => !["method", "xLabel", "yLabel", "layout"].includes(key));
  checkNames(WHERE, "option", Object.keys(text), known);
  return frameText(WHERE, text);
}

/** Returns a one-line summary of the window, used as the default subtitle. */
function summary({ messages, spans, marks, from, to }: Omit<SpaceTimeView, "text">): string {
  const scale = timeScale(from, to);
  const bytes = messages.reduce((sum, message) => sum + message.bytes, 0);
  const count = (n: number, one: string, many = `${one}s`) => (n === 0 ? "" : `${n} ${n === 1 ? one : many}`);
  const of = (kind: TraceMark["kind"]) => marks.filter((mark) => mark.kind === kind).length;
  return [
    scale.lengthText,
    `${messages.length === 0 ? "no messages" : count(messages.length, "message")}${bytes > 0 ? `, ${bytesText(bytes)}` : ""}`,
    count(messages.filter(isLost).length, "never handled", "never handled"),
    count(leadersOf(spans).length, "leader"),
    count(of("crash"), "crash", "crashes"),
    count(of("violation"), "violation"),
  ]
    .filter((part) => part !== "")
    .join(" · ");
}

/** Formats a byte count in B, kB, or MB. */
export function bytesText(bytes: number): string {
  const [unit, factor] =
    bytes >= 1e6 ? (["MB", 1e6] as const) : bytes >= 1e4 ? (["kB", 1e3] as const) : (["B", 1] as const);
  return `${tickText(shortened(bytes / factor))} ${unit}`;
}

function checkWindow(label: string, from: number, to: number): void {
  const start = finite(WHERE, `${label} from`, from);
  const end = finite(WHERE, `${label} to`, to);
  if (!(start < end))
    throw new DomainError(`${WHERE}: ${label} from must be before to, got ${show(start)} to ${show(end)}`);
}

function checkProcesses(processes: readonly string[]): void {
  if (!Array.isArray(processes) || processes.length === 0)
    throw new DomainError(`${WHERE}: processes must contain at least one name, got ${show(processes)}`);
  processes.forEach((name, i) => {
    if (typeof name !== "string" || name.trim() === "")
      throw new DomainError(`${WHERE}: processes[${i}] must be a name, got ${show(name)}`);
  });
}

function checkKinds(kinds: readonly string[] | undefined, messages: readonly TraceMessage[]): void {
  if (kinds === undefined) return;
  if (!Array.isArray(kinds) || kinds.length === 0)
    throw new DomainError(`${WHERE}: kinds must contain at least one message kind, got ${show(kinds)}`);
  checkNames(WHERE, "message kind", kinds, [...new Set(messages.map((message) => message.kind))]);
}

function checkParts(trace: SpaceTime): void {
  const n = trace.processes.length;
  const process = (name: string, value: number) => {
    if (!Number.isInteger(value) || value < 0 || value >= n)
      throw new DomainError(`${WHERE}: ${name} must be a process index, 0 to ${n - 1}, got ${show(value)}`);
  };
  const checkOverlap = (name: string, from: number, to: number) => {
    if (!(from <= trace.to && to >= trace.from))
      throw new DomainError(
        `${WHERE}: ${name} must overlap the window ${trace.from} to ${trace.to} s, got ${show(from)}${from === to ? "" : ` to ${show(to)}`}`,
      );
  };
  const checkOneOf = (name: string, value: string, known: readonly (string | undefined)[]) => {
    if (!known.includes(value))
      throw new DomainError(`${WHERE}: ${name} has an unknown value, got ${show(value)}`);
  };
  const checkSpan = (name: string, { from, to }: { readonly from: number; readonly to: number }) => {
    if (!(finite(WHERE, `${name}.from`, from) <= finite(WHERE, `${name}.to`, to)))
      throw new DomainError(`${WHERE}: ${name} must not end before it begins, got ${from} to ${to}`);
    checkOverlap(name, from, to);
  };
  trace.messages.forEach((message, i) => {
    // A trace may have 100,000 messages, so build error text only for those that fail the fast check.
    if (isValidMessage(message, trace)) return;
    process(`messages[${i}].from`, message.from);
    process(`messages[${i}].to`, message.to);
    if (!FATES.includes(message.fate)) checkOneOf(`messages[${i}].fate`, String(message.fate), []);
    checkMessage(`messages[${i}]`, message);
    checkOverlap(`messages[${i}]`, message.sent, lastEventTime(message));
  });
  trace.spans.forEach((span, i) => {
    process(`spans[${i}].process`, span.process);
    checkOneOf(`spans[${i}].kind`, span.kind, SPANS);
    checkSpan(`spans[${i}]`, span);
  });
  trace.marks.forEach((mark, i) => {
    process(`marks[${i}].process`, mark.process);
    checkOneOf(`marks[${i}].kind`, mark.kind, MARKS);
    checkOverlap(`marks[${i}].time`, finite(WHERE, `marks[${i}].time`, mark.time), mark.time);
  });
  trace.cuts.forEach((cut, i) => {
    checkSpan(`cuts[${i}]`, cut);
    for (const link of cut.links) for (const end of link) process(`cuts[${i}].links`, end);
  });
  for (const edge of trace.quorumEdges) {
    if (trace.messages[edge]?.arrived == null)
      throw new DomainError(
        `${WHERE}: quorumEdges must be indexes of messages that arrived, got ${show(edge)}`,
      );
  }
}

function checkMessage(name: string, message: TraceMessage): void {
  const { kind, bytes, sent, left, arrived, handled } = message;
  if (typeof kind !== "string" || kind === "")
    throw new DomainError(`${WHERE}: ${name}.kind must be a name, got ${show(kind)}`);
  if (!(bytes >= 0 && Number.isFinite(bytes)))
    throw new DomainError(`${WHERE}: ${name}.bytes must be >= 0, got ${show(bytes)}`);
  if (arrived === null && handled !== null)
    throw new DomainError(
      `${WHERE}: ${name}.handled must be null if the message never arrived, got ${handled}`,
    );
  const times = Object.entries({ sent, left, arrived, handled });
  let before = Number.NEGATIVE_INFINITY;
  for (const [key, time] of times) {
    if (time === null && (key === "arrived" || key === "handled")) continue;
    if (finite(WHERE, `${name}.${key}`, time) < before)
      throw new DomainError(
        `${WHERE}: ${name} must have sent <= left <= arrived <= handled, got ${show(times.map(([, t]) => t))}`,
      );
    before = time ?? before;
  }
}

/**
 * Fast validity check. Applies the same rules as `checkParts` and `checkMessage` without building error text.
 */
function isValidMessage(message: TraceMessage, trace: SpaceTime): boolean {
  const { from, to, kind, bytes, sent, left } = message;
  const arrived = message.arrived ?? left;
  const handled = message.handled ?? arrived;
  const n = trace.processes.length;
  return (
    Number.isInteger(from) &&
    from >= 0 &&
    from < n &&
    Number.isInteger(to) &&
    to >= 0 &&
    to < n &&
    typeof kind === "string" &&
    kind !== "" &&
    bytes >= 0 &&
    bytes < Number.POSITIVE_INFINITY &&
    Number.NEGATIVE_INFINITY < sent &&
    sent <= left &&
    left <= arrived &&
    arrived <= handled &&
    handled < Number.POSITIVE_INFINITY &&
    (message.arrived !== null || message.handled === null) &&
    FATES.includes(message.fate) &&
    sent <= trace.to &&
    lastEventTime(message) >= trace.from
  );
}

/**
 * Returns a function that gives the time at which a message's arrow ends. A message that never arrived is
 * assumed to take the median delay of its link, or else of all links. A message still in flight ends past the
 * window.
 */
function flightEnds(trace: SpaceTime): (message: TraceMessage) => number {
  const byLink = new Map<number, number[]>();
  const all: number[] = [];
  const link = (message: TraceMessage) => message.from * trace.processes.length + message.to;
  for (const message of trace.messages) {
    if (message.arrived === null || message.from === message.to) continue;
    const list = byLink.get(link(message)) ?? [];
    byLink.set(link(message), list);
    list.push(message.arrived - message.left);
    all.push(message.arrived - message.left);
  }
  const usual = new Map([...byLink].map(([key, list]) => [key, median(list)]));
  const span = trace.to - trace.from;
  const otherwise = all.length === 0 ? 0.05 * span : median(all);
  return (message) => {
    if (message.arrived !== null) return message.arrived;
    const guess = message.left + (usual.get(link(message)) ?? otherwise);
    return isLost(message) ? guess : Math.max(guess, trace.to + 0.02 * span);
  };
}
