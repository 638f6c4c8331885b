/** Validates the options of `Study.run` and fills in their defaults. */

import { checkKeys, checkNames, DomainError, show, UsageError, unknownName } from "../../core/errors.ts";
import { checkNumber, type NumberParameter, readNumber } from "../../core/settings/numbers.ts";
import { domainOf, RUN_SETTINGS, type SharedKey } from "../../core/settings/shared-settings.ts";
import type { Grouping } from "../../core/spec/system.ts";
import type { TimeInput } from "../../core/units.ts";
import { checkSeed } from "../../runs/seeds.ts";
import { simulatedMetrics } from "../metrics/computed-metrics.ts";
import type { MeasureReference, MetricName } from "../metrics/metrics.ts";
import { hasQuantiles, quantileLabel, readMetric, referenceText } from "../metrics/metrics.ts";
import { readGroupings } from "./groupings.ts";
import type { ProgressReport } from "./job-options.ts";
import { checkListeners, readWorkers } from "./job-options.ts";
import { MAX_POINTS } from "./points.ts";

/**
 * The warm-up rule: discard a fixed number of operations, or let MSER-5 choose the number from pilot runs of
 * each point.
 */
export type WarmUp = { readonly rule: "fixed"; readonly operations: number } | { readonly rule: "mser-5" };

/** Options whose seed may be omitted. The study then uses its scenario's seed, or picks one and prints it. */
export type Seedless<Options extends { readonly seed: number }> = Omit<Options, "seed"> &
  Partial<Pick<Options, "seed">>;

