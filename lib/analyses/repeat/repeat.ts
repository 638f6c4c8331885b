/** Repeats the user's own measurement with different seeds, at each point of a sweep. */
import { checkNames, show, UsageError } from "../../core/errors.ts";
import { SI_UNIT } from "../../core/units.ts";
import { callAtPoint, errorAtPoint } from "../../measure/planning/point-function.ts";
import { expandPoints, gridFactors, type PointShape, pointKey } from "../../measure/planning/points.ts";
import { runCounter } from "../../measure/progress/progress.ts";
import { stopSignal } from "../../measure/progress/stop-signal.ts";
import { checkSeed, seedOfRun } from "../../runs/seeds.ts";
import { atOnce, yieldToEventLoop } from "../../runs/yielding.ts";
import { checkInteger, checkLevel } from "../../statistics/checks.ts";
import { DEFAULT_LEVEL } from "../../statistics/interval.ts";
import {
  checkValue,
  type Expectation,
  expectationOf,
  type RepeatUnit,
  recordOfRuns,
} from "./repeat-record.ts";
import { RepeatResult, type RepeatRow } from "./repeat-result.ts";

/** Options of `repeat`. */
export interface RepeatOptions<P> {
  readonly seed: number;
  /** Number of runs at each point, at least 2. Defaults to 10. */
  readonly runs?: number | ((point: P) => number);
  /** The dimension of each metric or parameter, such as `{ wait: "time" }`. Metrics have none by default. */
  readonly units?: Readonly<Record<string, RepeatUnit>>;
  /** A prediction for some of the metrics. Return null where there is none, and Infinity for overload. */
  readonly model?: Readonly<Record<string, (point: P) => number | null>>;
  /** The relative tolerance of the verdicts, for all metrics or by metric. Defaults to 0.05. */
  readonly tolerance?: number | Readonly<Record<string, number>>;
  /** The confidence level. Defaults to 0.95. */
  readonly level?: number;
  readonly signal?: AbortSignal;
  /** Set to false to hide the progress line. */
  readonly progress?: boolean;
}

type Values<Metric extends string> = Readonly<Record<Metric, number | boolean>>;
type Measure<P, Metric extends string> = (point: P, seed: number) => Values<Metric> | Promise<Values<Metric>>;

const WHERE = "repeat";
const KEYS = ["seed", "runs", "units", "model", "tolerance", "level", "signal", "progress"];
const YIELD_EVERY_MS = 50;

/**
 * Estimates metrics that you compute yourself, such as from the history of `runOnce`. A number gets a confidence
 * interval for its mean over the runs, and a boolean one for its probability. All points use the same seeds. The
 * runs execute on this thread.
 *
 * @param points a list of points, or the values of each parameter. They reach `measure` unchanged.
 * @param measure performs one run with the given seed, and returns its metrics in SI units
 * @throws DomainError if a metric is missing from a run or is not finite
 * @example
 * repeat({ sides: [2, 6] }, (p, seed) => ({ isZero: seed % p.sides === 0 }), { seed: 1, progress: false }) instanceof Promise; // => true
 */
export function repeat<P extends object, Metric extends string>(
  points: readonly P[] | { readonly [Name in keyof P]: readonly P[Name][] },
  measure: Measure<P, Metric>,
  options: RepeatOptions<P>,
): Promise<RepeatResult<P, Metric>> {
  return run(points, measure as never, options as never) as never;
}

interface Plan {
  readonly point: PointShape;
  readonly runs: number;
  readonly expected: Readonly<Record<string, Expectation | undefined>>;
}

