/**
 * Counts comparisons with published values by kind of evidence. Values that were fitted, and repeats of the
 * same prediction, do not count as agreement.
 */
import { mean, median } from "simple-statistics";
import { publishedTable } from "../../input/published-table.ts";
import type { ReproducedCase } from "./case.ts";
import { type EvidenceKind, evidenceOf, kindOfCase } from "./evidence.ts";
import { reproductionsOf } from "./index.ts";

export interface ClassifiedCase extends ReproducedCase {
  readonly evidence: EvidenceKind;
  /**
   * True if Protolab's value comes from a simulation, and false if it comes from a model. The flag is
   * reliable only for cases that compare with a real system.
   */
  readonly simulated: boolean;
  readonly role: "counted" | "fitted" | "repeated";
  /**
   * Whether a trivial baseline would also match this case's reference value. The baseline always predicts the
   * median of the metric's reference values.
   */
  readonly constantAgrees: boolean;
  /** The baseline's prediction. */
  readonly constant: number;
}

export interface Tally {
  readonly counted: number;
  readonly agree: number;
  readonly differ: number;
  readonly undecided: number;
  /**
   * Number of counted cases that a trivial baseline would also match. The baseline always predicts the median
   * of the metric's reference values.
   */
  readonly constant: number;
  readonly fitted: number;
  readonly repeated: number;
  /** Median relative tolerance of the counted cases. Null if none has a nonzero reference value. */
  readonly tolerance: number | null;
}

/** Groups items by a key, in the order of first appearance. */
export const grouped = <T>(items: readonly T[], keyOf: (item: T) => unknown): T[][] => [
  ...Map.groupBy(items, keyOf).values(),
];

/**
 * Classifies cases, keeping their order. If `cases` includes any case from a published table, it must include
 * all cases from that table.
 */
export function classify(cases: readonly ReproducedCase[]): ClassifiedCase[] {
  const classified = new Map<ReproducedCase, ClassifiedCase>();
  for (const ofTable of grouped(cases, ({ table }) => table)) {
    const [{ table, onlySimulated = false }] = reproductionsOf([ofTable[0].table]);
    const evidence = evidenceOf(publishedTable(table));
    for (const ofMetric of grouped(ofTable, (one) => `${kindOfCase(evidence, one)} ${one.measure}`)) {
      const kind = kindOfCase(evidence, ofMetric[0]);
      const simulated = onlySimulated || ofMetric[0].measure.includes("simulat");
      const constant = median(ofMetric.map(({ published }) => published));
      const constantFits = ({ published, tolerance }: ReproducedCase): boolean =>
        Math.abs(constant - published) <= tolerance;
      // Do not group cases whose value is exactly 0 or 1. Such a value is an outcome like "no run recovers",
      // which independent predictions can share.
      for (const same of grouped(ofMetric, (one) => (one.ours === 0 || one.ours === 1 ? one : one.ours))) {
        const roles = rolesOf(same, kind);
        const constantAgrees = same.every((one, i) => roles[i] === "fitted" || constantFits(one));
        for (const [i, one] of same.entries())
          classified.set(one, {
            ...one,
            evidence: kind,
            simulated,
            role: roles[i],
            constantAgrees,
            constant,
          });
      }
    }
  }
  return cases.flatMap((one) => classified.get(one) ?? []);
}

/**
 * Decides how to count a group of cases in which Protolab predicted the same value. The prediction counts
 * once, with its worst verdict. If the value was fitted, agreement is not evidence, but a disagreement still
 * counts.
 */
function rolesOf(same: readonly ReproducedCase[], kind: EvidenceKind): ClassifiedCase["role"][] {
  if (kind === "fitted") return same.map(() => "fitted");
  if (kind === "duplicate") return same.map(() => "repeated");
  const wasFitted = same.some(({ verdict }) => verdict === "calibration");
  const isFitted = ({ verdict }: ReproducedCase): boolean =>
    verdict === "calibration" || (wasFitted && verdict === "agrees");
  const [worst] = ["differs", "undecided", "agrees"].flatMap((verdict) =>
    same.filter((one) => one.verdict === verdict),
  );
  return same.map((one) => (isFitted(one) ? "fitted" : one === worst ? "counted" : "repeated"));
}