/** Options of `Study.run`. */
export interface RunOptions {
  /** Random seed, an integer from 0 to 2^53 − 1. The same seed gives byte-identical results. */
  readonly seed: number;
  /**
   * Target half-width of the confidence intervals of `measure`, relative to the estimate. Defaults to 0.05.
   * The verdict `agrees` requires the whole interval to lie within the tolerance, so a lower value resolves an
   * `undecided` verdict.
   */
  readonly precision?: number;
  /** Confidence level of the intervals. Defaults to 0.95. */
  readonly level?: number;
  /**
   * Number of independent runs of each point before its precision is first checked. The default and minimum
   * is 5. With the default, a clearly overloaded point ends after 3 runs.
   */
  readonly minRuns?: number;
  /**
   * Maximum number of runs per point, even if the precision is not reached. Defaults to 200. If a point's
   * runs prove too short and are made k times longer, this maximum is divided by k. While this option,
   * `precision`, and the length of the runs have their defaults, expensive runs stop sooner, with a warning.
   */
  readonly maxRuns?: number;
  /**
   * Fixed number of runs of each point. It replaces `precision`, `minRuns`, and `maxRuns`. With fewer than 5, the
   * confidence intervals come from consecutive batches, which needs a constant load and no temporary faults.
   */
  readonly runs?: number;
  /**
   * Number of operations to measure per run. Defaults to 5000, or to 1000 at a lightly loaded point where such
   * short runs prove sufficient. The default is raised if needed to cover each of these:
   *
   * - five times the sum of the longest round trip and the service time
   * - 20 operations per closed-loop client
   * - 20 bursts of arrivals
   * - one cache expiry cycle
   * - whole cycles of recurring faults, stalls, and clock synchronization, if they are affordable
   * - an autoscaler's reaction time
   *
   * If the default proves too short, a point is rerun with 4 or 16 times as many operations. With fewer than
   * 10 operations, each run counts as a one-time event and has no warm-up.
   */
  readonly operations?: number;
  /**
   * Simulated time for which each run measures after its warm-up, such as `"10 s"`. It replaces `operations`.
   * Without a workload, it means the same as `horizon`.
   */
  readonly duration?: TimeInput;
  /**
   * Number of operations in the short runs that are tried before full-length runs. A point is done if the
   * short runs estimate the means within half of `precision`. Otherwise, the point restarts with full-length
   * runs. Short runs save the most time when latency varies little. They make quantiles less precise, and
   * they must be long enough for each quantile, such as 500 operations for p99. By default, short runs are
   * chosen automatically, by stricter rules. Set it to 5000 to turn them off.
   */
  readonly minOperations?: number;
  /**
   * The initial part of each run, which is excluded from measurement. Defaults to 1000 operations, or more if
   * needed to cover three times the longest round trip plus service time, four operations per closed-loop
   * client, five bursts, filling the caches, or an autoscaler's reaction time. It ends halfway to a fault
   * that does not recur. If a point's runs are lengthened, the default grows by the same factor. Automatic short runs start from 200 operations. Give a
   * number of operations, or `"mser-5"` to detect the warm-up in pilot runs.
   */
  readonly warmUp?: number | "mser-5" | WarmUp;
  /**
   * Number of threads. With 1, the study runs on the calling thread. Defaults to all cores, or to 1 if the
   * study would take less than about half a second.
   */
  readonly workers?: number | "all";
  /**
   * The backend: `threads` (default) for this machine, or a Redis URL such as `redis://:PASSWORD@HOST:PORT`
   * (`rediss://` for TLS) to use every machine that runs `npx protolab worker` with that URL. Results are
   * identical on every backend.
   */
  readonly on?: string;
  /**
   * Traces every operation and breaks its latency down into components, which slows the simulation. Defaults
   * to false.
   */
  readonly attribution?: boolean;
  /** Whether to simulate the points. Defaults to true. If false, the result only scores the models at the measurements. */
  readonly simulate?: boolean;
  /**
   * Whether to record client histories and check them for consistency. Defaults to true. If false, every
   * table and chart says so. Invariants and claims are checked either way.
   */
  readonly histories?: boolean;
  /**
   * Path of a file that records each run as it finishes. If the study is interrupted, run it again with the
   * same journal to resume it and get identical results. Defaults to no journal.
   */
  readonly journal?: string;
  /**
   * Simulates only a subset of the points: `"3/8"` selects part 3 of 8. The parts are merged through their
   * journals. Defaults to all points.
   */
  readonly part?: `${number}/${number}`;
  /** Receives warnings about the journal and the workers. Defaults to printing them to standard error. */
  readonly warn?: (line: string) => void;
  /** Latency quantiles to estimate. Defaults to 0.5, 0.9, and 0.99. */
  readonly quantiles?: readonly number[];
  /** Called as runs finish. Replaces the progress line. */
  readonly onProgress?: (report: ProgressReport) => void;
  /** Set to false to hide the progress line. */
  readonly progress?: boolean;
  /** Cancels the study. The result then contains the finished points and has `complete: false`. */
  readonly signal?: AbortSignal;
  /** Maximum number of simulation events per run. Defaults to 10^8. */
  readonly maxEvents?: number;
  /**
   * Simulated time limit of a run without a workload. A recovery condition that is not reached by then counts
   * as "never". If the protocol has no recovery conditions, each run lasts exactly this long. Defaults to ten
   * minutes after the last fault.
   */
  readonly horizon?: TimeInput;
  /**
   * The metric or metrics that `precision` applies to, such as `commitLatency` or `clientLatency.p99`. Tables
   * and charts show them first. Recovery times are metrics too, such as `leaderElectedAfterCrash` or
   * `everyoneServedAfterPartitionEnd`. Defaults to `commitLatency`, preceded by `clientLatency` if clients
   * are remote from the node that serves them, if software delays their requests, if protocols are compared, if clients retry, or if a fault is injected.
   */
  readonly measure?: MetricName | readonly MetricName[];
  /**
   * Splits the latencies by the clients' `site`, the `kind` of operation, the clients' `role`, or several of
   * these. Tables and charts then show each group, and rows get metrics such as `clientLatency(Tokyo)`.
   */
  readonly by?: Grouping | readonly Grouping[];
  /**
   * Uses the same random numbers at every point, which allows paired comparisons of designs. Defaults to
   * false.
   */
  readonly commonRandomNumbers?: boolean;
  /**
   * Whether to use control variates, which remove the sampling noise of arrivals, service times, and disk
   * writes from mean latencies. They apply to Poisson workloads without faults, and are used only at points
   * where they reduce the number of operations needed. Tables note the adjustment, and rows also keep the
   * unadjusted means. Defaults to false, because a queue's control is its own formula, so their agreement would
   * prove nothing.
   */
  readonly controlVariate?: boolean;
  /** Maximum number of points in the grid, before filtering. Defaults to 10^6. */
  readonly maxPoints?: number;
}

