/** Gives what the processes of one run did, as rows and as a timeline. */
import type { Chart } from "../../charts/chart.ts";
import { type LaneBar, lanesFigure } from "../../charts/figures/lanes.ts";
import { checkNames, DomainError, UsageError } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { formatQuantity, parseQuantity, type TimeInput } from "../../core/units.ts";
import { type TracedTask, tracedRun } from "../../measure/estimation/traced-run.ts";
import { type PointSelector, readSelector } from "../../measure/planning/point-selector.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { mapLocations } from "../../protocols/handler-error.ts";
import { findProtocol } from "../../protocols/index.ts";
import { ownProtocol } from "../../protocols/registry.ts";
import type { ResultData } from "../../results/result-data.ts";
import { wholeOf } from "../../results/row-parts.ts";
import { keptProtocol } from "../../runs/code/protocol-code.ts";
import type { ProcessEvent } from "../../simulation/processes/tracer.ts";
import { profileOf } from "../../simulation/profile.ts";
import type { SimulateOptions } from "../../simulation/timed/run.ts";
import type { FigureWords } from "../plots/figure-text.ts";
import { digits, shownAs, TextTable } from "../tables/text-table.ts";
import { Replayer } from "./replayer.ts";

/** The part of a run whose events are wanted. */
export interface EventRange {
  /** The range of simulated time. Defaults to the whole run, with its warm-up. */
  readonly from?: TimeInput;
  readonly to?: TimeInput;
  /** The most events. The first ones are kept. Defaults to 1,000. */
  readonly limit?: number;
}

/** Options of `StudyResult.events`. */
export interface EventOptions<P = PointShape> extends EventRange {
  /** Selects the point, if the result has several. */
  readonly where?: PointSelector<P>;
  /** The index of the run. Defaults to 0. */
  readonly run?: number;
}

/** The events of a run in the order of their start. They display as a table. */
export type ProcessEvents = ProcessEvent[] & {
  /** Says where the limit or an error ended the list, and why a process is stuck. */
  readonly notes: readonly string[];
  /** Draws a lane for each of the first 30 processes. */
  plot(options?: FigureWords): Chart;
};

export const RANGE_KEYS: readonly string[] = ["from", "to", "limit"];
const MAX_EVENTS = 1e6;
const MAX_LANES = 30;
const MAX_SHOWN = 60;
const FORMS: Readonly<Record<string, readonly [form: LaneBar["form"], words: string]>> = {
  hold: ["thick", "holds"],
  queue: ["medium", "waits for"],
  take: ["medium", "waits for"],
  put: ["medium", "waits for"],
  rejected: ["cross", "rejected by"],
};

function tableOf(events: readonly ProcessEvent[], notes: readonly string[], unit: string): TextTable {
  const textOf = (value: number | string): string =>
    typeof value === "string" ? value : Number.isNaN(value) ? "" : digits(value, 7);
  const keys = (["time", "until", "process", "request", "node", "wait", "resource", "line"] as const).filter(
    (key) => key === "time" || events.some((one) => textOf(one[key]) !== ""),
  );
  const columns = keys.map((key) => ({
    heading: ["time", "until"].includes(key) ? key + unit : key,
    align: "left" as const,
  }));
  const cells = events.slice(0, MAX_SHOWN).map((one) => keys.map((key) => textOf(one[key])));
  return new TextTable(columns, cells, events, [
    `${cells.length} of ${events.length} events are shown`,
    ...notes,
  ]);
}

