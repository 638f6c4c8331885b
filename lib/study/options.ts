/** How a study is run: every option checked, defaults filled in. */
import {
  DomainError,
  refuseMisplaced,
  refuseUnknown,
  show,
  UsageError,
  unknownName,
} from "../core/errors.ts";
import { checkNumber, type NumberParameter } from "../core/parameters.ts";
import { parseQuantity, type TimeInput } from "../core/units.ts";
import { checkSeed } from "../runs/seeds.ts";
import type { MeasureReference } from "./estimation/measures.ts";
import { hasQuantiles, quantileLabel, readMeasure, referenceText } from "./estimation/measures.ts";
import { checkListeners, readWorkers } from "./job-options.ts";
import { MAX_POINTS } from "./points.ts";
import type { ProgressReport } from "./progress.ts";

/** How the warm-up is cut: so many operations, or as many as MSER-5 finds in pilots of each point. */
export type WarmUp = { readonly rule: "fixed"; readonly operations: number } | { readonly rule: "mser-5" };

/** What `run` takes. Only the seed has no default. */
export interface RunOptions {
  /** Whole number from 0 to 2^53 − 1; the same seed gives the same bytes. */
  readonly seed: number;
  /**
   * Largest relative half-width of the intervals of `measure`; default 0.05. A verdict of `agrees` needs the whole
   * interval inside the tolerance: with half of the tolerance as precision, few points stay undecided.
   */
  readonly precision?: number;
  /** Level of the intervals; default 0.95. */
  readonly level?: number;
  /** Independent runs of each point before its precision is checked, at least 5; default 5. */
  readonly minRuns?: number;
  /** Largest number of runs of a point, whatever its precision; default 200, fewer if runs are longer. */
  readonly maxRuns?: number;
  /** The same as `minRuns`. */
  readonly minReplications?: number;
  /** The same as `maxRuns`. */
  readonly maxReplications?: number;
  /**
   * Operations measured per run. Defaults to 5000, or more to cover five of the longest round trips and service times,
   * twenty rounds of a closed load, twenty bursts, an autoscaler's reaction, or many servers. If that proves too short,
   * a point gets 4 or 16 times as many. With fewer than 10, each run is a single event without a warm-up.
   */
  readonly operations?: number;
  /**
   * Starts with short runs of this many operations. A point ends if they give the means as precisely as asked; otherwise it
   * restarts with runs of full length. This saves most where latencies vary little. Quantiles become less precise, and need a
   * minimum: 500 for p99. Default: none.
   */
  readonly minOperations?: number;
  /**
   * The start of each run, which is not measured. Defaults to 1000 operations, or more to cover three of the longest
   * round trips and service times, four rounds of a closed load, five bursts, the filling of caches, or an autoscaler's
   * reaction. It grows with `operations`.
   */
  readonly warmUp?: WarmUp;
  /**
   * Number of threads; 1 runs in this thread. Default: all cores, or 1 if the study takes less than about half a second.
   */
  readonly workers?: number | "all";
  /**
   * Where to simulate: `threads` of this machine (default), or on all machines that run `npx protolab worker` with the same
   * Redis: `redis://:PASSWORD@HOST:PORT`, `rediss://` for TLS. The bytes are the same.
   */
  readonly on?: string;
  /** Follows every operation and reports where its time was spent (slower); default false. */
  readonly attribution?: boolean;
  /**
   * false: the answers to clients are neither recorded nor checked, and every table and figure says so. Invariants and claims
   * are still checked. Default true.
   */
  readonly histories?: boolean;
  /**
   * Saves every run to this file as soon as it is finished. If the study was killed, start it again: it continues where it
   * stopped and ends with the same bytes. Default: none.
   */
  readonly journal?: string;
  /** `"3/8"`: simulates only part 3 of 8 of the points; journals merge the parts. Default: all points. */
  readonly part?: `${number}/${number}`;
  /** Receives warnings about the journal and the workers; default: standard error. */
  readonly warn?: (line: string) => void;
  /** Quantiles of latencies; default 0.5, 0.9 and 0.99. */
  readonly quantiles?: readonly number[];
  /** Called as runs finish, instead of the progress line. */
  readonly onProgress?: (report: ProgressReport) => void;
  /** false: no progress line. */
  readonly progress?: boolean;
  /** Stops the study. You get the finished points, as a result with `complete: false`. */
  readonly signal?: AbortSignal;
  /** Limit on the events of one run; default 10^8. */
  readonly maxEvents?: number;
  /**
   * Without a workload: simulated time after which an event that has not happened counts as "never". Protocols without such
   * events run for this long. Default: ten minutes after the last fault.
   */
  readonly horizon?: TimeInput;
  /**
   * The measure that `precision` applies to; tables and charts show it first: `commitLatency`, `clientLatency.p99`, or several.
   * Times from a fault on are measures, too: `leaderElectedAfterCrash`, `everyoneServedAfterPartitionEnd`. Default: `commitLatency`;
   * if clients are remote from the node that they ask, first `clientLatency`.
   */
  readonly measure?: string | readonly string[];
  /** Uses the same random numbers at every point, to compare designs pair by pair; default false. */
  readonly commonRandomNumbers?: boolean;
  /**
   * true: removes the noise of arrivals, service and disk writes, whose means are known, from mean latencies, at points where
   * that saves operations. Tables say so, and rows keep the plain means. For Poisson loads without faults. Default false: the
   * numbers stay the same as in earlier versions.
   */
  readonly controlVariate?: boolean;
  /** Largest grid, before filters; default 10^6. */
  readonly maxPoints?: number;
}