/** Run options that Protolab hands to programs. Their warm-up is always a rule. */
export type ReadRunOptions = Omit<Partial<RunOptions>, "warmUp"> & { readonly warmUp?: WarmUp };

/** The validated options of a study, with defaults filled in. */
export interface RunSettings {
  readonly seed: number;
  readonly precision: number;
  readonly level: number;
  readonly minReplications: number;
  readonly maxReplications: number;
  readonly operations: number | null;
  /** Seconds for which each run measures. Absent unless the user gave it. */
  readonly duration?: number;
  /** Number of operations in the short runs that are tried first. If absent, all runs have full length. */
  readonly minOperations?: number;
  readonly warmUp: WarmUp | null;
  /** Number of threads, or null to derive it from the size of the study. */
  readonly workers: number | null;
  readonly attribution: boolean;
  readonly histories: boolean;
  readonly quantiles: readonly number[];
  /** Present if the caller stated `quantiles`, and so needs narrow intervals for them. */
  readonly wantsQuantiles?: true;
  readonly maxEvents: number;
  /** Time limit in seconds. If absent, it is derived from each system's faults. */
  readonly horizon?: number;
  /** The metrics to which the precision target applies, or null to use the study's default metrics. */
  readonly measures: readonly MeasureReference[] | null;
  /** Absent if latencies are not split. */
  readonly by?: readonly Grouping[];
  readonly commonRandomNumbers: boolean;
  /** Absent if control variates are off. */
  readonly controlVariate?: true;
  readonly maxPoints: number;
}

const KEYS: readonly (keyof RunOptions)[] = [
  "seed",
  "precision",
  "level",
  "minRuns",
  "maxRuns",
  "runs",
  "operations",
  "duration",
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
  "by",
  "commonRandomNumbers",
  "controlVariate",
  "maxPoints",
];
const WHERE = "study";
/** The options that `duration` replaces. */
const OTHER_LENGTHS = ["operations", "minOperations", "horizon"] as const;
/** The default and the lowest value of `minRuns`. */
export const MIN_RUNS = 5;
/** Number of batches that stand in for independent runs, if there are too few of those. */
export const BATCHES = 10;

/** Returns the number of batches into which each run is cut. */
export const batchesOf = ({ minReplications }: Pick<RunSettings, "minReplications">): number =>
  minReplications < MIN_RUNS ? Math.ceil(BATCHES / minReplications) : 1;
export const DEFAULT_QUANTILES = [0.5, 0.9, 0.99];
/** Minimum number of samples beyond a quantile in each run, as `sectionedQuantile` requires. */
const MIN_TAIL_SAMPLES = 5;
export const MAX_OPERATIONS: number = RUN_SETTINGS.operations.max;

function number(name: string, value: unknown, rule: Omit<NumberParameter, "dimension" | "meaning">): number {
  return checkNumber(WHERE, name, value, { dimension: "one", ...rule });
}

/** Reads an option that is also a shared setting. As in a scenario, it may be a number or a text. */
const setting = (key: SharedKey, value: unknown, where = WHERE): number =>
  readNumber(where, key, value, domainOf(key), true);

function flag(name: string, value: unknown, fallback = false): boolean {
  if (value === undefined) return fallback;
  if (typeof value !== "boolean")
    throw new DomainError(`${WHERE}: ${name} must be true or false, got ${show(value)}`);
  return value;
}