function timelineOf(
  events: readonly ProcessEvent[],
  [from, end]: readonly number[],
  hasRounds: boolean,
  words: FigureWords,
): Chart {
  if (events.length === 0)
    throw new UsageError("plot needs at least 1 event, got none; widen the range of time");
  const all = [...new Set(events.map(({ process }) => process))];
  const lanes = new Set(all.slice(0, MAX_LANES));
  // Beyond the start of a process that has no lane, the figure would show a resource as idle.
  const next = events.find(({ process }) => !lanes.has(process))?.time ?? end;
  const to = next > Math.max(from, events[0].time) ? next : end;
  const bars = events
    .filter(({ process, time }) => lanes.has(process) && time <= to)
    .map(({ process, time, until, wait, resource }): LaneBar => {
      const [form, verb] = FORMS[wait] ?? ["thin"];
      const kind = verb ? `${verb} ${resource}` : "other wait";
      return {
        lane: process,
        from: Math.max(from, time),
        to: until < to ? until : to,
        kind,
        form,
        group: verb ? resource : "",
      };
    });
  const subtitle =
    all.length > MAX_LANES && `The first ${MAX_LANES} of ${all.length} processes in the events`;
  const x = hasRounds ? { name: "round" } : { name: "time", dimension: "time" as const };
  return lanesFigure({ title: "Processes of one run", subtitle, ...words, x, bars });
}

/** Simulates a run up to the end of the range. An error in a process ends the list, and becomes a note. */
export function eventsOf(
  where: string,
  task: TracedTask,
  options: SimulateOptions,
  range: EventRange,
): ProcessEvents {
  const from = parseQuantity(`${where}: from`, range.from ?? 0, "time");
  const to =
    range.to === undefined ? Number.POSITIVE_INFINITY : parseQuantity(`${where}: to`, range.to, "time");
  const limit = checkNumber(where, "limit", range.limit ?? 1000, {
    dimension: "one",
    integer: true,
    min: 1,
    max: MAX_EVENTS,
  });
  if (to < from) throw new DomainError(`${where}: to must be >= from, got ${from} s to ${to} s`);
  const { tracer, run, error } = tracedRun(task, options, { events: { from, to, limit } });
  if (!tracer)
    throw (
      error ??
      new UsageError(
        `${where} needs processes, but ${task.system.protocol} has handlers; use explain or a space-time diagram`,
      )
    );
  const own = ownProtocol(task.system.protocol);
  const code = own && keptProtocol(own).code;
  const inSource = (message: string): string =>
    code && "text" in code ? mapLocations({ name: "", message }, code) : message;
  const { cutAt, isEnded, now } = tracer;
  const notes = [
    ...(cutAt === null
      ? []
      : [
          `The limit of ${limit} events ends the list at ${formatQuantity(cutAt, "time")}; set from, to, or limit`,
        ]),
    ...(error && !isEnded
      ? [`The run failed at ${formatQuantity(now, "time")}: ${(error as Error).message}`]
      : []),
    ...[run?.stuck ?? [], Object.values(run?.findings ?? {})]
      .flat()
      .map((text) => `Warning: ${inSource(text)}`),
  ];
  if (error && !isEnded) console.error(`${where}: ${notes.at(-1)}`);
  const events = tracer.events().map((one) => ({ ...one, line: inSource(one.line) }));
  const { hasRounds } = profileOf(findProtocol(task.system.protocol));
  return Object.defineProperties(
    shownAs(events, () => tableOf(events, notes, hasRounds ? "" : " [s]")),
    {
      notes: { value: notes },
      plot: {
        value: (words: FigureWords = {}) =>
          timelineOf(events, [from, Math.min(to, cutAt ?? now)], hasRounds, words),
      },
    },
  ) as ProcessEvents;
}

/** Implements `StudyResult.events`. */
export function resultEvents(result: ResultData, options: EventOptions<never>): ProcessEvents {
  const where = "events";
  checkNames(where, "option", Object.keys(options), [...RANGE_KEYS, "where", "run"]);
  const keeps = readSelector(`${where}: where`, options.where ?? {}, (key) => result.study.unitOf(key));
  const [row, ...others] = new Set(result.rows.filter(({ point }) => keeps(point)).map(wholeOf));
  if (row === undefined || others.length > 0)
    throw new UsageError(`${where}: where must select 1 point, got ${row ? others.length + 1 : 0}`);
  const max = Math.max(0, row.replications - 1);
  const run = checkNumber(where, "run", options.run ?? 0, { dimension: "one", integer: true, min: 0, max });
  const replayer = new Replayer(where, { result, row });
  replayer.confirm([run]);
  for (const doubt of replayer.doubts) console.error(`${where}: ${doubt}`);
  return replayer.within(() => eventsOf(where, replayer.task, replayer.options(run), options));
}
