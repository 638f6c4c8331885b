/** Formats the outcome of one simulation as text or JSON. */

import type { ShownMetric, SimulateOutcome } from "../../analyses/experiments/single-system.ts";
import { placementText } from "../../analyses/sizing/zones.ts";
import type { Settings } from "../../core/settings/setting-texts.ts";
import { fittedNotes } from "../../core/spec/calibration.ts";
import { measuredNotes, networkNotes } from "../../core/spec/file-notes.ts";
import { originOf } from "../../core/spec/origin.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { columns, significant } from "../../core/terminal-text.ts";
import { type Dimension, formatQuantity, SI_UNIT } from "../../core/units.ts";
import { billingSentence } from "../../measure/costs/run-cost.ts";
import { repeatsOutcome } from "../../measure/diagnosis/caveats.ts";
import { freeResources } from "../../measure/diagnosis/free-resources.ts";
import { mayLimit } from "../../measure/diagnosis/resources.ts";
import { scheduleNotes } from "../../measure/diagnosis/schedule-notes.ts";
import { percentSpan } from "../../measure/diagnosis/span-text.ts";
import { warningSentences } from "../../measure/diagnosis/warning-text.ts";
import { GENERAL_NAMES, isBusyShare, isCountedShare, LATENCY_NAMES } from "../../measure/metrics/metrics.ts";
import { timesOf } from "../../measure/planning/plan.ts";
import { configurationsOf } from "../../protocols/given-settings.ts";
import { offeredRateNotes } from "../../results/load-notes.ts";
import { processLengthText, samplesText, timesAnEvent } from "../../results/run-length-text.ts";
import { endpointOfMeasure, isServiceUtilization, NEAR_SATURATION } from "../../simulation/deployment.ts";
import { profileOf } from "../../simulation/profile.ts";
import { readGroupMetric } from "../../simulation/request-groups.ts";
import type { Interval } from "../../statistics/interval.ts";
import { columnUnit, headed, intervalText, PERCENT, plusMinus } from "../../views/tables/text-table.ts";
import type { SimulateInput } from "../input.ts";
import { briefMetrics, setupLines } from "./brief.ts";
import { capacityLines, modelLines } from "./model-lines.ts";

/** Describes the resources included in the cost. Returns null for a system without prices. */
function billingOf(system: SystemSpec, measures: readonly ShownMetric[]): string | null {
  return billingSentence(system, measures.find(({ name }) => name === "serversInUse")?.estimate.mean);
}

export function simulateJson(input: SimulateInput, outcome: SimulateOutcome): object {
  const { state, reason, replications, operations, warmUp, measures, unadjusted, first } = outcome;
  const billed = billingOf(input.system, measures);
  return {
    protocol: input.protocol.name,
    seed: input.seed,
    settings: Object.fromEntries(
      input.used.map(({ key, text, default: isDefault }) => [key, { text, default: isDefault }]),
    ),
    system: input.system,
    workload: input.workload,
    state,
    reason,
    warnings: outcome.warnings,
    assumptions: [
      ...fittedNotes([input]),
      ...freeResources([input]),
      ...scheduleNotes([input]),
      ...networkNotes([input]),
      ...measuredNotes([input]),
    ],
    ...configurationsOf([input]),
    bottleneck: outcome.bottleneck,
    unfinished: outcome.unfinished,
    replications,
    ...(outcome.batches && { batches: outcome.batches }),
    operations,
    ...timesOf(outcome),
    warmUp,
    precisionReached: outcome.precisionReached,
    ...outcome.requests,
    measures: Object.fromEntries(measures.map((measure) => [measure.name, measureJson(measure)])),
    ...endpointsJson(measures),
    ...(unadjusted === undefined ? {} : { unadjusted }),
    predictions: outcome.predictions,
    comparisons: outcome.comparisons,
    ...(billed === null ? {} : { billed }),
    utilisation: { unit: "1", ...first.utilisation },
    messages: {
      unit: "1 per operation",
      perOperation: first.messages.sent / Math.max(1, first.operations.issued),
      byKind: perOperation(first),
    },
    audits: { checked: outcome.audits, hold: true, laws: first.audits.map((audit) => audit.law) },
    seen: first.seen,
    outcome: first.outcome,
  };
}

/** Returns the field `endpoints`, which maps each endpoint of a deployment to its latency. */
function endpointsJson(measures: readonly ShownMetric[]): object {
  const endpoints = measures.flatMap((measure) => {
    const endpoint = endpointOfMeasure(measure.name);
    return endpoint === undefined ? [] : [[endpoint, measureJson(measure)]];
  });
  return endpoints.length === 0 ? {} : { endpoints: Object.fromEntries(endpoints) };
}