/** Validates the options of `Study.run` and fills in their defaults. */
export function readRunOptions(stated: RunOptions): RunSettings {
  if (stated === null || typeof stated !== "object")
    throw new UsageError(`${WHERE}: run needs options with a seed, got ${show(stated)}`);
  const given = withRunLimits(stated);
  checkKeys(WHERE, "option", given, KEYS);
  if (given.seed === undefined)
    throw new UsageError(`${WHERE}: seed is missing (an integer from 0 to 2^53 - 1)`);
  checkListeners(WHERE, given);
  const { minReplications, maxReplications } = readRuns(given);
  const operations = given.operations === undefined ? null : setting("operations", given.operations);
  const { minOperations } = given;
  const rival = OTHER_LENGTHS.find((name) => given.duration !== undefined && given[name] !== undefined);
  if (rival !== undefined)
    throw new UsageError(`${WHERE}: duration and ${rival} both set the length of a run, so give only one`);
  if (minOperations !== undefined)
    number("minOperations", minOperations, { integer: true, min: 100, max: operations ?? MAX_OPERATIONS });
  return {
    seed: checkSeed(given.seed),
    precision: setting("precision", given.precision ?? RUN_SETTINGS.precision.default),
    level: number("level", given.level ?? 0.95, { above: 0, below: 1 }),
    minReplications,
    maxReplications,
    operations,
    ...(given.duration === undefined ? {} : { duration: setting("duration", given.duration) }),
    ...(minOperations === undefined ? {} : { minOperations }),
    warmUp: given.warmUp === undefined ? defaultWarmUp(operations) : readWarmUp(WHERE, given.warmUp),
    workers: readWorkers(WHERE, given.workers),
    attribution: flag("attribution", given.attribution),
    histories: flag("histories", given.histories, true),
    quantiles: readQuantiles(given.quantiles, operations, batchesOf({ minReplications })),
    ...(given.quantiles !== undefined && { wantsQuantiles: true }),
    maxEvents: number("maxEvents", given.maxEvents ?? 1e8, { integer: true, min: 1 }),
    ...(given.horizon === undefined ? {} : { horizon: setting("horizon", given.horizon) }),
    measures: given.measure === undefined ? null : readMeasures(given),
    ...(given.by === undefined ? {} : { by: readGroupings(WHERE, given.by) }),
    commonRandomNumbers: flag("commonRandomNumbers", given.commonRandomNumbers),
    ...(flag("controlVariate", given.controlVariate) ? { controlVariate: true } : {}),
    maxPoints: number("maxPoints", given.maxPoints ?? MAX_POINTS, { integer: true, min: 1 }),
  };
}

/** Whether the user has set the length of the runs. */
export const hasFixedLength = ({ operations, duration }: RunSettings): boolean =>
  operations !== null || duration !== undefined;

/** Validates the minimum and maximum number of runs per point. */
function readRuns({
  minRuns,
  maxRuns,
}: RunOptions): Pick<RunSettings, "minReplications" | "maxReplications"> {
  const rule = { integer: true, min: minRuns === maxRuns ? 1 : MIN_RUNS } as const;
  const minReplications = number("minRuns", minRuns ?? MIN_RUNS, { ...rule, max: RUN_SETTINGS.runs.max });
  const maxReplications = number("maxRuns", maxRuns ?? Math.max(200, minReplications), rule);
  if (minReplications > maxReplications)
    throw new DomainError(`${WHERE}: minRuns ${minReplications} must be <= maxRuns ${maxReplications}`);
  return { minReplications, maxReplications };
}

/** Replaces a fixed number of runs by equal limits. */
export function withRunLimits<Options extends Partial<RunOptions>>(given: Options): Options {
  if (given?.runs === undefined) return given;
  const { runs, ...others } = given;
  const idle = RUN_COUNT_OPTIONS.find((key) => given[key] !== undefined);
  if (idle !== undefined) throw new UsageError(`${WHERE}: ${idle} has no effect with runs`);
  const count = setting("runs", runs);
  return { ...others, minRuns: count, maxRuns: count } as Options;
}

/** The options that decide the number of runs, unless it is fixed. */
const RUN_COUNT_OPTIONS = ["precision", "minRuns", "maxRuns"] as const;

/**
 * Minimum number of operations in a steady-state run. A shorter run is treated as a one-time event, such as a
 * single job that hits a single fault.
 */
export const MIN_STEADY_OPERATIONS = 10;

const defaultWarmUp = (operations: number | null): WarmUp | null =>
  operations === null || operations >= MIN_STEADY_OPERATIONS ? null : { rule: "fixed", operations: 0 };

/** Reads a warm-up rule. A number of operations, or the name `mser-5`, stands for its rule. */
export function readWarmUp(where: string, given: number | string | WarmUp): WarmUp {
  if (given === "mser-5") return { rule: "mser-5" };
  if (typeof given === "number" || (typeof given === "string" && /^[\d.+-]/.test(given)))
    return { rule: "fixed", operations: setting("warmUp", given, where) };
  if (given === null || typeof given !== "object")
    throw new DomainError(`${where}: warmUp must be a number of operations or mser-5, got ${show(given)}`);
  const keys = Object.getOwnPropertyNames(given);
  if (given.rule === "mser-5") {
    checkNames(WHERE, "key of warmUp", keys, ["rule"]);
    return { rule: "mser-5" };
  }
  if (given.rule !== "fixed")
    throw unknownName(WHERE, "warm-up rule", String((given as { rule: unknown }).rule), ["fixed", "mser-5"]);
  checkNames(WHERE, "key of warmUp", keys, ["rule", "operations"]);
  return { rule: "fixed", operations: number("operations of warmUp", given.operations, domainOf("warmUp")) };
}

