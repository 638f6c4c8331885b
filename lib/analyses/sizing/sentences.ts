/** Writes the sentences that report a sizing result. */

import { formatQuantity } from "../../core/units.ts";
import { percent } from "../../core/words.ts";
import { percentSpan, spanText } from "../../measure/diagnosis/span-text.ts";
import { meanTitle } from "../../measure/metrics/metrics.ts";
import type { PointValue } from "../../measure/planning/points.ts";
import { findProtocol } from "../../protocols/index.ts";
import { profileOf } from "../../simulation/profile.ts";
import type { SearchFindings } from "./facts.ts";
import type { FormulaAnswer } from "./formula.ts";
import { LOST, type TargetVerdict } from "./target-verdict.ts";
import type { Trial } from "./trials.ts";
import { isEnoughText, isNotEnoughText, shortText, valueText, verb } from "./value-text.ts";

/** Formats a dollar amount without the sign: `12.50` below 100, and `1,203` from 100 up. */
export const moneyText = (dollars: number): string =>
  dollars >= 100
    ? Math.round(dollars)
        .toString()
        .replace(/\B(?=(?:\d{3})+$)/g, ",")
    : dollars.toFixed(2);

/**
 * Formats a parameter as `name = value`. Machine types and regions are self-explanatory, so they omit the
 * name.
 */
const otherText = (name: string, value: PointValue): string =>
  /^(?:price|machine|region)$/.test(name) ? String(value) : `${name} = ${String(value)}`;

const whileText = ({ scenario }: Trial): string => (scenario.asked === null ? "" : ` while ${scenario.text}`);

/** Returns the headline, such as "11 servers, $644 a month." It starts with "No:" if no candidate passes. */
export function headlineOf(facts: SearchFindings): string {
  const { sought, points, index, cost, misses, targets, impossible } = facts;
  if (impossible !== null) return `No: ${impossible}.`;
  if (index === null) {
    const miss = misses[misses.length - 1];
    const last = miss.point[sought.name];
    const wanted = targets.join(" and ");
    const others = Object.entries(miss.point).filter(([name]) => name !== sought.name && name.includes("."));
    const along = others.length === 0 ? "" : ` with ${others.map((pair) => otherText(...pair)).join(", ")}`;
    if (typeof last !== "string")
      return `No: even ${valueText(sought, last)}${along} ${verb(sought, last, "do", "does")} not meet ${wanted}${whileText(miss)}.`;
    const isSame = misses.every((one) => whileText(one) === whileText(miss));
    return `No: no ${sought.name} meets ${wanted}${isSame ? whileText(miss) : " in every scenario"}.`;
  }
  const { [sought.name]: found, ...others } = points[index];
  const value = valueText(sought, found);
  const parts = [
    sought.highest ? `up to ${value}` : value,
    ...Object.entries(others).map(([name, other]) => otherText(name, other)),
    ...(cost === null ? [] : [`$${moneyText(cost.perMonth)} a month`]),
  ];
  return `${parts.join(", ")}.`;
}

/** Describes a trial's metrics and losses, such as "p99 84 to 88 ms, 2.1% of the requests lost". */
export function measuredText({ judgements, failure, lost }: Trial, protocol: string): string {
  if (failure !== null) return failure;
  const missed = judgements.filter(({ isMet }) => !isMet);
  const shown = missed.length > 0 ? missed : judgements.filter((one) => !isLoss(one));
  const losses = lost && !shown.some(isLoss) ? [`${percent(lost)} of the requests lost`] : [];
  return [...shown.map((one) => evidenceText(one, protocol, Boolean(lost))), ...losses].join(", ");
}

const isLoss = ({ requirement }: TargetVerdict): boolean => requirement.reference.measure === LOST;

function evidenceText(judgement: TargetVerdict, protocol: string, isLossy: boolean): string {
  const { requirement, estimate, late, isMet } = judgement;
  const { reference, dimension, limit, isUpper } = requirement;
  if (isLoss(judgement) && estimate !== undefined)
    return `${percentSpan(estimate.low, estimate.high)} of the requests lost, against a default limit of ${percent(limit)}`;
  const { measure, statistic } = reference;
  const name = meanTitle(measure, [protocol]);
  const isMain = /Latency$/.test(measure) && profileOf(findProtocol(protocol)).main === undefined;
  const title = isMain ? statistic : statistic === "mean" ? name : `${name} ${statistic}`;
  const span = estimate && `${title} ${spanText(estimate.low, estimate.high, dimension)}`;
  if (late === undefined) return span ?? `too few samples to estimate the ${title}`;
  // The verdict depends on the fraction of late or lost requests. The percentile is noisier and excludes lost
  // requests. Omit the fraction only if the percentile clearly supports the verdict.
  const [isBelow, isAbove] =
    estimate === undefined ? [false, false] : [estimate.high <= limit, estimate.low > limit];
  const [supports, contradicts] = isMet === isUpper ? [isBelow, isAbove] : [isAbove, isBelow];
  if (span !== undefined && supports) return span;
  const fraction = percentSpan(Math.max(0, late.low), Math.min(1, late.high));
  const slow = `${fraction} ${isLossy ? "lost or " : ""}slower than ${formatQuantity(limit, "time")}`;
  return span === undefined || contradicts ? slow : `${span}, ${slow}`;
}

