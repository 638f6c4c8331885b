/** Compares designs by paired differences, using common random numbers. */

import { DomainError, show, UsageError } from "../../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import type { Bottleneck } from "../../measure/diagnosis/diagnose.ts";
import { growthOf, warningsFor } from "../../measure/diagnosis/relevance.ts";
import { hasMeans, type LoadState } from "../../measure/diagnosis/state.ts";
import { intervalOf } from "../../measure/estimation/estimates.ts";
import { countRequests, lostShare } from "../../measure/estimation/requests.ts";
import type { PointOutcome, PrecisionTarget } from "../../measure/execution/point-run.ts";
import { type MeasureReference, referenceText } from "../../measure/metrics/metrics.ts";
import type { IdlePart } from "../../measure/planning/idle-machines.ts";
import { factsSince, withResultOrigin } from "../../results/origin.ts";
import type { Interval, PairedInterval } from "../../statistics/interval.ts";
import { hasOneLatency } from "../sweep/default-metrics.ts";
import { differenceOf, targetHalfWidthOf } from "./differences.ts";
import { DesignComparison } from "./result.ts";
import { type DifferenceOptions, readDifference, Session } from "./session.ts";

/** Options of `compareDesigns`. */
export interface DesignOptions extends DifferenceOptions {
  /** The workload applied to every design. */
  readonly workload: WorkloadSpec;
}

/** The simulation results of one design. */
export interface SimulatedDesign {
  readonly design: string;
  readonly state: LoadState;
  /** Why the state is not "steady", or null if it is. */
  readonly reason: string | null;
  readonly replications: number;
  /** Successful requests per second. Null if it was not measured. */
  readonly goodput: Interval | null;
  /** Fraction of requests that were rejected or got no reply. Latencies exclude these requests. */
  readonly lost: number;
  readonly bottleneck: Bottleneck | null;
  readonly warnings: readonly Warning[];
  /** Estimates in SI units by metric name, such as `clientLatency.p99`. Empty if there is no steady state. */
  readonly measures: Readonly<Record<string, Interval>>;
}

/** The difference in one metric between a design and the first design. */
export interface DesignDifference {
  readonly design: string;
  /** Name of the first design, which is the baseline. */
  readonly than: string;
  readonly measure: string;
  /**
   * The design's value minus the baseline's, in SI units. Null if either has no steady state or no value for
   * the metric.
   */
  readonly difference: PairedInterval | null;
}

const WHERE = "compareDesigns";
const GOODPUT: MeasureReference = { measure: "throughput", statistic: "mean" };

/**
 * Compares designs under the same workload and reports differences such as "B is 12 to 15 ms faster than A".
 *
 * The designs share arrivals and service times (common random numbers), so far fewer runs are needed than
 * with independent sampling. Each design is compared with the first. The confidence intervals hold
 * simultaneously at `level`.
 * @param systems two or more systems, by name
 * @throws UsageError or DomainError if the systems or options are invalid, before any simulation starts
 * @example
 * compareDesigns.length; // => 2
 */
export function compareDesigns(
  systems: Readonly<Record<string, SystemSpec>>,
  options: DesignOptions,
): Promise<DesignComparison> {
  return comparePaired(systems, options, { unfair: [] });
}

/** Facts about the designs that only their study has. */
interface Known {
  /** The reasons why the comparison may be unfair. */
  readonly unfair: readonly Warning[];
  readonly defaultMachines?: readonly IdlePart[] | undefined;
  /** The workload with each design's default place for its clients. */
  readonly workloads?: Readonly<Record<string, WorkloadSpec>>;
}

