/** The paths that no single request shows, whose counts come from changing one cost at a time. */
import { mapValues } from "../../core/collections/records.ts";
import { CountFinder } from "../laws/fitted-counts.ts";
import { type Form, formOf, type MeasuredForm } from "../laws/forms.ts";
import type { TimedShapes } from "../laws/shapes.ts";
import { evenGaps, inTurns, perTurn, probe } from "../trace/probe.ts";
import type { Screened } from "../trace/screening.ts";
import { byWeight, quietGap, separated, slopesAt, summarized } from "../trace/slopes.ts";
import { type Point, turnsAt } from "../trace/subject.ts";

/** Returns the latencies of some requests at a point. `gap` keeps them from meeting. */
type Observer = (point: Point, gap: number, run: number) => number[];

const WARM_UP = 2;

/** Returns the path that is critical at the costs of `regime`, for every shape. */
async function pathAt(
  { subject, behavior }: Screened,
  finder: CountFinder,
  observe: Observer,
  regime: Point,
): Promise<Form> {
  const measured: MeasuredForm[] = [];
  for (const [run, shape] of finder.shapes.entries()) {
    const point = { ...regime, shape };
    const gap = quietGap(subject, point);
    const { slopes } = slopesAt(subject, point, (changed) => observe(changed, gap, run));
    measured.push(mapValues(slopes, (values) => summarized(values, behavior !== "same")));
    await subject.pause();
  }
  return formOf(subject, finder, measured);
}

/** Returns the time that a request spends between its client and a cluster that works in timed rounds. */
export async function timedClientPath({ screened, finder }: TimedShapes, reads: number): Promise<Form> {
  const { subject } = screened;
  const observe: Observer = (point, _quiet, run) => {
    const gap = screened.spacing * screened.latency;
    const turns = turnsAt(subject, point);
    const gaps = evenGaps(WARM_UP + inTurns(8, turns, 3), gap);
    const { latencies, clientLatencies } = probe(subject, point, { gaps, latency: gap, run });
    return perTurn(clientLatencies.map((latency, i) => latency - latencies[i]).slice(WARM_UP), turns);
  };
  // With tiny costs, timed rounds would follow each other without a pause.
  const regime = { ...screened.typical, reads };
  const ends = [finder.shapes[0], finder.shapes[finder.shapes.length - 1]];
  const isLocal = ends.every((shape) => observe({ ...regime, shape }, 0, 0).every((time) => !(time > 0)));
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
export async function slowPath({ screened, near: shapes }: TimedShapes): Promise<Form | null> {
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
  return isSlower ? pathAt(screened, new CountFinder(regular), slowest(0), regime) : null;
}
