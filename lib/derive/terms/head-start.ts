/**
 * Counts how much sooner an early copy of a broadcast ends on a link that is shared fairly.
 *
 * The copies start one send apart, and copy i has the link with only i - 1 others until the next one starts. So copy k
 * of N ends N (1/k + … + 1/(N - 1)) - (N - k) sends before the last one. A logarithm stands for the harmonic sum.
 */
import { mapValues } from "../../core/collections/records.ts";
import { sum } from "../../core/math/sum.ts";
import { negated } from "../algebra/count-sums.ts";
import { termOf } from "../algebra/read-term.ts";
import { substituted, type Term, textOf, valueAt } from "../algebra/terms.ts";
import type { CountLaws } from "../laws/count-laws.ts";
import type { Sample } from "../laws/laws.ts";
import type { Shapes } from "../laws/shapes.ts";
import type { TracedStep } from "../trace/hops.ts";
import type { Use } from "../trace/ledger.ts";
import type { Point } from "../trace/subject.ts";
import { type Item, type Series, secondsOf, type Tallied } from "./items.ts";

/** A head start below this fraction of the latency is not worth a term. */
const NOTABLE = 0.02;

const HARMONIC = termOf("log((2 * copies - 1) / (2 * position - 1))");
const AHEAD = substituted(termOf("copies * harmonic - copies + position"), { harmonic: HARMONIC });

const copiesIn = ({ hop, uses }: TracedStep): Use[] =>
  uses.filter(({ activity, kind }) => activity === "out" && kind === hop.kind);

/** Returns the number of copies that a step waits for, up to and including its own. */
export function positionIn(step: TracedStep): number {
  const copies = copiesIn(step);
  return copies.indexOf(step.uses.at(-1)?.cause as Use) + 1 || copies.length;
}

/** With so many sends in the time of one copy, all copies overlap. With that many receives, no two replies queue. */
const PER_COPY = { cpuSend: 16, cpuReceive: 1024 };

/**
 * Returns costs at which the copies on a shared link end so far apart that the last one needed is critical. It is null
 * if no step waits for a copy that was sent after its own.
 */
export function withStaggeredCopies(point: Point, steps: readonly TracedStep[]): Point | null {
  const early = steps.find((step) => positionIn(step) < copiesIn(step).length);
  if (early === undefined) return null;
  const seconds = copiesIn(early)[0].bytes * point.costs["bandwidth"];
  return { ...point, costs: { ...point.costs, ...mapValues(PER_COPY, (count) => seconds / count) } };
}

/**
 * Returns the sends to subtract from a step. It is empty if they hardly matter at the user's costs, or if the awaited
 * copy ends before the last one starts.
 *
 * @param positions the position of the awaited copy at each shape of the series
 */
export function headStartOf(
  { screened: { subject }, listed }: Shapes,
  laws: CountLaws,
  { tallies, wholeAt, point }: Series,
  { kind, items }: { readonly kind: string; readonly items: readonly Item[] },
  positions: readonly Sample[],
): Item[] {
  const is = (activity: Item["activity"]) => (item: Item | Tallied) =>
    item.activity === activity && item.kind === kind;
  const [copies, ...otherSizes] = items.filter(is("out"));
  const sends = items.filter(is("send"));
  if (copies === undefined || otherSizes.length > 0 || !subject.counts.isExact(copies.count)) return [];
  const effects = positions.flatMap(({ shape, value: position }) => {
    const tally = [...(tallies.get(shape)?.values() ?? [])];
    const each = (activity: Item["activity"]): number =>
      sum(tally.filter(is(activity)).map((item) => secondsOf(subject, item, point) / item.count.value));
    const values = { copies: Number(tally.find(is("out"))?.count.value), position };
    if (!listed.includes(shape) || !(values.copies > 0)) return [];
    return {
      overlaps: valueAt(HARMONIC, values) * each("send") < each("out"),
      isNotable: valueAt(AHEAD, values) * each("send") > NOTABLE * wholeAt(shape),
    };
  });
  if (!effects.every(({ overlaps }) => overlaps) || !effects.some(({ isNotable }) => isNotable)) return [];
  const wish = { letter: "k", index: kind, meaning: `position of the awaited ${kind} among its copies` };
  const position: Term | undefined = laws.find(positions, wish)?.term;
  if (position === undefined) return [];
  const count = laws.named(substituted(AHEAD, { copies: copies.count, position }), {
    letter: "k",
    index: textOf(position) === "1" ? "first" : "ahead",
    meaning: `sends by which the awaited ${kind} ends before the last copy, because it shared the link with fewer at first`,
  });
  return sends.map((item) => ({ ...item, count: negated(count), isHeadStart: true }));
}
