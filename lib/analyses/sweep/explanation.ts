/** Explains one request, or the end of a failing run, by repeating the run with an event log. */
import { inspect } from "../../charts/display-symbols.ts";
import type { SpaceTimeOptions } from "../../charts/space-time/input.ts";
import { type SpaceTimeDiagram, spaceTime } from "../../charts/space-time/space-time.ts";
import { DomainError, show, UsageError } from "../../core/errors.ts";
import type { SpaceTime } from "../../core/trace.ts";
import { formatQuantity } from "../../core/units.ts";
import { laterEvent } from "../../measure/estimation/hung-request.ts";
import { EventLog, type LoggedEvent, pendingText } from "../../simulation/inspection/event-log.ts";
import { type AnyProtocol, requireHandlers } from "../../simulation/protocol.ts";
import type { HistoryRow } from "../../simulation/timed/history.ts";
import type { RunResult, SimulateOptions } from "../../simulation/timed/run.ts";

/** The slowest measured request, the first request that got no reply, or a request's ID. */
export type RequestChoice = "slowest" | "unanswered" | number;

/** Repeats one run, with the given protocol and additional options. */
export type Rerun = (protocol: AnyProtocol, options: Partial<SimulateOptions>) => RunResult;

/** Formats events, each with its actions and the resulting state below it. */
export const eventLines = (events: readonly LoggedEvent[], timeText: (time: number) => string): string[] =>
  events.flatMap(({ time, at, trigger, actions, state }) => [
    `${timeText(time).padStart(12)}  ${at}: ${trigger}`,
    ...[...actions, ...(state ? [`state: ${state}`] : [])].map((line) => `${" ".repeat(16)}${line}`),
  ]);

/** The events of one request, with message contents and node states. Print it, or draw its `diagram()`. */
export class Explanation {
  /** One sentence on the request and its outcome. */
  readonly summary: string;
  readonly events: readonly LoggedEvent[];
  readonly trace: SpaceTime;

  constructor(summary: string, events: readonly LoggedEvent[], trace: SpaceTime) {
    this.summary = summary;
    this.events = events;
    this.trace = trace;
  }

  /** Draws the space-time diagram of the events. */
  diagram(options: SpaceTimeOptions = {}): SpaceTimeDiagram {
    return spaceTime(this.trace, options);
  }

  toJSON(): Pick<Explanation, "summary" | "events"> {
    return { summary: this.summary, events: this.events };
  }

  toString(): string {
    const since = (time: number): string => `+${((time - this.trace.from) * 1e3).toFixed(3)} ms`;
    return [this.summary, "", ...eventLines(this.events, since)].join("\n");
  }

  [inspect.custom](): string {
    return this.toString();
  }
}

/** @throws UsageError unless the value selects a request */
export function readRequestChoice(where: string, given: unknown): RequestChoice | undefined {
  if (given === undefined || given === "slowest" || given === "unanswered") return given;
  if (/^\d+$/.test(String(given))) return Number(given);
  throw new UsageError(
    `${where}: request must be slowest, unanswered, or a request's ID, got ${show(given)}`,
  );
}

/** Picks a request. The default is the first unanswered one or, if there is none, the slowest. */
export function chooseRequest(history: RunResult["history"], choice?: RequestChoice): HistoryRow {
  const rows = [...history].sort((a, b) => a.id - b.id);
  const measured = rows.filter((row) => row.measured);
  // Requests after the measured ones are unanswered only because the run ended.
  const last = measured.at(-1)?.id ?? rows.length;
  const unanswered = rows.find(({ outcome, id }) => outcome === "unknown" && id <= last);
  const latency = ({ completed, invoked }: HistoryRow): number => completed - invoked;
  const [slowest] = measured
    .filter(({ outcome }) => outcome === "ok")
    .sort((a, b) => latency(b) - latency(a));
  const found =
    typeof choice === "number"
      ? rows.find(({ id }) => id === choice)
      : choice
        ? { slowest, unanswered }[choice]
        : (unanswered ?? slowest);
  if (found !== undefined) return found;
  if (typeof choice === "number")
    throw new DomainError(`explain: request must be from 0 to ${rows.length - 1}, got ${choice}`);
  throw new DomainError(
    `explain: ${choice === "unanswered" ? "every" : "no"} request of this run was answered`,
  );
}