/** Returns the fewest operations per run from which a quantile is estimated. */
export const operationsFor = (p: number, batches = 1): number =>
  batches * Math.ceil(MIN_TAIL_SAMPLES / Math.min(p, 1 - p) - 1e-9);

function readQuantiles(
  given: readonly number[] | undefined,
  operations: number | null,
  batches: number,
): number[] {
  const fits = (p: number): boolean => operations === null || operations >= operationsFor(p, batches);
  if (given === undefined) return DEFAULT_QUANTILES.filter(fits);
  if (!Array.isArray(given))
    throw new DomainError(`${WHERE}: quantiles must be a list such as [0.5, 0.99], got ${show(given)}`);
  const list = given.map((p) => number("quantile", p, { above: 0, below: 1 }));
  for (const p of list) {
    if (fits(p)) continue;
    throw new DomainError(
      `${WHERE}: operations must be >= ${operationsFor(p, batches)} for quantile ${p}, got ${show(operations)}`,
    );
  }
  return [...new Set(list)].sort((a, b) => a - b);
}

/** Splits a list of metrics at its commas. A group's name in parentheses may contain commas. */
export const metricsIn = (text: string): string[] => text.split(/\s*,\s*(?![^(]*\))/);

function readMeasures(given: RunOptions): MeasureReference[] {
  const texts = typeof given.measure === "string" ? metricsIn(given.measure) : given.measure;
  if (!Array.isArray(texts) || texts.length === 0)
    throw new DomainError(`${WHERE}: measure must name at least 1 metric, got ${show(given.measure)}`);
  return texts.map((text: unknown) => readMetric(WHERE, text));
}

/**
 * Returns the quantiles to estimate: the requested ones, plus any that a metric or a model comparison needs.
 *
 * @throws DomainError if runs are too short to estimate one of the additional quantiles
 */
export function quantilesWith(settings: RunSettings, references: readonly MeasureReference[]): number[] {
  const labels = new Map(settings.quantiles.map((p) => [quantileLabel(p), p]));
  const extra = simulatedMetrics(references)
    .filter(({ measure, statistic }) => statistic !== "mean" && hasQuantiles(measure))
    .filter(({ statistic }) => !labels.has(statistic))
    .map((reference) => {
      const p = Number((Number(reference.statistic.slice(1)) / 100).toPrecision(12));
      const least = operationsFor(p, batchesOf(settings));
      if (settings.operations !== null && settings.operations < least)
        throw new DomainError(
          `${WHERE}: operations must be >= ${least} for ${referenceText(reference)}, got ${settings.operations}`,
        );
      return p;
    });
  return [...new Set([...settings.quantiles, ...extra])].sort((a, b) => a - b);
}

/**
 * Merges default options, such as a scenario's, with the caller's. If the caller sets a number of runs or a
 * precision, the default minimum and maximum number of runs are ignored. Likewise, any length replaces the default one.
 */
export function mergeRunOptions<Stated extends Partial<RunOptions>>(
  defaults: Partial<RunOptions>,
  given: Stated,
): Stated {
  const stated = withRunLimits(given);
  const setsLength = OTHER_LENGTHS.some((name) => stated?.[name] !== undefined);
  const replaced: readonly string[] =
    stated?.duration !== undefined ? OTHER_LENGTHS : setsLength ? ["duration"] : [];
  const usual: Partial<RunOptions> = Object.fromEntries(
    Object.entries(withRunLimits(defaults)).filter(([name]) => !replaced.includes(name)),
  );
  const { minRuns, maxRuns, ...others } = usual;
  const setsRuns = RUN_COUNT_OPTIONS.some((name) => name in (stated ?? {}));
  return { ...(setsRuns ? others : usual), ...stated };
}