/** Implements `compareDesigns`. */
export async function comparePaired(
  systems: Readonly<Record<string, SystemSpec>>,
  options: DesignOptions,
  { unfair, defaultMachines = [], workloads }: Known,
): Promise<DesignComparison> {
  const started = new Date();
  const names = readNames(systems);
  const subject = options?.workload?.arrivals && {
    systems: Object.values(systems),
    workload: options.workload,
  };
  const difference = readDifference(WHERE, options, names.length - 1, ["workload"], subject);
  const { workload } = options;
  if (workload === null || typeof workload !== "object")
    throw new UsageError(
      `${WHERE}: workload is required, for example workload.poisson(100), got ${show(workload)}`,
    );
  const from = {
    systemAt: ({ design }: { readonly design?: unknown }) => systems[String(design)],
    workloadAt: ({ design }: { readonly design?: unknown }) => workloads?.[String(design)] ?? workload,
    defaultMachines: () => defaultMachines,
  };
  const { references, settings, precision } = difference;
  const points = names.map((design) => ({ design }));
  const session = await Session.open(WHERE, from, points, difference, options);
  const targetsOf = (designs: readonly PointOutcome[]): PrecisionTarget[] =>
    differencesFrom(designs, references, settings.level).flatMap(({ difference: found, size }) =>
      found === null
        ? []
        : [{ difference: found, targetHalfWidth: targetHalfWidthOf(precision, found.mean, size) }],
    );
  const found = await session.together(points, targetsOf).finally(() => session.close());
  const differences = differencesFrom(found, references, settings.level);
  const cases = names.map((name) => ({ system: systems[name], workload: from.workloadAt({ design: name }) }));
  const result = new DesignComparison({
    designs: found.map((point, i) => simulated(names[i], point, references, difference.level)),
    differences: differences.map(({ size: _, ...one }) => one),
    protocols: names.map((name) => systems[name].protocol),
    isOneLatency: options.measure === undefined && hasOneLatency(cases),
    level: difference.level,
    seed: settings.seed,
    unfair,
  });
  return withResultOrigin(result, {
    name: "difference",
    facts: factsSince(started, options),
    cases,
    inputs: { systems, workload },
  });
}

function readNames(systems: Readonly<Record<string, SystemSpec>>): string[] {
  const names = systems === null || typeof systems !== "object" ? [] : Object.keys(systems);
  if (names.length < 2)
    throw new UsageError(
      `${WHERE} needs at least two designs, such as { A: raft(…), B: zab(…) }, got ${show(systems)}`,
    );
  const invalid = names.find((name) => typeof systems[name]?.protocol !== "string");
  if (invalid !== undefined)
    throw new DomainError(`${WHERE}: ${invalid} must be a system, got ${show(systems[invalid])}`);
  return names;
}

const hasMean = ({ diagnosis }: PointOutcome, reference: MeasureReference): boolean =>
  hasMeans(diagnosis.state) && growthOf(diagnosis, reference) === null;

function simulated(
  design: string,
  point: PointOutcome,
  references: readonly MeasureReference[],
  level: number,
): SimulatedDesign {
  const { summaries, diagnosis } = point;
  const { state, reason, bottleneck } = diagnosis;
  const measures = references.flatMap((reference) => {
    const interval = hasMean(point, reference) ? intervalOf(summaries, reference, level) : undefined;
    return interval === undefined ? [] : [[referenceText(reference), interval] as const];
  });
  const goodput = summaries.length < 2 ? undefined : intervalOf(summaries, GOODPUT, level);
  const lost = lostShare(countRequests(summaries));
  const known = {
    design,
    state,
    reason,
    replications: summaries.length,
    goodput: goodput ?? null,
    lost,
    bottleneck,
    warnings: warningsFor(point, references),
  };
  return { ...known, measures: Object.fromEntries(measures) };
}

/**
 * Returns each design's difference from the first design, for every metric. Each entry's `size` is the first
 * design's mean of that metric, which sets the scale for the required precision.
 */
function differencesFrom(
  [first, ...others]: readonly PointOutcome[],
  references: readonly MeasureReference[],
  level: number,
): (DesignDifference & { readonly size: number })[] {
  const nameOf = ({ plan }: PointOutcome): string => String(plan.point.design);
  return references.flatMap((reference) =>
    others.map((other) => {
      const isKnown = [first, other].every((design) => hasMean(design, reference));
      const difference = isKnown ? differenceOf(first, other, reference, level) : undefined;
      return {
        design: nameOf(other),
        than: nameOf(first),
        measure: referenceText(reference),
        difference: difference ?? null,
        size: intervalOf(first.summaries, reference, level)?.mean ?? 0,
      };
    }),
  );
}