/** Validates the options and evaluates the models, so that a mistake shows before the first run. */
function plansOf(given: object, options: RepeatOptions<PointShape>): Plan[] {
  if (options?.seed === undefined) throw new UsageError(`${WHERE} needs a seed, as in { seed: 1, runs: 10 }`);
  checkNames(WHERE, "option", Object.keys(options), KEYS);
  const { runs = 10, units = {}, model = {}, tolerance = {}, level = DEFAULT_LEVEL } = options;
  checkLevel(WHERE, level);
  checkNames(WHERE, "dimension", Object.values(units), [...Object.keys(SI_UNIT), "fraction", "count"]);
  if (typeof model !== "object" || Object.values(model).some((one) => typeof one !== "function"))
    throw new UsageError(
      `${WHERE}: model must have a function for each metric, as in { wait: (p) => 2 * p.rtt }`,
    );
  checkNames(`${WHERE}: tolerance`, "modeled metric", Object.keys(tolerance), Object.keys(model));
  const points: PointShape[] = Array.isArray(given)
    ? given
    : atOnce(expandPoints(gridFactors(given as never), []));
  const areObjects =
    points.length > 0 && points.every((point) => point !== null && typeof point === "object");
  if (!areObjects || new Set(points.map(pointKey)).size < points.length)
    throw new UsageError(
      `${WHERE}: points must be distinct objects such as { nodes: 3 }, got ${show(given)}`,
    );
  return points.map((point) => {
    const count = typeof runs === "function" ? runs(point) : runs;
    checkInteger(WHERE, "runs", count, 2);
    const expected = Object.entries(model).map(([metric, predict]) => [
      metric,
      callAtPoint("model", point, () =>
        expectationOf(metric, predict(point), typeof tolerance === "object" ? tolerance[metric] : tolerance),
      ),
    ]);
    return { point, runs: count, expected: Object.fromEntries(expected) };
  });
}

/** Returns the unit of each metric, given the first run. */
function unitsOf(
  first: Values<string>,
  point: PointShape,
  { units = {}, model = {} }: RepeatOptions<never>,
): Record<string, RepeatUnit> {
  const metrics = typeof first === "object" && !Array.isArray(first) ? Object.keys(first ?? {}) : [];
  if (metrics.length === 0)
    throw new UsageError(
      `${WHERE}: a run must return its metrics, such as { wait: 0.01 }, got ${show(first)}`,
    );
  const taken = metrics.find((metric) => Object.hasOwn(point, metric));
  if (taken) throw new UsageError(`${WHERE}: ${taken} is both a parameter and a metric; rename one of them`);
  checkNames(`${WHERE}: model`, "metric", Object.keys(model), metrics);
  checkNames(`${WHERE}: units`, "name", Object.keys(units), [...metrics, ...Object.keys(point)]);
  return Object.fromEntries(
    metrics.map((metric) => [
      metric,
      typeof first[metric] === "boolean" ? "fraction" : (units[metric] ?? "one"),
    ]),
  );
}

async function run(
  points: object,
  measure: Measure<PointShape, string>,
  options: RepeatOptions<PointShape>,
): Promise<RepeatResult<PointShape, string>> {
  if (typeof measure !== "function")
    throw new UsageError(`${WHERE} needs points, a function of the point and the seed, and options`);
  const plans = plansOf(points, options);
  const { level = DEFAULT_LEVEL } = options;
  // Hashing keeps the runs of neighboring seeds apart. Hash functions and many generators take only 32 bits.
  const firstSeed = seedOfRun(checkSeed(options.seed), "", 0) % 2 ** 31;
  const signal = stopSignal(options.signal);
  const counter = runCounter(
    WHERE,
    plans.reduce((total, { runs }) => total + runs, 0),
    options,
  );
  const rows: RepeatRow<PointShape, string>[] = [];
  let done = 0;
  let yielded = performance.now();
  let units: Record<string, RepeatUnit> | undefined;
  try {
    for (const { point, runs, expected } of plans) {
      const results: Values<string>[] = [];
      for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
        signal?.throwIfAborted();
        try {
          const values = await measure({ ...point }, seed);
          units ??= unitsOf(values, point, options);
          checkNames(WHERE, "metric", Object.keys(values ?? {}), Object.keys(units));
          for (const [metric, unit] of Object.entries(units)) checkValue(metric, values?.[metric], unit);
          results.push({ ...values });
        } catch (error) {
          signal?.throwIfAborted();
          throw errorAtPoint("the function of repeat", { ...point, seed }, error);
        }
        counter.finished(++done);
        if (performance.now() - yielded < YIELD_EVERY_MS) continue;
        await yieldToEventLoop();
        yielded = performance.now();
      }
      const records = Object.entries(units ?? {}).map(([metric, unit]) => [
        metric,
        recordOfRuns(
          results.map((one) => one[metric]),
          { metric, unit, level, expected: expected[metric] },
        ),
      ]);
      rows.push({ ...point, ...Object.fromEntries(records) });
    }
  } finally {
    counter.end();
  }
  return new RepeatResult(rows, {
    ...options,
    level,
    points: plans.map(({ point }) => point),
    metrics: units ?? {},
  });
}