/** Options as a run uses them. */
export interface RunSettings {
  readonly seed: number;
  readonly precision: number;
  readonly level: number;
  readonly minReplications: number;
  readonly maxReplications: number;
  readonly operations: number | null;
  /** Absent: replications have their full length from the beginning. */
  readonly minOperations?: number;
  readonly warmUp: WarmUp | null;
  /** null: decided by the size of the study. */
  readonly workers: number | null;
  readonly attribution: boolean;
  readonly histories: boolean;
  readonly quantiles: readonly number[];
  readonly maxEvents: number;
  /** Seconds; absent: by the faults of each system. */
  readonly horizon?: number;
  /** null: the study's own. */
  readonly measures: readonly MeasureReference[] | null;
  readonly commonRandomNumbers: boolean;
  /** Absent: no. */
  readonly controlVariate?: true;
  readonly maxPoints: number;
}

const KEYS: readonly (keyof RunOptions)[] = [
  "seed",
  "precision",
  "level",
  "minRuns",
  "maxRuns",
  "minReplications",
  "maxReplications",
  "operations",
  "minOperations",
  "warmUp",
  "workers",
  "on",
  "attribution",
  "histories",
  "journal",
  "part",
  "warn",
  "quantiles",
  "onProgress",
  "progress",
  "signal",
  "maxEvents",
  "horizon",
  "measure",
  "commonRandomNumbers",
  "controlVariate",
  "maxPoints",
];
const WHERE = "study";
const DEFAULT_QUANTILES = [0.5, 0.9, 0.99];
/** Values that must lie beyond a quantile in every replication, as `sectionedQuantile` asks. */
const LEAST_BEYOND = 5;
/** Operations of one replication; pilots, which tell the warm-up, keep their latencies in order, eight bytes each. */
export const MOST_OPERATIONS = 1e8;

function number(name: string, value: unknown, rule: Omit<NumberParameter, "dimension" | "meaning">): number {
  return checkNumber(WHERE, name, value, { dimension: "one", meaning: name, ...rule });
}

function flag(name: string, value: unknown, otherwise = false): boolean {
  if (value === undefined) return otherwise;
  if (typeof value !== "boolean")
    throw new DomainError(`${WHERE}: ${name} must be true or false, got ${show(value)}`);
  return value;
}

/** Checks the options of a run and fills in defaults. */
export function readRunOptions(given: RunOptions): RunSettings {
  if (given === null || typeof given !== "object")
    throw new UsageError(`${WHERE}: run needs options with a seed, got ${show(given)}`);
  refuseMisplaced(WHERE, "option", given, KEYS);
  if (given.seed === undefined)
    throw new UsageError(`${WHERE}: seed is missing (a whole number from 0 to 2^53 - 1)`);
  checkListeners(WHERE, given);
  const { minReplications, maxReplications } = readRuns(given);
  const operations =
    given.operations === undefined
      ? null
      : number("operations", given.operations, { integer: true, min: 1, max: MOST_OPERATIONS });
  const { minOperations } = given;
  if (minOperations !== undefined)
    number("minOperations", minOperations, { integer: true, min: 100, max: operations ?? MOST_OPERATIONS });
  return {
    seed: checkSeed(given.seed),
    precision: number("precision", given.precision ?? 0.05, { above: 0, below: 1 }),
    level: number("level", given.level ?? 0.95, { above: 0, below: 1 }),
    minReplications,
    maxReplications,
    operations,
    ...(minOperations === undefined ? {} : { minOperations }),
    warmUp: given.warmUp === undefined ? usualWarmUp(operations) : readWarmUp(given.warmUp),
    workers: readWorkers(WHERE, given.workers),
    attribution: flag("attribution", given.attribution),
    histories: flag("histories", given.histories, true),
    quantiles: readQuantiles(given.quantiles, operations),
    maxEvents: number("maxEvents", given.maxEvents ?? 1e8, { integer: true, min: 1 }),
    ...(given.horizon === undefined ? {} : { horizon: readHorizon(given.horizon) }),
    measures: given.measure === undefined ? null : readMeasures(given),
    commonRandomNumbers: flag("commonRandomNumbers", given.commonRandomNumbers),
    ...(flag("controlVariate", given.controlVariate) ? { controlVariate: true } : {}),
    maxPoints: number("maxPoints", given.maxPoints ?? MAX_POINTS, { integer: true, min: 1 }),
  };
}

