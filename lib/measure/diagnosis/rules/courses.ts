/** The rules on metrics that runs follow over time, such as a replica's lag. One that grows has no mean. */

import { average, sum } from "../../../core/math/sum.ts";
import type { SystemSpec } from "../../../core/spec/system.ts";
import { formatQuantity } from "../../../core/units.ts";
import { percent } from "../../../core/words.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { hasOneLog } from "../../../simulation/timed/replicas/replica-lag.ts";
import { loadInfo } from "../../metrics/load-metrics.ts";
import type { Course } from "../../metrics/metric.ts";
import { readNode } from "../../metrics/metric.ts";
import { loadAmong, metricInfo } from "../../metrics/metrics.ts";
import { neverEnds } from "../../planning/fault-cycles.ts";
import type { Evidence } from "../evidence.ts";
import { CLIENTS, LOADED } from "../regime.ts";
import type { Finding, Rule } from "../rule.ts";
import { hasMeans } from "../state.ts";
import { GROWTH, grows, trendOf } from "../trend.ts";

/** Least fraction by which the end of a run must exceed the earlier peak. A linear rise from the start gives 0.33. */
const ABOVE_PEAK = 0.1;
/** That fraction if one run is to decide. It takes a rise that began late, as with a fault at a random time. */
const FAR_ABOVE_PEAK = 1;

/** Whether a run ends near its highest value, and above all that it reached in its first three quarters. */
const endsAbove = ({ peaks: [half, third, fourth], last }: Course, margin: number): boolean =>
  last > (1 + margin) * Math.max(half, third) && last >= (1 - ABOVE_PEAK) * fourth;

/** A steady value is rarely at a record when a run ends, however large or noisy it is. */
export function keepsRising(
  courses: readonly Course[],
  { from, seconds, regime, level }: Pick<Evidence, "from" | "seconds" | "regime" | "level">,
): boolean {
  // After a long warm-up, even a linear rise adds little.
  const measured = seconds / (from + seconds) || 1;
  const margin = Math.min(ABOVE_PEAK, measured / 8);
  if (2 * courses.filter((one) => endsAbove(one, margin)).length > courses.length) return true;
  const isDisturbed = regime === "degraded" || regime === "disturbed";
  if (isDisturbed && courses.some((one) => endsAbove(one, FAR_ABOVE_PEAK))) return true;
  // A slight overload rises unevenly in each run, but evenly on average.
  const trend = trendOf(
    courses.map(({ means }) => means),
    level,
  );
  // A fault may raise the value in one step, after which it stays level.
  const earlier = ({ peaks }: Course): number =>
    isDisturbed ? (1 + margin / 2) * Math.max(peaks[0], peaks[1]) : peaks[0];
  const isAbove = average(courses.map((one) => one.last - earlier(one))) > 0;
  return isAbove && grows(trend, Math.min(GROWTH, measured / 4) * trend.first);
}

/** Describes each metric that grows. Under a schedule or a burst, a rise is a part of the question, unless a backlog never drains. */
export function growingCourses(e: Evidence): (Finding & { readonly metrics: readonly string[] })[] {
  const { summaries, wholes = summaries, system, regime } = e;
  const isOverloaded = regime === "changing" && e.overloaded !== undefined;
  const hasLastingFault = CLIENTS.includes(regime) && system.faults?.some(neverEnds);
  const applies = LOADED.includes(regime) || isOverloaded || hasLastingFault;
  return Object.keys(applies ? { ...wholes[0]?.courses } : {}).flatMap((name) => {
    const courses = wholes.flatMap((run) => run.courses?.[name] ?? []);
    if (!keepsRising(courses, e)) return [];
    const { dimension, title } = metricInfo(name, []);
    const early = formatQuantity(average(courses.map(({ peaks }) => peaks[0])), dimension);
    const late = formatQuantity(average(courses.map(({ last }) => last)), dimension);
    const finding = `the ${title} has no mean, because it grows from at most ${early} in the first half of a run to ${late} at its end`;
    return { metrics: [name], finding, message: `${finding}; overTime shows its course` };
  });
}

/** Without an overloaded resource, the runs may only be too short for the way to a replica. */
export const risingCourse: Rule = {
  code: "too-short",
  regimes: ["constant"],
  effect: "lengthen",
  check: (e) =>
    e.canLengthen && e.overloaded === undefined && growingCourses(e).map(({ finding }) => finding),
};

export const growingCourse: Rule = {
  code: "growing-quantity",
  regimes: CLIENTS,
  effect: "warn",
  check: growingCourses,
};

/** A metric that grows has no mean, so it needs no bound. */
export const censoredSamples: Rule = {
  code: "lower-bound",
  regimes: CLIENTS,
  effect: "warn",
  check(e) {
    const { summaries, wholes = summaries } = e;
    const growing = growingCourses(e).flatMap(({ metrics }) => metrics);
    const names = [...new Set(wholes.flatMap(({ censored = {} }) => Object.keys(censored)))].filter(
      (name) => !growing.includes(name),
    );
    return names.map((name) => {
      const censored = sum(wholes.map((run) => run.censored?.[name] ?? 0));
      const fraction = censored / sum(wholes.map((run) => run.observed?.[name]?.moments.count ?? 0));
      const message = `the ${metricInfo(name, []).title} is a lower bound, because ${percent(fraction)} of its samples had not ended when the runs did, and count with their age`;
      return { metrics: [name], fraction, message };
    });
  },
};

function whyUnsampled(name: string, { protocol, settings, network }: SystemSpec): string {
  const { node = 0 } = readNode(name);
  if (!hasOneLog(protocolNamed(protocol), settings)) return `${protocol} has no single replicated log`;
  if (node >= network.placement.length) return `there is no node ${node}`;
  return "no write reached a replica other than the node that committed it";
}

export const missingSamples: Rule = {
  code: "no-samples",
  regimes: CLIENTS,
  effect: "warn",
  check: ({ measures, summaries, system }, state) =>
    loadAmong(hasMeans(state) ? measures : [], system.protocol)
      .filter(
        (name) => loadInfo(name)?.source === "samples" && !summaries.some((run) => run.observed?.[name]),
      )
      .map((name) => {
        const reason = whyUnsampled(name, system);
        return {
          metrics: [name],
          message: `the ${metricInfo(name, []).title} has no value, because ${reason}`,
        };
      }),
};
