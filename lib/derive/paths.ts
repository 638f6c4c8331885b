import { mean } from "simple-statistics";
import { mapValues } from "../core/collections/records.ts";
import { randomStreams } from "../core/random/random.ts";
import { atomsOf, atomValue, type Cost } from "./costs.ts";
import { CountFinder, type Measured, ZERO } from "./counts.ts";
import { type Form, formAt, formOf, type MeasuredForm, summarized } from "./forms.ts";
import { evenGaps, inTurns, perTurn, probe, succeeded } from "./probe.ts";
import { pointNear } from "./samples.ts";
import type { Screened } from "./screening.ts";
import type { Shapes } from "./shapes.ts";
import { quietGap, separated, shrunk, slopesAt, variableCosts, weightOf } from "./slopes.ts";
import type { Point, Subject } from "./subject.ts";
import { turnsAt } from "./subject.ts";

/** Returns the latencies of some requests at a point. `gap` keeps them from meeting. */
type Observer = (point: Point, gap: number, run: number) => number[];

const WARM_UP = 2;
/** Each shape is sampled once with costs that differ from the operating point by up to each of these factors. */
const SPREADS = [1, 4, 4, 8, 8, 16, 16, 32];
/** Smaller clusters are often special cases, in which a path that matters elsewhere does not exist. */
const REGULAR_SIZE = 6;
const MAX_PATHS = 5;
const MAX_REGIMES = 12;
/** The search gives up after this many sets of costs in a row that yield no useful path. */
const MAX_FAILURES = 5;
/** The search ends once every sampled point is matched this closely. */
const CLOSE_ENOUGH = 0.004;
/** Each term of a path must reduce the mean relative error by this much. */
const PART_PRICE = 0.00005;

/** Observes requests that are alone in the system. */
const alone =
  ({ subject, behavior, hasRareWork, messages }: Screened): Observer =>
  (point, gap, run) => {
    const sample = hasRareWork ? Math.max(40, Math.round(1600 / (messages + 1))) : 40;
    const count = behavior === "same" ? 3 : run === 0 ? 4 * sample : sample;
    const turns = turnsAt(subject, point);
    const gaps = evenGaps(WARM_UP + inTurns(count, turns, 3), gap);
    return perTurn(probe(subject, point, { gaps, latency: gap, run }).latencies.slice(WARM_UP), turns);
  };

function measure(screened: Screened, observe: Observer, point: Point, run: number): MeasuredForm {
  const { subject, behavior } = screened;
  const gap = quietGap(subject, point);
  const { slopes } = slopesAt(subject, point, (changed) => observe(changed, gap, run));
  return mapValues(slopes, (values) => summarized(values, behavior !== "same"));
}

async function countsAt(
  screened: Screened,
  finder: CountFinder,
  observe: Observer,
  regime: Point,
): Promise<MeasuredForm[]> {
  const measured: MeasuredForm[] = [];
  for (const [run, shape] of finder.shapes.entries()) {
    measured.push(measure(screened, observe, { ...regime, shape }, run));
    await screened.subject.pause();
  }
  return measured;
}

/** Returns the path that is critical at the costs of `regime`, for every shape. */
const pathAt = async (
  screened: Screened,
  finder: CountFinder,
  observe: Observer,
  regime: Point,
): Promise<Form> => formOf(screened.subject, finder, await countsAt(screened, finder, observe, regime));

const byWeight = (subject: Subject, point: Point): Cost[] =>
  variableCosts(subject).sort((a, b) => weightOf(subject, point, b) - weightOf(subject, point, a));

/** Lists costs at which the path that is critical at `point` is likely to be critical for every shape. */
function regimesFor(screened: Screened, observe: Observer, { point, run }: Target): Point[] {
  const { subject } = screened;
  const small = shrunk(subject, point);
  const counts = measure(screened, observe, small, run);
  const share = (cost: Cost): number =>
    atomsOf(cost).reduce(
      (sum, atom) => sum + counts[atom].value * atomValue(atom, small.costs, small.payload, subject.header),
      0,
    );
  const order = byWeight(subject, point);
  const byShare = [...order].sort((a, b) => share(b) - share(a));
  return [separated(subject, point, order), separated(subject, point, byShare), small];
}

interface Target {
  readonly point: Point;
  readonly run: number;
  /** The costs at which `latency` was measured, which are those of `point` scaled down. */
  readonly small: Point;
  readonly latency: Measured;
  readonly weight: number;
}

/** Returns the length of each path at a point, relative to the idle latency that a probe measures there. */
export function ratiosAt({ screened, finder }: Shapes, paths: readonly Form[], point: Point): number[] {
  const { subject } = screened;
  const small = shrunk(subject, point);
  const latency = mean(succeeded(subject, alone(screened)(small, quietGap(subject, small), 0)));
  return paths.map((path) => formAt(subject, finder, path, small) / latency);
}