/** How many runs a point gets. Errors use the names that were given. */
function readRuns(given: RunOptions): Pick<RunSettings, "minReplications" | "maxReplications"> {
  const least = oneName(given, "minRuns", "minReplications");
  const most = oneName(given, "maxRuns", "maxReplications");
  const rule = { integer: true, min: 5 } as const;
  const minReplications = number(least, given[least] ?? 5, rule);
  const maxReplications = number(most, given[most] ?? Math.max(200, minReplications), rule);
  if (minReplications > maxReplications)
    throw new DomainError(`${WHERE}: ${least} ${minReplications} must be <= ${most} ${maxReplications}`);
  return { minReplications, maxReplications };
}

/** The name under which an option with two names was given. */
function oneName<K extends keyof RunOptions>(given: RunOptions, usual: K, other: K): K {
  if (given[other] === undefined) return usual;
  if (given[usual] === undefined) return other;
  throw new UsageError(`${WHERE}: ${usual} must be given without ${other}, its other name, got both`);
}

/** Runs of fewer operations are events by themselves, such as one job under one fault, and no part of a steady state. */
export const LEAST_STEADY = 10;

const usualWarmUp = (operations: number | null): WarmUp | null =>
  operations === null || operations >= LEAST_STEADY ? null : { rule: "fixed", operations: 0 };

function readHorizon(given: TimeInput): number {
  const seconds = parseQuantity(`${WHERE}: horizon`, given, "time");
  return checkNumber(WHERE, "horizon", seconds, { dimension: "time", above: 0, meaning: "horizon" });
}

function readWarmUp(given: WarmUp): WarmUp {
  if (given === null || typeof given !== "object")
    throw new DomainError(
      `${WHERE}: warmUp must be { rule: "fixed", operations } or { rule: "mser-5" }, got ${show(given)}`,
    );
  const keys = Object.getOwnPropertyNames(given);
  if (given.rule === "mser-5") {
    refuseUnknown(WHERE, "key of warmUp", keys, ["rule"]);
    return { rule: "mser-5" };
  }
  if (given.rule !== "fixed")
    throw unknownName(WHERE, "warm-up rule", String((given as { rule: unknown }).rule), ["fixed", "mser-5"]);
  refuseUnknown(WHERE, "key of warmUp", keys, ["rule", "operations"]);
  return {
    rule: "fixed",
    operations: number("operations of warmUp", given.operations, {
      integer: true,
      min: 0,
      max: MOST_OPERATIONS,
    }),
  };
}

function readQuantiles(given: readonly number[] | undefined, operations: number | null): number[] {
  const fits = (p: number): boolean =>
    operations === null || operations * Math.min(p, 1 - p) >= LEAST_BEYOND - 1e-9;
  if (given === undefined) return DEFAULT_QUANTILES.filter(fits);
  if (!Array.isArray(given))
    throw new DomainError(`${WHERE}: quantiles must be a list such as [0.5, 0.99], got ${show(given)}`);
  const list = given.map((p) => number("quantile", p, { above: 0, below: 1 }));
  for (const p of list) {
    if (fits(p)) continue;
    const least = Math.ceil(LEAST_BEYOND / Math.min(p, 1 - p) - 1e-9);
    throw new DomainError(
      `${WHERE}: operations must be >= ${least} for quantile ${p}, got ${show(operations)}`,
    );
  }
  return [...new Set(list)].sort((a, b) => a - b);
}

function readMeasures(given: RunOptions): MeasureReference[] {
  const texts = typeof given.measure === "string" ? [given.measure] : given.measure;
  if (!Array.isArray(texts) || texts.length === 0)
    throw new DomainError(`${WHERE}: measure must name at least 1 measure, got ${show(given.measure)}`);
  return texts.map((text: unknown) => readMeasure(WHERE, text));
}

/**
 * The quantiles to compute: those asked for, and those that a measure or a comparison refers to.
 *
 * @throws DomainError when a reference is to a quantile for which a replication is too short
 */
export function quantilesWith(settings: RunSettings, references: readonly MeasureReference[]): number[] {
  const labels = new Map(settings.quantiles.map((p) => [quantileLabel(p), p]));
  const extra = references
    .filter(({ measure, statistic }) => statistic !== "mean" && hasQuantiles(measure))
    .filter(({ statistic }) => !labels.has(statistic))
    .map((reference) => {
      const p = Number((Number(reference.statistic.slice(1)) / 100).toPrecision(12));
      if (settings.operations !== null && settings.operations * Math.min(p, 1 - p) < LEAST_BEYOND - 1e-9)
        throw new DomainError(
          `${WHERE}: operations must be >= ${Math.ceil(LEAST_BEYOND / Math.min(p, 1 - p) - 1e-9)} for ${referenceText(reference)}, got ${settings.operations}`,
        );
      return p;
    });
  return [...new Set([...settings.quantiles, ...extra])].sort((a, b) => a - b);
}

/** Combines a scenario's options with those of a call. Stating a number of runs or a precision replaces the default number. */
export function overriding(defaults: Partial<RunOptions>, stated: RunOptions): RunOptions {
  const { minReplications: _, maxReplications: __, ...others } = defaults;
  const setsRuns = Object.keys(stated ?? {}).some((name) => /^(?:m(?:in|ax)R|precision$)/.test(name));
  return { ...(setsRuns ? others : defaults), ...stated };
}
