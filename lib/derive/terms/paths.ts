/** Chooses the paths whose maximum is the idle latency, at the user's costs and around them. */

import { mapValues } from "../../core/collections/records.ts";
import { sum } from "../../core/math/sum.ts";
import { randomStreams } from "../../core/random/random.ts";
import type { NamedCounts, Shape } from "../algebra/named-counts.ts";
import { textOf } from "../algebra/terms.ts";
import type { CountLaws } from "../laws/count-laws.ts";
import { type Form, formAt, isExact } from "../laws/forms.ts";
import type { Shapes, TimedShapes } from "../laws/shapes.ts";
import type { Cost } from "../trace/costs.ts";
import { stepsOf } from "../trace/hops.ts";
import { type Measured, meanOf } from "../trace/measured.ts";
import { Splitter, secondsIn } from "../trace/pieces.ts";
import { pointNear } from "../trace/samples.ts";
import { byWeight, separated, shrunk, variableCosts } from "../trace/slopes.ts";
import type { Point } from "../trace/subject.ts";
import { ifAllowed } from "../trace/subject.ts";
import type { Traces } from "../trace/traces.ts";
import { withStaggeredCopies } from "./head-start.ts";
import { type ItemPath, itemPath } from "./path-items.ts";

/** Each shape is sampled once with costs that differ from the operating point by up to each of these factors. */
const SPREADS = [1, 4, 8, 16, 32];
/** More samples at the two largest shapes, because paths that coincide in a small cluster differ most there. */
const LARGE_SAMPLES = 16;

/** The limits of a search for paths. */
interface Effort {
  readonly paths: number;
  /** The most points and sets of costs to try, together. */
  readonly attempts: number;
  /** The search gives up after this many sets of costs in a row that yield no useful path. */
  readonly failures: number;
  /** Each atom of a path must reduce the mean relative error by this much. */
  readonly atomPrice: number;
}

/** A sweep's formulas must stay short, and its costs span a narrow range. */
const FOR_SWEEP: Effort = { paths: 5, attempts: 24, failures: 4, atomPrice: 1e-4 };
/** Each round of a protocol can be limited by its sends, its link, or its receives, so two rounds have many paths. */
const FOR_ANY_COSTS: Effort = { paths: 12, attempts: 60, failures: 6, atomPrice: 3e-5 };
/** A bound must reduce the mean relative error by this much, and a count that has only listed values by that much. */
const PRICES = { bound: 0.005, listed: 0.04 };
/** A path that is too long by this fraction does not describe a cluster in which it has other steps. */
const OTHER_PATH = 0.05;

export interface Target {
  /** The user's costs, or others near them. */
  readonly point: Point;
  /** The costs at which `latency` was measured, which are those of `point` scaled down. */
  readonly small: Point;
  readonly latency: Measured;
  readonly weight: number;
}

/** The points at which the paths must give the idle latency, with their weights. The first is the operating point. */
export interface PathGoal {
  readonly points: readonly (readonly [point: Point, weight: number])[];
  /** A point that is missed by this fraction seeds another path. */
  readonly tolerance: number;
  /** Number of events after which the search for more paths ends. */
  readonly budget: number;
  readonly effort: Effort;
}

/** Aims at costs far around the operating point. Each cost also dominates once, so that its path is found. */
export function anyCosts({ screened, sampled }: TimedShapes, budget: number): PathGoal {
  const { subject, typical } = screened;
  const random = randomStreams(subject.seed).stream("paths");
  const dominatedBy = ({ name, perByte }: Cost, factor: number): Point => {
    const value = (typical.costs["delay"] * factor) / (perByte ? typical.payload + subject.header : 4);
    return { ...typical, shape: sampled[sampled.length - 1], costs: { ...typical.costs, [name]: value } };
  };
  const largest = sampled.slice(-2);
  const points: PathGoal["points"] = [
    [subject.at, 3 * sampled.length],
    ...variableCosts(subject).flatMap((cost) =>
      [1, 16].map((factor) => [dominatedBy(cost, factor), 2] as const),
    ),
    ...sampled.flatMap((shape) => [
      [{ ...subject.at, shape }, 2] as const,
      ...SPREADS.map((spread) => [pointNear(screened, shape, random, spread), 1] as const),
    ]),
    ...Array.from(
      { length: LARGE_SAMPLES },
      (_, i) => [pointNear(screened, largest[i % largest.length], random), 1] as const,
    ),
  ];
  return { points, tolerance: 0.004, budget, effort: FOR_ANY_COSTS };
}

/** Most distinct points of a sweep at which the idle latency is traced, besides those beyond it. */
const MAX_POINTS = 16;