export function targetsFor({ screened, sampled }: Shapes, observe: Observer, reads: number): Target[] {
  const { subject, behavior } = screened;
  const random = randomStreams(subject.seed).stream("paths");
  const target = (given: Point, run: number, weight: number): Target => {
    const point = { ...given, reads };
    const small = shrunk(subject, point);
    const latencies = succeeded(subject, observe(small, quietGap(subject, small), run));
    return { point, run, small, latency: summarized(latencies, behavior !== "same"), weight };
  };
  // Raise each cost to the size of the delay, so that a path that it dominates is found at any operating point.
  const dominatedBy = ({ name, perByte }: Cost, factor: number): Point => {
    const { typical } = screened;
    const value = (typical.costs["delay"] * factor) / (perByte ? typical.payload + subject.header : 4);
    return { ...typical, shape: sampled[sampled.length - 1], costs: { ...typical.costs, [name]: value } };
  };
  return [
    target({ ...subject.at, shape: sampled[0] }, 0, 3 * sampled.length),
    ...variableCosts(subject).flatMap((cost) =>
      [1, 16].map((factor) => target(dominatedBy(cost, factor), sampled.length - 1, 2)),
    ),
    ...sampled.flatMap((shape, run) => [
      target({ ...subject.at, shape }, run, 2),
      ...SPREADS.map((spread) => target(pointNear(screened, shape, random, spread), run, 1)),
    ]),
  ];
}

interface Candidate {
  readonly form: Form;
  /** The path's length at each target, relative to the measured latency. */
  readonly ratios: readonly number[];
  /** The reduction of the mean relative error that justifies this path. */
  readonly price: number;
}

/** A long path or one with special cases is harder to read. An approximate one is less safe to extrapolate. */
export const priceOf = (form: Form): number =>
  PART_PRICE *
  Object.values(form).reduce(
    (sum, { parts, isExact }) =>
      sum + parts.length + (isExact && parts.every(({ term }) => !term.startsWith("min")) ? 0 : 20),
    0,
  );

/** Returns the relative error at each target, less its sampling error. */
export const errorsOf = (paths: readonly Candidate[], targets: readonly Target[]): number[] =>
  targets.map(({ latency: { value, error } }, i) =>
    Math.max(
      0,
      Math.abs(Math.max(...paths.map(({ ratios }) => ratios[i])) - 1) - (error === 0 ? 0 : error / value),
    ),
  );

/** Improves a set of paths by adding, removing, or replacing one path at a time. */
export function improved(
  paths: readonly Candidate[],
  candidates: readonly Candidate[],
  targets: readonly Target[],
): Candidate[] {
  const total = targets.reduce((sum, { weight }) => sum + weight, 0);
  const scoreOf = (set: readonly Candidate[]): number =>
    set.length === 0 || set.length > MAX_PATHS
      ? Number.POSITIVE_INFINITY
      : errorsOf(set, targets).reduce((sum, one, i) => sum + one * targets[i].weight, 0) / total +
        set.reduce((sum, { price }) => sum + price, 0);
  const smaller = [paths, ...paths.map((path) => paths.filter((other) => other !== path))];
  const neighbors = smaller.flatMap((set) => [[...set], ...candidates.map((path) => [...set, path])]);
  const scores = neighbors.map(scoreOf);
  const best = scores.indexOf(Math.min(...scores));
  return best === 0 ? neighbors[0] : improved(neighbors[best], candidates, targets);
}

/**
 * Returns the paths whose maximum is the idle latency of reads (`reads` = 1) or writes (0).
 *
 * @param budget number of events after which the search for more paths ends
 */