/** Shortest time that a diagram covers, in seconds. */
export const MIN_WINDOW = 1e-6;

/** Lists the faults and the client's retries, which delay a request without running any of its handlers. */
function circumstances({ spans, marks, messages, processes, from, to }: SpaceTime): LoggedEvent[] {
  const event = (process: number, time: number, trigger: string): LoggedEvent => ({
    time,
    at: processes[process],
    trigger,
    actions: [],
    state: "",
  });
  const faults = spans.filter(({ kind }) => ["down", "paused", "slow", "failing", "isolated"].includes(kind));
  const retries = marks.filter(({ isRetry }) => isRetry);
  const lost = messages.filter(({ fate }) => fate === "lost" || fate === "cut");
  const elected = spans.filter((span) => span.kind === "leads" && faults.length > 0 && span.from > from);
  return [
    ...faults.map((span) => event(span.process, span.from, `is ${span.kind}`)),
    ...elected.map((span) => event(span.process, span.from, "becomes the leader")),
    ...lost.map((one) => event(one.from, one.sent, `its ${one.kind} to ${processes[one.to]} is lost`)),
    ...retries.map(({ process, time, label }) => event(process, time, `sends ${label}`)),
  ].filter(({ time }) => time <= to);
}

export function explainRequest(protocol: AnyProtocol, rerun: Rerun, row: HistoryRow): Explanation {
  requireHandlers("explain", protocol, "result.events() shows what each process waited for");
  const { id, kind, call, key, invoked: from, completed, outcome } = row;
  const log = new EventLog({ request: id, key, from, to: completed });
  const shows = (one: object): boolean =>
    "handle" in one && "id" in one ? one.id === id : log.messages.has(one);
  const run = rerun(log.attach(protocol), { record: { from, to: completed + MIN_WINDOW }, shows });
  const whole = run.trace as SpaceTime;
  const isIdle = outcome === "unknown" && log.pending.length === 0;
  const next = isIdle && log.events.length > 0 ? laterEvent(protocol, rerun, log, run) : undefined;
  const pending = next ? `it was still waiting for ${next.trigger} at ${next.at}` : pendingText(log);
  const end = isIdle && !next ? (log.events.at(-1)?.time ?? from) : whole.to;
  const took = formatQuantity(completed - from, "time", 4);
  const ending = {
    ok: `took ${took}${log.isTruncated ? `; ${pendingText(log)}` : ""}`,
    failed: `was rejected after ${took}`,
    unknown: `got no reply within ${Number.isFinite(completed) ? took : "the run"}; ${log.events.length === 0 ? "it reached no running node" : pending}`,
  }[outcome];
  const name = `${call ?? kind} ${id}`;
  const isLogged = (time: number): boolean => log.events.some((event) => event.time === time);
  const marks = whole.marks.filter(({ kind: what, label, time }) =>
    ["timer", "commit"].includes(what)
      ? isLogged(time)
      : !["invoke", "answer"].includes(what) || `${label} `.startsWith(`${name} `),
  );
  const to = end + 0.05 * (end - from) + MIN_WINDOW;
  const trace = {
    ...whole,
    marks,
    // A state that lasts until the reply must not seem to end there.
    spans: whole.spans.map((span) => (span.to < whole.to || span.kind === "writes" ? span : { ...span, to })),
    title: `${protocol.name}: ${name}`,
    to,
  };
  return new Explanation(
    `${name} of key ${key}, sent at ${formatQuantity(from, "time", 6)}, ${ending}`,
    [...circumstances(trace), ...log.events].sort((a, b) => a.time - b.time),
    trace,
  );
}