/** Aims at the points of a sweep, and at its costs in larger clusters and with other settings. */
export function sweptCosts(
  { screened, swept, beyond }: Shapes,
  all: readonly Point[],
  budget: number,
): PathGoal {
  const distinct = (points: readonly Point[], keyOf: (point: Point) => unknown, most: number): Point[] => {
    const own = [...new Map(points.map((point) => [JSON.stringify(keyOf(point)), point])).values()];
    return own.filter((_, i) => i % Math.ceil(own.length / most) === 0 || i === own.length - 1);
  };
  const traced = (shape: Shape): Shape | undefined =>
    swept.find((one) => Object.keys(one).every((name) => one[name] === shape[name]));
  const known = all.flatMap((point) => {
    const shape = traced(point.shape);
    return shape ? { ...point, shape, payload: Math.round(point.payload) } : [];
  });
  const { at } = screened.subject;
  const points = distinct(known, ({ shape, costs, payload }) => [shape, costs, payload], MAX_POINTS);
  const costs = distinct([at, ...known], (point) => [point.costs, point.payload], MAX_POINTS / 4);
  return {
    points: [
      ...[at, ...points].map((point) => [point, 3] as const),
      ...beyond.flatMap((shape) => costs.map((point) => [{ ...point, shape }, 1] as const)),
    ],
    tolerance: 0.02,
    budget,
    effort: FOR_SWEEP,
  };
}

/** Traces the idle latency at a point. */
function targetAt(traces: Traces, given: Point, weight: number): Target {
  const point = { ...given, reads: traces.reads, payload: Math.max(1, given.payload) };
  const small = shrunk(traces.screened.subject, point);
  return { point, small, latency: meanOf(traces.latencies(small), traces.varies), weight };
}

/** Whether requests take a shorter way than these paths at a point. Null if the protocol rejects it, or a count is unknown. */
export function takesShortcut(
  { screened: { subject }, finder, traces }: Shapes,
  forms: readonly Form[],
  point: Point,
): boolean | null {
  const ratio = ifAllowed(() => {
    const { small, latency } = targetAt(traces, point, 1);
    return (
      Math.max(...forms.map((form) => formAt(subject, finder, form, small))) / (latency.value + latency.error)
    );
  });
  return ratio !== null && Number.isFinite(ratio) ? ratio > 1 + OTHER_PATH : null;
}

/** Lists costs at which the path that is critical at a target is likely to be critical for every shape. */
function regimesFor(traces: Traces, { point, small }: Target): Point[] {
  const { subject } = traces.screened;
  const booked = traces.at(small);
  const splitter = new Splitter(subject, small);
  splitter.learn(booked, small, (other) => traces.at(other));
  const steps = booked.flatMap((one) => stepsOf(one, []).steps);
  const pieces = steps.flatMap(({ uses }) => uses.flatMap((use) => splitter.piecesOf(use, small)));
  const seconds = mapValues(small.costs, (_, name) =>
    sum(pieces.map((piece) => (piece.cost === name ? secondsIn(piece, small) : 0))),
  );
  const order = byWeight(subject, point);
  const byShare = [...order].sort((a, b) => seconds[b.name] - seconds[a.name]);
  const staggered = withStaggeredCopies(point, steps);
  return [
    separated(subject, point, order),
    ...(staggered ? [shrunk(subject, staggered)] : []),
    separated(subject, point, byShare),
    small,
  ];
}

interface Candidate {
  /** The path's length at each target, relative to the measured latency. */
  readonly ratios: readonly number[];
  /** The reduction of the mean relative error that justifies this path. */
  readonly price: number;
}

/** A long path is harder to read, and one with a count without a law holds only where that is listed. */
export function priceOf(form: Form, counts: NamedCounts, { atomPrice }: Effort = FOR_SWEEP): number {
  const reads = (kind: keyof typeof PRICES): boolean =>
    Object.values(form).some((count) => counts.reads(count, kind));
  const ofCounts = reads("listed") ? PRICES.listed : reads("bound") ? PRICES.bound : 0;
  return atomPrice * Object.keys(form).length + ofCounts;
}

/** Returns the relative error at each target, less its sampling error. */
export const errorsOf = (paths: readonly Candidate[], targets: readonly Target[]): number[] =>
  targets.map(({ latency: { value, error } }, i) =>
    Math.max(
      0,
      Math.abs(Math.max(...paths.map(({ ratios }) => ratios[i])) - 1) - (error === 0 ? 0 : error / value),
    ),
  );