function measureJson({ unit, estimate, quantiles }: ShownMetric): object {
  return { unit, ...estimate, quantiles };
}

/** Returns the number of messages sent per operation, by message kind. */
function perOperation({ messages, operations }: SimulateOutcome["first"]): Record<string, number> {
  const issued = Math.max(1, operations.issued);
  return Object.fromEntries(
    Object.entries(messages.sentByKind).map(([kind, count]) => [kind, count / issued]),
  );
}

/** Formats the answer and then the setup, for one screen. `name` and `stated` are as the user gave them. */
export function briefText(
  name: string,
  stated: Settings,
  input: SimulateInput,
  outcome: SimulateOutcome,
): string[] {
  const { protocol, seed } = input;
  return [
    ...saturationLines(input, outcome),
    `${name}: ${protocol.title}`,
    ...stateLines(outcome),
    ...answerLines(input, outcome, briefMetrics(input, outcome)),
    ...caveatLines(input, outcome),
    ...measuredNotes([input]).filter((note) => !input.notes.some((shown) => shown.endsWith(note))),
    ...setupLines(input, stated),
    `${runText(input, outcome)}; seed ${seed}`,
    "Use --verbose for all settings, metrics, and messages.",
    ...(input.decidesOnce ? outcomeLines(outcome.first.outcome) : []),
  ];
}

/** Formats all settings, metrics, and details of the first run. */
export function simulateText(input: SimulateInput, outcome: SimulateOutcome): string[] {
  const { protocol, seed, seedChosen, used } = input;
  const { operations, first, audits } = outcome;
  return [
    ...saturationLines(input, outcome),
    `${protocol.name}: ${protocol.title}`,
    `seed ${seed}${seedChosen ? " (chosen)" : ""}`,
    "",
    ...settingLines(used),
    "",
    runText(input, outcome),
    ...stateLines(outcome),
    ...caveatLines(input, outcome),
    ...(originOf(input.system, "settings").notes ?? []).filter((note) => !input.notes.includes(note)),
    ...answerLines(input, outcome, outcome.measures),
    ...(input.decidesOnce ? [] : utilizationLines(first)),
    ...(!profileOf(protocol).hasNodes
      ? []
      : [`messages ${operations === 0 ? "" : "per operation "}by kind, first run: ${kindText(first)}`]),
    `all ${audits} self-checks passed`,
    // Omit the bottleneck line that the protocol itself reports, because it covers only the first run. The
    // report already has a bottleneck line that covers all runs.
    ...outcomeLines(first.outcome, "bottleneck"),
  ];
}

function runText(
  { decidesOnce, protocol, ...input }: SimulateInput,
  { replications, batches, operations, duration, warmUp, warmUpUntil, measures }: SimulateOutcome,
): string {
  const horizon = input.horizon ?? input.duration;
  const names = measures.map(({ name }) => name);
  const end =
    horizon === null || timesAnEvent(protocol.name, names)
      ? "ending once the events being timed had occurred"
      : `lasting ${formatQuantity(horizon, "time")}`;
  const counted = warmUp === 0 ? "" : `, after ${warmUp} warm-up requests`;
  const dropped = warmUpUntil
    ? `, after a warm-up of at least ${formatQuantity(warmUpUntil, "time", 3)}`
    : counted;
  const length =
    operations === 0
      ? !profileOf(protocol).hasArrivals
        ? processLengthText(horizon)
        : `without clients, each ${end}`
      : `of ${duration === undefined ? "" : `${formatQuantity(duration, "time", 3)} and about `}${operations} requests${replications > 1 ? " each" : ""}${dropped}`;
  const runs = decidesOnce ? `${replications} independent decisions` : samplesText([{ replications }]);
  return `${runs} ${length}; 95% confidence intervals${batches ? ` from ${batches} batches` : ""}`;
}

/** Explains why there is no steady state. Returns no lines if there is one. */
function stateLines({ state, reason }: SimulateOutcome): string[] {
  if (state === "steady" || state === "decided") return [];
  const isTransient = state === "unsettled" || state === "limit";
  return [
    `${state}: ${reason ?? ""}`,
    ...(isTransient ? ["the latencies below depend on the length of the run"] : []),
  ];
}

const caveatLines = (input: SimulateInput, outcome: SimulateOutcome): string[] => [
  ...requestLines(outcome.requests),
  ...precisionLines(outcome),
  ...warningSentences(
    outcome.warnings.filter((warning) => !repeatsOutcome(warning) && warning.message !== outcome.reason),
    Number.POSITIVE_INFINITY,
  ),
  ...freeResources([input]),
  ...scheduleNotes([input]),
];