export async function criticalPaths(shapes: Shapes, reads: number, budget: number): Promise<Form[]> {
  const { screened, finder } = shapes;
  const { subject } = screened;
  const observe = alone(screened);
  const targets = targetsFor(shapes, observe, reads);
  const isRegular = finder.shapes.map(({ nodes }) => nodes >= REGULAR_SIZE);
  const regular = finder.shapes.filter((_, i) => isRegular[i]);
  const amongRegular = regular.length > 7 ? new CountFinder(regular, subject.variables, finder.swept) : null;
  const candidates = new Map<string, Candidate>();
  const triedCosts = new Set<string>();
  const triedTargets = new Set<number>();
  let chosen: Candidate[] = [];
  const errors = (): number[] => (chosen.length === 0 ? targets.map(() => 1) : errorsOf(chosen, targets));
  const add = (form: Form): void => {
    // A count that holds only in large clusters can be negative in a small one, which a paper's formula must not be.
    const isNegative = Object.entries(form).some(
      ([atom, count]) => !atom.endsWith(":header") && !finder.isAtMost(ZERO, count),
    );
    if (finder.swept && isNegative && candidates.size > 0) return;
    const ratios = targets.map(({ small, latency: { value } }) =>
      value === 0 ? 1 : formAt(subject, finder, form, small) / value,
    );
    candidates.set(JSON.stringify(form), { form, ratios, price: priceOf(form) });
  };
  const lastEvent = subject.spent.events + budget;
  const hasBudget = (): boolean => chosen.length === 0 || subject.spent.events < lastEvent;
  let failures = 0;
  while (
    Math.max(triedCosts.size, triedTargets.size) < MAX_REGIMES &&
    failures < MAX_FAILURES &&
    hasBudget()
  ) {
    const open = errors().map((error, i) =>
      triedTargets.has(i) || error < CLOSE_ENOUGH ? 0 : error * targets[i].weight,
    );
    const worst = open.indexOf(Math.max(...open));
    if (open[worst] === 0) break;
    triedTargets.add(worst);
    for (const regime of regimesFor(screened, observe, targets[worst])) {
      const key = JSON.stringify(regime.costs);
      if (triedCosts.has(key) || errors()[worst] < CLOSE_ENOUGH || !hasBudget()) continue;
      triedCosts.add(key);
      const measured = await countsAt(screened, finder, observe, regime);
      add(formOf(subject, finder, measured));
      if (amongRegular !== null)
        add(
          formOf(
            subject,
            amongRegular,
            measured.filter((_, i) => isRegular[i]),
          ),
        );
      const before = chosen;
      chosen = improved(before, [...candidates.values()], targets);
      failures = chosen.every((path) => before.includes(path)) ? failures + 1 : 0;
    }
  }
  return chosen.sort((a, b) => b.ratios[0] - a.ratios[0]).map(({ form }) => form);
}

/** Returns the time that a request spends between its client and the cluster. */
export async function clientPath({ screened, finder }: Shapes, reads: number): Promise<Form> {
  const { subject, behavior } = screened;
  const isTimed = behavior === "timed";
  const observe: Observer = (point, quiet, run) => {
    const gap = isTimed ? screened.spacing * screened.latency : quiet;
    const turns = turnsAt(subject, point);
    const gaps = evenGaps(WARM_UP + inTurns({ same: 3, timed: 8, mixed: 40 }[behavior], turns, 3), gap);
    const { latencies, clientLatencies } = probe(subject, point, { gaps, latency: gap, run });
    return perTurn(clientLatencies.map((latency, i) => latency - latencies[i]).slice(WARM_UP), turns);
  };
  // With tiny costs, timed rounds would follow each other without a pause.
  const regime = isTimed ? { ...screened.typical, reads } : delayFirst(screened, reads);
  const ends = [finder.shapes[0], finder.shapes[finder.shapes.length - 1]].map((shape) => ({
    ...regime,
    shape,
  }));
  const isLocal = ends.every((point) =>
    observe(point, quietGap(subject, point), 0).every((time) => !(time > 0)),
  );
  return isLocal ? {} : pathAt(screened, finder, observe, regime);
}

/** Returns costs at which the path with the most message delays is critical. */
export function delayFirst({ subject, typical }: Screened, reads: number): Point {
  const order = byWeight(subject, typical).sort(
    (a, b) => Number(b.name === "delay") - Number(a.name === "delay"),
  );
  return separated(subject, { ...typical, reads }, order);
}

const RIVALS = [1, 2].map((node) => ({ at: `node ${node}`, share: 0.5 }));
const PAIRS = 12;
/** In smaller clusters, the two writers are a majority, and conflicts resolve differently. */
export const SLOW_PATH_SIZE = 5;
/** With a lower limit, a count that changes at one size would pass for a logarithm. */
const SLOW_PATH_LIMIT = 17;

/**
 * Returns the path of the slower of two simultaneous writes to one key at different nodes, or null if such a
 * conflict costs no extra message delay.
 */
export async function slowPath({ screened, finder: { shapes } }: Shapes): Promise<Form | null> {
  const { subject } = screened;
  if (subject.protocol.entry !== "any" || subject.protocol.role !== undefined) return null;
  const regular = shapes.filter(({ nodes }) => nodes >= SLOW_PATH_SIZE && nodes <= SLOW_PATH_LIMIT);
  if (regular.length < 4) return null;
  const slowest =
    (between: number): Observer =>
    (point, gap) => {
      const gaps = Array.from({ length: 2 * PAIRS }, (_, i) => (i % 2 === 0 ? gap : between * gap));
      const { latencies } = probe(subject, point, { gaps, latency: gap, clients: RIVALS, keys: 1 });
      return [Math.max(...latencies.slice(WARM_UP))];
    };
  const regime = { ...delayFirst(screened, 0), shape: regular[0] };
  const gap = quietGap(subject, regime);
  const [together] = slowest(0)(regime, gap, 0);
  const [apart] = slowest(1)(regime, gap, 0);
  // A wait as long as the gap is a wait for a timer, which has no formula in the costs.
  const isSlower = together > apart + regime.costs["delay"] / 2 && together < gap;
  return isSlower ? pathAt(screened, new CountFinder(regular, subject.variables), slowest(0), regime) : null;
}
