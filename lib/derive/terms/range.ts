/** Finds the points of a sweep that one derivation covers. */

import { meanOf } from "../../core/distributions.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { inputName } from "../algebra/symbols.ts";
import { namesIn, type Term } from "../algebra/terms.ts";
import { isExact } from "../laws/forms.ts";
import { machineCosts } from "../trace/costs.ts";
import { numberSettings, type Screened } from "../trace/screening.ts";
import { ifAllowed, isTied, type Point, type Subject, systemAt, workloadAt } from "../trace/subject.ts";
import { type BatchLimits, withoutLimit } from "./batching.ts";
import { mixesReads } from "./limits.ts";
import type { Structure } from "./structure.ts";

/** One point of a sweep. */
export interface Case {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}

/**
 * Frees the stated settings that only restate the cluster size, such as a balancer's `servers`. Probes could not vary
 * the size otherwise.
 */
export function withFreeSize(subject: Subject): Subject {
  if (!isTied(subject)) return subject;
  for (const [name, value, { integer, default: usual }] of numberSettings(subject)) {
    const freed = { ...subject, given: { ...subject.given, [name]: usual } };
    const follows = (): boolean => ifAllowed(() => systemAt(freed, freed.at).settings[name]) === value;
    if (integer && subject.given[name] !== usual && follows()) return freed;
  }
  return subject;
}

/** Returns the inputs of a derivation at a point of the sweep. */
function pointOf({ costs, at }: Subject, { system, workload }: Case): Point {
  const settings = Object.entries(system.settings).map(
    ([name, value]) => [inputName(name), Number(value)] as const,
  );
  const own = costs.filter(({ setting }) => setting !== undefined).map(({ name }) => name);
  const only = (names: readonly string[]): Record<string, number> =>
    Object.fromEntries(settings.filter(([name]) => names.includes(name)));
  return {
    shape: { ...only(Object.keys(at.shape)), nodes: system.network.placement.length },
    costs: { ...at.costs, ...machineCosts(system), ...only(own) },
    payload: meanOf(workload.payload),
    reads: workload.reads,
  };
}

/** Describes what a probe at a point simulates. Times that changed nothing in the screening count only as on or off. */
function probedAt(screened: Screened, subject: Subject, point: Point): string | null {
  return ifAllowed(() => {
    const system = systemAt(subject, point);
    const { load: _, keys, readsCrossLink, ...workload } = workloadAt(subject, point);
    const times = numberSettings(subject).flatMap(([name, , { dimension }]) =>
      dimension === "time" ? [[name, system.settings[name] !== 0]] : [],
    );
    const settings = { ...system.settings, ...Object.fromEntries(times) };
    const { arrivals } = subject.workload;
    const spread = arrivals.process === "closed" ? arrivals.think.distribution : arrivals.process;
    const ofReads = point.reads > 0 && readsCrossLink;
    return canonicalJson([
      { ...system, settings },
      workload,
      spread,
      ofReads,
      screened.dependsOnKeys ? keys : 0,
    ]);
  });
}

/**
 * Returns a derivation's inputs at another point of the sweep, or null if its formulas do not cover that point. They do
 * if a derivation there would probe the same system.
 *
 * @param limits the settings that limit a batch, which the formulas contain
 */
export function coveredPoint(
  screened: Screened,
  other: Subject,
  limits: Partial<BatchLimits> = {},
): Point | null {
  const { subject } = screened;
  const isClosed = ({ workload }: Subject): boolean => workload.arrivals.process === "closed";
  if (other.protocol !== subject.protocol || isClosed(other) !== isClosed(subject)) return null;
  // A value of 0 often turns a step of the protocol off.
  if (
    subject.variables.some((name) => other.system.settings[name] === 0 && subject.system.settings[name] !== 0)
  )
    return null;
  const point = pointOf(subject, other);
  const isSwitched = subject.costs.some(
    ({ name, setting }) => setting !== undefined && point.costs[name] === 0,
  );
  const isCounted = ({ name }: { readonly name: string }): boolean =>
    ["fsync", "diskBandwidth"].includes(name)
      ? subject.at.costs[name] > 0 || point.costs[name] === 0
      : subject.costs.some((one) => one.name === name);
  if (isSwitched || !other.costs.every(isCounted)) return null;
  const { system, workload, given, sendsWhole } = withoutLimit(other, limits);
  const own = probedAt(screened, subject, point);
  return own !== null &&
    own === probedAt(screened, { ...subject, system, workload, given, sendsWhole }, point)
    ? point
    : null;
}

/**
 * Whether a derivation describes a point: its mix of requests, its steps, and the settings of its listed counts.
 *
 * @param needsLatency false if only the demands must hold there
 */
export function describes(structure: Structure, { shape, reads }: Point, needsLatency = true): boolean {
  const { screened, others = [], write, read } = structure;
  const { at, variables, counts } = screened.subject;
  const isOther = others.some((other) => Object.keys(other).every((name) => other[name] === shape[name]));
  const forms = [write, read].flatMap((kind) =>
    kind?.items
      ? [
          ...(needsLatency ? kind.paths : []),
          ...(kind.alone?.roles ?? []).flatMap(({ busy }) => Object.values(busy)),
        ]
      : [],
  );
  const listed = structure.listed.find(({ nodes }) => nodes === shape.nodes);
  const isListed =
    listed !== undefined && variables.map(inputName).every((name) => shape[name] === listed[name]);
  // The levels of a tree are a logarithm, which has no value at a fan-out of 1.
  const values = counts.at({ ...at.shape, ...shape });
  const hasValues = forms
    .flatMap(Object.values<Term>)
    .flatMap(namesIn)
    .every((name) => !counts.all.has(name) || Number.isFinite(values[name]));
  const hasCounts = hasValues && (isListed || forms.every(isExact));
  return (reads === at.reads || mixesReads(structure)) && !isOther && hasCounts;
}

/** Chooses where to derive: among the points that have the most costs and features, the one of median size. */
export function mostTelling(subjects: readonly Subject[]): Subject {
  const costsOf = (one: Subject): number =>
    [
      ...Object.values(one.at.costs),
      one.at.reads,
      ...numberSettings(one).flatMap(([, value, { integer }]) => [value, integer && value > 1]),
    ].filter(Boolean).length;
  const most = subjects.reduce((all, one) => Math.max(all, costsOf(one)), 0);
  const best = subjects
    .filter((one) => costsOf(one) === most)
    .sort((a, b) => a.at.shape.nodes - b.at.shape.nodes);
  return best[Math.floor(best.length / 2)];
}

/** Below this fraction of the delay, the order in which a node's messages leave does not show in the latency. */
const QUICK_FAN_OUT = 0.1;

/** Lets the formulas of large messages cover the small ones too, if those leave so quickly that their order does not matter. */
export function withOneSharing(subjects: readonly Subject[]): readonly Subject[] {
  const isQuick = ({ at: { shape, costs, payload } }: Subject): boolean =>
    shape.nodes * payload * costs["bandwidth"] < QUICK_FAN_OUT * costs["delay"];
  const small = subjects.filter(({ sendsWhole }) => sendsWhole);
  return small.length < subjects.length && small.every(isQuick)
    ? subjects.map((one) => ({ ...one, sendsWhole: false }))
    : subjects;
}