/** Formats the metrics, the cost, the model's predictions, and the bottleneck. */
function answerLines(
  input: SimulateInput,
  outcome: SimulateOutcome,
  shown: readonly ShownMetric[],
): string[] {
  const { protocol, system } = input;
  const billed = billingOf(system, outcome.measures);
  const throughput = outcome.measures.find(({ name }) => name === "throughput")?.estimate.mean;
  const hasZones =
    protocol.deployment !== undefined && (system.faults !== undefined || system.network.sites.length > 1);
  return [
    "",
    ...measureLines(
      shown.map((one) => withScope(one, outcome)),
      protocol.name,
      outcome.state === "unstable",
    ),
    ...unadjustedLines(outcome),
    ...(billed === null ? [] : [billed]),
    ...modelLines(outcome),
    ...capacityLines(input, outcome),
    ...offeredRateNotes(outcome.measure, [[input.workload, outcome.state, throughput]]).map(
      ({ text }) => text,
    ),
    "",
    ...(hasZones ? [`replicas by zone: ${placementText(system)}`] : []),
    ...bottleneckLines(input, outcome),
  ];
}

/** Adds to the title of an overall latency that it omits the starved clients. */
function withScope(metric: ShownMetric, { requests }: SimulateOutcome): ShownMetric {
  const isPartial = requests.starved !== undefined && (LATENCY_NAMES as string[]).includes(metric.name);
  return isPartial ? { ...metric, title: `${metric.title} of the served clients` } : metric;
}

/** Values longer than this, such as inline JSON, do not widen the column. */
const LONG_VALUE = 60;

function settingLines(used: SimulateInput["used"]): string[] {
  const fits = used.map(({ text }) => text.length).filter((length) => length <= LONG_VALUE);
  const width = Math.max(0, ...fits);
  return columns(
    used.map((s) => [`  ${s.name ?? s.key}`, s.default ? `${s.text.padEnd(width)}  (default)` : s.text]),
  );
}

/** Reports how many requests succeeded, because the latencies cover only successful requests. */
function requestLines(counts: SimulateOutcome["requests"]): string[] {
  const { requests, answers, refused, unanswered, starved } = counts;
  if (requests === 0) return [];
  if (answers === requests) return starved === undefined ? [`all ${requests} requests succeeded`] : [];
  const others = [
    ...(refused > 0 ? [`${refused} rejected or aborted`] : []),
    ...(unanswered > 0 ? [`${unanswered} without a reply`] : []),
  ];
  return [
    `${requests} requests: ${answers} succeeded, ${others.join(", ")}; latencies cover successful requests only`,
  ];
}

/** Explains why the requested precision was not reached. Returns no lines if the precision was reached. */
function precisionLines(outcome: SimulateOutcome): string[] {
  const { precisionReached, precision, measure, measures, operations } = outcome;
  const asked = measures.find(({ name }) => name === measure);
  if (precisionReached !== false || asked === undefined) return [];
  const { mean, halfWidth } = asked.estimate;
  if (mean === 0)
    return [
      `precision not reached: no events were observed for ${asked.title}; increase ${operations === 0 ? "horizon" : "operations"}`,
    ];
  if (halfWidth <= precision * mean)
    return [
      `precision not reached: ${asked.title} depends on rare events (slow services, slow writes, large values, faults) that occurred too few times; increase operations`,
    ];
  // The precision target is relative to the true mean, which may be as low as the estimate minus the
  // confidence interval's half-width.
  const off =
    halfWidth < mean / 2 ? `${significant((100 * halfWidth) / (mean - halfWidth), 2)}%` : "100% or more";
  return [
    `precision not reached: the mean ${asked.title} may be off by ${off}, and the target is ${significant(100 * precision, 3)}%; ${operations === 0 ? "increase runs" : "increase operations"}`,
  ];
}

/** Reports the raw values of the means that control variates adjusted. */
function unadjustedLines({ unadjusted, measures }: SimulateOutcome): string[] {
  const texts = measures.flatMap(({ name, title, dimension }) => {
    const measured = unadjusted?.[name as keyof typeof unadjusted];
    if (measured === undefined) return [];
    const unit = columnUnit(dimension, [measured.mean]);
    return [`${headed(title, unit)} ${plusMinus(measured, unit)}`];
  });
  return texts.length === 0
    ? []
    : [`means are adjusted with control variates; unadjusted: ${texts.join(", ")}`];
}

/**
 * Formats the table of metrics. Hides the latencies of an unstable system, which grow with the length of the
 * run.
 */