export function tally(cases: readonly ClassifiedCase[]): Tally {
  const counted = cases.filter(({ role }) => role === "counted");
  const tolerances = counted
    .filter(({ published }) => published !== 0)
    .map(({ tolerance, published }) => tolerance / Math.abs(published));
  return {
    counted: counted.length,
    agree: counted.filter(({ verdict }) => verdict === "agrees").length,
    differ: counted.filter(({ verdict }) => verdict === "differs").length,
    undecided: counted.filter(({ verdict }) => verdict === "undecided").length,
    constant: counted.filter(({ constantAgrees }) => constantAgrees).length,
    fitted: cases.filter(({ role }) => role === "fitted").length,
    repeated: cases.filter(({ role }) => role === "repeated").length,
    tolerance: tolerances.length === 0 ? null : median(tolerances),
  };
}

/** A score on pairs of counted values from one table and metric. */
export interface PairScore {
  readonly pairs: number;
  /** Fraction of the pairs in the right order, or null if there are none. Ties count half, so a constant gets 0.5. */
  readonly ranked: number | null;
}

/** Scores that do not depend on a tolerance. The pairs are those whose reference values differ by over `DISTINCT`. */
export interface Skill extends PairScore {
  /** Median relative errors of Protolab and of the baseline. */
  readonly error: number;
  readonly constantError: number;
  /** Number of values in series that are so flat or short that the baseline matches all of them. */
  readonly flat: number;
}

/** Relative difference below which the order of two measurements may be noise. */
export const DISTINCT = 0.1;

type ValueOf = (one: ClassifiedCase) => number;
const measured: ValueOf = ({ published }) => published;
const predicted: ValueOf = ({ ours }) => ours;

const seriesOf = (cases: readonly ClassifiedCase[]): ClassifiedCase[][] =>
  grouped(
    cases.filter(({ role }) => role === "counted"),
    ({ table, measure }) => `${table} ${measure}`,
  );

/** Returns the absolute relative errors of the counted values. Reference values of 0 are left out. */
export const errorsOf = (cases: readonly ClassifiedCase[], guess = predicted): number[] =>
  cases
    .filter(({ role, published }) => role === "counted" && published !== 0)
    .map((one) => Math.abs(guess(one) / one.published - 1));

/** Selects the pairs whose `selecting` values differ by over `gap`, and scores whether `other` has the same order. */
function pairScore(
  cases: readonly ClassifiedCase[],
  selecting: ValueOf,
  other: ValueOf,
  gap: number,
): PairScore {
  const scores = seriesOf(cases).flatMap((all) =>
    all.flatMap((low) =>
      all
        .filter((high) => selecting(high) - selecting(low) > gap * Math.abs(selecting(low)))
        .map((high) => (1 + Math.sign(other(high) - other(low))) / 2),
    ),
  );
  return { pairs: scores.length, ranked: scores.length === 0 ? null : mean(scores) };
}

/** Scores the direction of predicted differences above `gap`. Unlike a measured difference, a user knows these. */
export const directionScore = (cases: readonly ClassifiedCase[], gap = DISTINCT): PairScore =>
  pairScore(cases, predicted, measured, gap);

/** Scores the baseline "more load is slower" on the pairs of `skillOf`. Returns null unless every load is known. */
export function loadBaseline(cases: readonly ClassifiedCase[]): PairScore | null {
  const loads = new Map<string, number>();
  for (const { table, caseOf } of reproductionsOf([...new Set(cases.map((one) => one.table))])) {
    if (caseOf === undefined) return null;
    for (const { name, offered } of publishedTable(table).rows.map(caseOf))
      loads.set(`${table} ${name}`, offered);
  }
  return pairScore(cases, measured, (one) => loads.get(`${one.table} ${one.case}`) as number, DISTINCT);
}

export function skillOf(cases: readonly ClassifiedCase[]): Skill {
  return {
    error: median(errorsOf(cases)),
    constantError: median(errorsOf(cases, ({ constant }) => constant)),
    ...pairScore(cases, measured, predicted, DISTINCT),
    flat: seriesOf(cases)
      .filter((all) => all.every(({ constantAgrees }) => constantAgrees))
      .flat().length,
  };
}

/** The groups in which agreement is reported, strongest evidence first. */
export const GROUPS = {
  "simulations against published measurements": (one) => one.evidence === "measured" && one.simulated,
  "simulations against Protolab's own measurements": (one) => one.evidence === "self-measured",
  "models against published measurements": (one) => one.evidence === "measured" && !one.simulated,
  "checks against others' formulas and simulators": (one) => one.evidence === "theory",
  "checks against values that Protolab computed or recalled": (one) => one.evidence === "computed",
} as const satisfies Record<string, (one: ClassifiedCase) => boolean>;
