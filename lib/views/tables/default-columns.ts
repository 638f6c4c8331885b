/** Chooses the metrics that a study's table shows by default. */

import {
  isLoad,
  LATENCY_NAMES,
  type MeasureReference,
  protocolsOf,
  referenceText,
} from "../../measure/metrics/metrics.ts";
import { MIN_STEADY_OPERATIONS } from "../../measure/planning/options.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { shownQuantities } from "../../simulation/processes/model.ts";
import { readRecoveryMetric } from "../../simulation/recovery-metric-names.ts";
import { countedGroups, groupMetric, groupsOf } from "../../simulation/request-groups.ts";
import { digits, type TableColumn } from "./text-table.ts";

const isLatency = ({ measure }: MeasureReference): boolean => (LATENCY_NAMES as string[]).includes(measure);

/** Whether the client latency was put before the commit latency, which then adds little to a wide table. */
export const leadsAtClient = ({ facts: { measures, settings } }: ResultData): boolean =>
  settings.measures === null &&
  measures.slice(0, 2).map(referenceText).join() === "clientLatency,commitLatency";

/** Follows each latency with those of its groups. */
function withGroups({ rows }: ResultData, main: readonly MeasureReference[]): MeasureReference[] {
  const labels = new Set(
    rows.flatMap(({ system, workload }) => groupsOf(system, workload).map(({ label }) => label)),
  );
  const all = main.some(isLatency) ? main : [...main, { measure: "clientLatency", statistic: "mean" }];
  const counted = new Set(rows.flatMap(({ system, workload }) => countedGroups(system, workload)));
  const fractions = [...counted].map((label) => ({
    measure: groupMetric("fraction", label),
    statistic: "mean",
  }));
  return [...all, ...fractions].flatMap((one) => [
    one,
    ...[...(isLatency(one) ? labels : [])].map((label) => ({
      ...one,
      measure: groupMetric(one.measure, label),
    })),
  ]);
}

/**
 * Returns the main metrics, followed by those that complete the answer:
 *
 * - the latency of each group, if latencies are split
 * - the p99 and the recovery time, if a scenario has a fault
 * - the throughput, if a scenario has a closed loop or is overloaded at every point
 * - the p99 and the throughput, if no model is compared
 */
export function defaultColumns(result: ResultData): string[] {
  const { rows, facts, study, mainMeasure } = result;
  if (rows.some(({ quantities }) => quantities)) return quantityColumns(result);
  const isScenario = facts.setup !== undefined;
  const isSplit = facts.settings.by !== undefined;
  const hasFault = isScenario && rows.some(({ system }) => system.faults?.length);
  const isClosed = isScenario && rows.some(({ workload }) => workload.arrivals.process === "closed");
  const isOverloaded = isScenario && rows.every(({ state }) => state === "unstable");
  const hasRoom = study.compared.length === 0 && !isSplit && mainMeasure.measure !== "capacity";
  // The commit latency stays if a model predicts nothing else.
  const isContest =
    isScenario &&
    protocolsOf(rows).length > 1 &&
    study.compared.every(({ map }) => map.some(({ reference }) => reference.measure === "clientLatency"));
  const isWide = (hasFault || isClosed || isContest) && leadsAtClient(result);
  const main = facts.measures.filter((_, i) => !isWide || i !== 1);
  const hasTail = rows.some(({ measures }) => measures[mainMeasure.measure]?.quantiles.p99 !== undefined);
  const isServed = rows.some(({ operations }) => operations >= MIN_STEADY_OPERATIONS);
  return [
    ...(isSplit ? withGroups(result, main) : main).map(referenceText),
    ...((hasRoom || hasFault) && hasTail ? [`${mainMeasure.measure}.p99`] : []),
    ...Object.keys(hasFault ? rows[0].measures : {}).filter(
      (name) => readRecoveryMetric(name)?.never === false,
    ),
    ...((hasRoom || isClosed || isOverloaded) && isServed ? ["throughput"] : []),
    ...judgedLoads(result),
  ];
}

/** Lists the measured loads on which a user's model is judged, which may have been added after the run. */
const judgedLoads = ({ rows, study }: ResultData): string[] =>
  study.compared
    .flatMap(({ map, protocols }) => (protocols === undefined ? map.map(({ reference }) => reference) : []))
    .filter(({ measure }) => isLoad(measure) && rows.some(({ measures }) => measure in measures))
    .map(referenceText);

/** Most metrics in the default table of processes. */
const MAX_QUANTITIES = 7;

/** Returns the main metrics of processes. Unless the user has named them, the p99 and the other quantities follow. */
function quantityColumns({ rows, facts, study, mainMeasure: { measure } }: ResultData): string[] {
  const main = facts.measures.map(referenceText);
  if (facts.settings.measures !== null) return main;
  const hasTail =
    study.compared.length === 0 && rows.some(({ measures }) => measures[measure]?.quantiles.p99);
  const others = shownQuantities(Object.assign({}, ...rows.map(({ quantities }) => quantities)));
  const measured = others.filter((name) =>
    rows.some(
      ({ measures, warnings }) => measures[name] || warnings.some(({ metrics }) => metrics?.includes(name)),
    ),
  );
  const all = new Set([...main, ...(hasTail ? [`${measure}.p99`] : []), ...measured]);
  return [...all].slice(0, Math.max(main.length, MAX_QUANTITIES));
}

/** Utilization below which more users would raise the throughput. */
const BUSY = 0.9;

/** Returns a column that says what limits the throughput, if the capacity is measured or `users` is set. */
export function limitColumn(
  { facts: { setup } }: ResultData,
  rows: readonly StudyRow[],
): (TableColumn & { readonly cells: string[] })[] {
  if (rows.some(({ limitedBy }) => limitedBy !== undefined))
    return [{ heading: "limited by", align: "left", cells: rows.map(({ limitedBy = "" }) => limitedBy) }];
  const hasUsers =
    setup?.some(({ name }) => name === "users") || (setup && rows.some(({ point }) => "users" in point));
  const cells = rows.map(({ bottleneck }) =>
    bottleneck && (bottleneck.utilization?.mean ?? 1) >= BUSY ? bottleneck.resource : "nothing",
  );
  return hasUsers ? [{ heading: "saturated", align: "left", cells }] : [];
}

/** Returns a column with the rate that results from the setting `load`, unless only the capacity is shown. */
export function rateColumn(
  rows: readonly StudyRow[],
  shown: readonly MeasureReference[],
): (TableColumn & { readonly cells: string[] })[] {
  const cells = rows.map(({ rate }) => (rate === undefined ? "" : digits(rate)));
  const isUseful = cells.some(Boolean) && shown.some(({ measure }) => measure !== "capacity");
  return isUseful ? [{ heading: "rate [1/s]", cells }] : [];
}