/** Improves a set of paths by adding, removing, or replacing one path at a time. */
export function improved<Path extends Candidate>(
  paths: readonly Path[],
  candidates: readonly Path[],
  targets: readonly Target[],
  most = FOR_SWEEP.paths,
): Path[] {
  const total = targets.reduce((sum, { weight }) => sum + weight, 0);
  const scoreOf = (set: readonly Candidate[]): number =>
    set.length === 0 || set.length > most
      ? Number.POSITIVE_INFINITY
      : errorsOf(set, targets).reduce((sum, one, i) => sum + one * targets[i].weight, 0) / total +
        set.reduce((sum, { price }) => sum + price, 0);
  const smaller = [paths, ...paths.map((path) => paths.filter((other) => other !== path))];
  const neighbors = smaller.flatMap((set) => [[...set], ...candidates.map((path) => [...set, path])]);
  const scores = neighbors.map(scoreOf);
  const best = scores.indexOf(Math.min(...scores));
  return best === 0 ? neighbors[0] : improved(neighbors[best], candidates, targets, most);
}

export interface Paths {
  /** The first is critical at the operating point. */
  readonly paths: readonly ItemPath[];
  /** The shapes at which the requests take another way, which these paths do not describe. */
  readonly others: readonly Shape[];
}

/** Returns the paths whose maximum is the idle latency, or null if replies wait for rounds or timers. */
export async function criticalPaths(
  shapes: Shapes,
  traces: Traces,
  laws: CountLaws,
  goal: PathGoal,
): Promise<Paths | null> {
  const { screened, finder } = shapes;
  const { subject } = screened;
  const [[own, ownWeight], ...rest] = goal.points;
  const first = targetAt(traces, own, ownWeight);
  let targets = [
    first,
    ...rest.flatMap(([point, weight]) => ifAllowed(() => targetAt(traces, point, weight)) ?? []),
  ];
  const ratioAt = ({ form }: ItemPath, { small, latency: { value } }: Target): number =>
    value === 0 ? 1 : formAt(subject, finder, form, small) / value;
  const candidates = new Map<string, Candidate & { readonly path: ItemPath }>();
  const tried = new Set<string | Target>();
  let chosen: (Candidate & { readonly path: ItemPath })[] = [];
  let others: Shape[] = [];
  const errorAt = (target: Target): number =>
    chosen.length === 0 ? 1 : errorsOf(chosen, targets)[targets.indexOf(target)];
  const isMissed = (target: Target): boolean =>
    errorAt(target) >= goal.tolerance || chosen.some(({ path }) => !isExact(path.form));
  const lastEvent = subject.spent.events + goal.budget;
  let failures = 0;
  const mayGoOn = (): boolean =>
    tried.size < goal.effort.attempts &&
    failures < goal.effort.failures &&
    (chosen.length === 0 || subject.spent.events < lastEvent);
  for (let worst: Target | undefined = first; worst !== undefined && mayGoOn();) {
    tried.add(worst);
    for (const regime of regimesFor(traces, worst)) {
      const key = JSON.stringify([regime.costs, regime.payload]);
      if (tried.has(key) || !isMissed(worst) || !mayGoOn()) continue;
      tried.add(key);
      const path = await itemPath(shapes, traces, laws, regime, worst.point);
      if (path === null) return chosen.length === 0 ? null : pathsOf(chosen, others);
      if (candidates.size === 0) {
        const isOther = (target: Target): boolean =>
          finder.shapes.includes(target.point.shape) &&
          !path.shapes.includes(target.point.shape) &&
          ratioAt(path, target) > 1 + OTHER_PATH;
        others = [...new Set(targets.filter(isOther).map(({ point }) => point.shape))];
        targets = targets.filter(({ point }) => !others.includes(point.shape));
      }
      const ratios = targets.map((target) => ratioAt(path, target));
      const text = JSON.stringify(mapValues(path.form, textOf));
      if (!candidates.has(text))
        candidates.set(text, { path, ratios, price: priceOf(path.form, subject.counts, goal.effort) });
      const before = chosen;
      chosen = improved(before, [...candidates.values()], targets, goal.effort.paths);
      failures = chosen.every((one) => before.includes(one)) ? failures + 1 : 0;
    }
    const errors = errorsOf(chosen, targets);
    const open = targets.filter((target, i) => !tried.has(target) && errors[i] >= goal.tolerance);
    const urgency = (target: Target): number => errors[targets.indexOf(target)] * target.weight;
    [worst] = open.sort((a, b) => urgency(b) - urgency(a));
  }
  return pathsOf(chosen, others);
}

const pathsOf = (
  chosen: readonly (Candidate & { readonly path: ItemPath })[],
  others: readonly Shape[],
): Paths => ({
  paths: [...chosen].sort((a, b) => b.ratios[0] - a.ratios[0]).map(({ path }) => path),
  others,
});