const LOWEST_RATE =
  "This is only the lowest rate of the range. To find the highest, add --highest, or highest: true in code.";

/**
 * Returns sentences that explain why the previous candidate fails and give the chosen candidate's metrics.
 */
export function reasonsOf(facts: SearchFindings): string[] {
  const { sought, points, index, needs, misses, protocol } = facts;
  const because = (trial: Trial): string => ` (${measuredText(trial, protocol)})`;
  if (needs.length === 0) return [];
  const [miss] = misses.slice(-1);
  if (typeof points[0][sought.name] === "string") {
    const each = misses.map(
      (one) => `${String(one.point[sought.name])} misses the target${whileText(one)}${because(one)}.`,
    );
    return [...each, ...(index === null ? bottleneckText(miss) : resultText(facts))];
  }
  if (index === null)
    return [
      `${miss.failure === null ? "Measured" : "Reason"}: ${measuredText(miss, protocol)}.`,
      ...bottleneckText(miss),
    ];
  if (miss === undefined)
    return [...resultText(facts), ...(sought.name === "rate" && !sought.highest ? [LOWEST_RATE] : [])];
  const lower = isNotEnoughText(sought, miss.point[sought.name]);
  const [alone] = needs;
  if (alone.index === null || alone.index >= index)
    return [`${lower}${whileText(miss)}${because(miss)}.`, ...resultText(facts)];
  const enough = `${isEnoughText(sought, points[alone.index][sought.name])} while nothing is down${because(alone.own)}`;
  const but = alone.index === index - 1 ? "not" : lower;
  return [`${enough}, but ${but}${whileText(miss)}${because(miss)}.`, ...resultText(facts)];
}

/**
 * Reports the chosen candidate's metrics in the most demanding scenario, and any settings that were added.
 */
function resultText({ needs, protocol }: SearchFindings): string[] {
  const { trial } = needs.reduce((worst, need) => ((need.index ?? -1) >= (worst.index ?? -1) ? need : worst));
  const added = [...new Set(needs.flatMap((need) => need.trial.added))];
  return [
    `Measured${whileText(trial)}: ${measuredText(trial, protocol)}.`,
    ...(added.length === 0 ? [] : [`Added to handle the failures: ${added.join("; ")}.`]),
  ];
}

function bottleneckText({ bottleneck, failure, added }: Trial): string[] {
  const additions = added.length === 0 ? [] : [`Added to handle the failure: ${added.join("; ")}.`];
  if (!bottleneck?.utilization || failure?.includes(bottleneck.resource)) return additions;
  const { resource, utilization } = bottleneck;
  return [
    `The busiest resource is the ${resource}, at ${percent(utilization.mean)} utilization.`,
    ...additions,
  ];
}

/**
 * Returns a caveat for each trial that the result depends on, if the trial's verdict is less certain than
 * requested.
 */
export function uncertaintyText(
  { sought, confidence }: SearchFindings,
  deciding: readonly Trial[],
): string[] {
  return deciding
    .filter(({ doubt }) => doubt > 1 - confidence)
    .map((trial) => {
      const { point, isMet, isWhole, state } = trial;
      const value = point[sought.name];
      const does = isMet ? verb(sought, value, "meet", "meets") : verb(sought, value, "miss", "misses");
      const start = `${shortText(sought, value)} ${does} the target${whileText(trial)}`;
      if (state === "unsettled" || state === "limit")
        return `${start} in runs that never reached a steady state, so the verdict is uncertain.`;
      if (trial.warnings.some(({ kind }) => kind === "short-run"))
        return `${start} in runs that were too short, so the verdict is uncertain.`;
      const how = isWhole
        ? " by too small a margin to be certain"
        : ", but the runs included too few rare events, such as long service times, slow writes, or faults";
      return `${start}${how}; increase "effort" for a firmer result.`;
    });
}

export function formulaText({ sought, needs }: SearchFindings, formula: FormulaAnswer | null): string[] {
  if (formula === null) return [];
  const { model, value, note, ignores } = formula;
  if (value === null) return [`The analytical model (${model}) has no result: ${note}.`];
  const when = needs.length > 1 ? " while nothing is down" : "";
  const without = ignores.length === 0 ? "" : `; it ignores ${ignores.join(", ")}`;
  return [`The analytical model (${model}) predicts ${shortText(sought, value)}${when}${without}.`];
}

export function headroomText({ sought, points, index, withMoreLoad }: SearchFindings): string[] {
  if (withMoreLoad === null || index === null) return [];
  const share = `${Math.round(100 * (withMoreLoad.load - 1))}% more load`;
  if (withMoreLoad.index !== null && withMoreLoad.index <= index)
    return [`That leaves headroom for ${share}.`];
  const value = points[withMoreLoad.index ?? points.length - 1][sought.name];
  return withMoreLoad.index === null
    ? [`With ${share}, even ${shortText(sought, value)} would not be enough.`]
    : [`With ${share}, you need ${shortText(sought, value)}.`];
}