function measureLines(measures: readonly ShownMetric[], protocol: string, isUnstable: boolean): string[] {
  const labels = [...new Set(measures.flatMap((measure) => Object.keys(measure.quantiles)))];
  // Hide general metrics that are zero, such as the utilization of an idle disk. Keep the protocol's own
  // metrics, because a value such as zero stale reads is informative.
  const shown = measures.filter(({ name, estimate }) => estimate.mean !== 0 || !GENERAL_NAMES.includes(name));
  const rows = shown.map(({ name, title, dimension, estimate, quantiles, isIsolated }) => {
    const whole = measures.find((other) => other.name === readGroupMetric(name)?.latency);
    const unit = isBusyShare(name, [protocol])
      ? PERCENT
      : columnUnit(dimension, [(whole?.estimate ?? estimate).mean]);
    const instead = (text: string): string[] => [title, text, ...labels.map(() => ""), String(estimate.n)];
    if (isUnstable && dimension === "time" && !isIsolated) return instead("no steady mean");
    if (isUnstable && estimate.mean === 0 && isServiceUtilization(name))
      return instead("no request reached it");
    return [
      headed(title, unit),
      intervalText(estimate, unit, isCountedShare(name, [protocol])),
      ...labels.map((label) =>
        Object.hasOwn(quantiles, label) ? spanText(quantiles[label], dimension) : "",
      ),
      String(estimate.n),
    ];
  });
  return rows.length === 0
    ? ["no metric has a value"]
    : columns([["metric", "mean", ...labels, "n"], ...rows]);
}

/** Formats a quantile with its unit and confidence interval. */
function spanText(interval: Interval, dimension: Dimension): string {
  const unit = columnUnit(dimension, [interval.mean]);
  const number = (value: number): string => significant(value / unit.factor, 4);
  const suffix = unit.unit === "" || unit.unit === SI_UNIT.one ? "" : ` ${unit.unit}`;
  return `${number(interval.mean)}${suffix} (${number(interval.low)} to ${number(interval.high)})`;
}

/** Opens the report of a nearly saturated deployment, whose bottleneck is more reliable than its latency. */
function saturationLines(input: SimulateInput, outcome: SimulateOutcome): string[] {
  if (input.protocol.deployment === undefined || outcome.bottleneck === null) return [];
  const { resource, demand, utilization } = outcome.bottleneck;
  if ((demand ?? utilization?.mean ?? 0) <= NEAR_SATURATION) return [];
  if (demand === null) return [...bottleneckLines(input, outcome), ""];
  return [
    `bottleneck: ${resource}, overloaded with at least ${significant(100 * demand, 3)}% of its capacity`,
    "",
  ];
}

function bottleneckLines({ workload }: SimulateInput, { bottleneck, first }: SimulateOutcome): string[] {
  if (!bottleneck?.utilization) return [];
  const { utilization } = bottleneck;
  const { low, high } = utilization;
  // A mostly idle resource is not called the bottleneck, even if it is the busiest. The real limit may be
  // a window or a transaction's locks, which are not measured.
  const isSyncing = first.utilisation.disk.some((busy) => busy > high);
  const when =
    workload.arrivals.process === "schedule" ? " while the second half of the requests arrive" : "";
  const aside = `${when}${isSyncing ? " (fsyncs do not count, because more writes can share each one)" : ""}`;
  return [
    `${mayLimit({ utilization }) ? "bottleneck" : "busiest resource"}: ${bottleneck.resource}, ${percentSpan(low, high)} busy${aside}`,
  ];
}

/** Above this node count, only the mean and maximum utilization are shown. */
const MAX_NODES_LISTED = 16;

function utilizationLines({ utilisation }: SimulateOutcome["first"]): string[] {
  const percent = (share: number): string => `${significant(100 * share, 3)}%`;
  const describe = (shares: readonly number[]): string => {
    if (shares.length <= MAX_NODES_LISTED) return shares.map(percent).join("  ");
    const busiest = shares.reduce((most, share, node) => (share > shares[most] ? node : most), 0);
    const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length;
    return `mean of ${shares.length} nodes ${percent(mean)}, highest ${percent(shares[busiest])} (node ${busiest})`;
  };
  const rows = Object.entries(utilisation)
    .filter(([, shares]) => shares.some((share) => share > 0))
    .map(([station, shares]) => [`  ${station}`, describe(shares)]);
  return rows.length === 0 ? [] : ["utilization by node, first run", ...columns(rows)];
}

function kindText(first: SimulateOutcome["first"]): string {
  const kinds = Object.entries(perOperation(first)).filter(([, count]) => count > 0);
  if (kinds.length === 0) return "none";
  const total = kinds.reduce((sum, [, count]) => sum + count, 0);
  const each = kinds.map(([kind, count]) => `${kind} ${significant(count, 4)}`).join(", ");
  return `${each}; total ${significant(total, 4)}`;
}

/** Formats the final state that the protocol reports, such as its leader and term. */
function outcomeLines(outcome: Readonly<Record<string, string | number>>, omitted?: string): string[] {
  return Object.entries(outcome).flatMap(([key, value]) => (key === omitted ? [] : `${key}: ${value}`));
}
