/** Which of several designs is faster, and by how much: differences on the same random numbers. */

import { DomainError, show, UsageError } from "../../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import type { Warning } from "../../core/warning.ts";
import type { Interval, PairedInterval } from "../../statistics/interval.ts";
import type { Bottleneck } from "../diagnosis/diagnose.ts";
import { hasMeans, type LoadState } from "../diagnosis/state.ts";
import { intervalOf } from "../estimation/estimates.ts";
import { type MeasureReference, referenceText } from "../estimation/measures.ts";
import { countRequests, lostShare } from "../requests.ts";
import { factsSince, withOrigin } from "../results/origin.ts";
import { DesignComparison } from "./design-answer.ts";
import { differenceOf } from "./differences.ts";
import { enoughFor, type PairedPoint, type Pursued } from "./paired-run.ts";
import { type DifferenceOptions, readDifference, Session } from "./session.ts";

export interface DesignOptions extends DifferenceOptions {
  /** The load, the same for every design. */
  readonly workload: WorkloadSpec;
}

/** One design on its own. */
export interface SimulatedDesign {
  readonly design: string;
  readonly state: LoadState;
  /** Why it has no steady state; null where it has. */
  readonly reason: string | null;
  readonly replications: number;
  /** Successful requests per second. Null if it was not measured. */
  readonly goodput: Interval | null;
  /** Fraction of the requests that were rejected or got no reply. Latencies leave them out. */
  readonly lost: number;
  readonly bottleneck: Bottleneck | null;
  readonly warnings: readonly Warning[];
  /** By name: `clientLatency.p99`; empty without a steady state. SI units. */
  readonly measures: Readonly<Record<string, Interval>>;
}

/** A measure of one design less that of the first. */
export interface DesignDifference {
  readonly design: string;
  /** The first design. */
  readonly than: string;
  readonly measure: string;
  /** SI units; null where one of the two has no steady state, or nothing to measure. */
  readonly difference: PairedInterval | null;
}

const WHERE = "compareDesigns";
const GOODPUT: MeasureReference = { measure: "throughput", statistic: "mean" };

/**
 * Compares designs under the same load: "B is 12 to 15 ms faster than A".
 *
 * All designs get the same arrivals and service times, so that far fewer runs show a difference than would with separate ones.
 * Every design is compared with the first; all intervals hold together at `level`.
 *
 * @param systems two or more, by name
 * @throws UsageError and DomainError for what cannot be compared, before anything is simulated
 * @example
 * compareDesigns.length; // => 2
 */
export async function compareDesigns(
  systems: Readonly<Record<string, SystemSpec>>,
  options: DesignOptions,
): Promise<DesignComparison> {
  const started = new Date();
  const names = readNames(systems);
  const difference = readDifference(WHERE, options, names.length - 1, ["workload"]);
  const { workload } = options;
  if (workload === null || typeof workload !== "object")
    throw new UsageError(
      `${WHERE}: workload must be given, such as workload.poisson(100), got ${show(workload)}`,
    );
  const from = {
    systemAt: ({ design }: { readonly design?: unknown }) => systems[String(design)],
    workloadAt: () => workload,
  };
  const { references, settings } = difference;
  const points = names.map((design) => ({ design }));
  const session = await Session.open(WHERE, from, points, difference, options);
  const look = (designs: readonly PairedPoint[]): Pursued[] =>
    differencesFrom(designs, references, settings.level).flatMap(({ difference: found, size }) =>
      found === null ? [] : [{ difference: found, enough: enoughFor(settings.precision, found.mean, size) }],
    );
  const found = await session.together(points, look).finally(() => session.close());
  const differences = differencesFrom(found, references, settings.level);
  const result = new DesignComparison({
    designs: found.map((point, i) => simulated(names[i], point, references, difference.level)),
    differences: differences.map(({ size: _, ...one }) => one),
    protocols: names.map((name) => systems[name].protocol),
    level: difference.level,
    seed: settings.seed,
  });
  const cases = names.map((name) => ({ system: systems[name], workload }));
  return withOrigin(result, {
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
      `${WHERE} needs two designs such as { A: raft(…), B: zab(…) }, got ${show(systems)}`,
    );
  const odd = names.find((name) => typeof systems[name]?.protocol !== "string");
  if (odd !== undefined)
    throw new DomainError(`${WHERE}: ${odd} must be a system, got ${show(systems[odd])}`);
  return names;
}

function simulated(
  design: string,
  { replications, diagnosis: { state, reason, bottleneck, warnings } }: PairedPoint,
  references: readonly MeasureReference[],
  level: number,
): SimulatedDesign {
  const measures = references.flatMap((reference) => {
    const interval = hasMeans(state) ? intervalOf(replications, reference, level) : undefined;
    return interval === undefined ? [] : [[referenceText(reference), interval] as const];
  });
  const goodput = replications.length < 2 ? undefined : intervalOf(replications, GOODPUT, level);
  const lost = lostShare(countRequests(replications));
  const known = {
    design,
    state,
    reason,
    replications: replications.length,
    goodput: goodput ?? null,
    lost,
    bottleneck,
    warnings,
  };
  return { ...known, measures: Object.fromEntries(measures) };
}

/** Every design less the first, for every measure; `size` is that of the measure itself. */
function differencesFrom(
  [first, ...others]: readonly PairedPoint[],
  references: readonly MeasureReference[],
  level: number,
): (DesignDifference & { readonly size: number })[] {
  const nameOf = ({ plan }: PairedPoint): string => String(plan.point.design);
  return references.flatMap((reference) =>
    others.map((other) => {
      const isKnown = [first, other].every(({ diagnosis }) => hasMeans(diagnosis.state));
      const difference = isKnown ? differenceOf(first, other, reference, level) : undefined;
      return {
        design: nameOf(other),
        than: nameOf(first),
        measure: referenceText(reference),
        difference: difference ?? null,
        size: intervalOf(first.replications, reference, level)?.mean ?? 0,
      };
    }),
  );
}
