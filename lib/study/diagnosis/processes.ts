/** Warns of processes that wait forever, of results that runs did not reach, and of quantities that drift or grow. */

import { groupBy } from "../../core/collections/records.ts";
import { sum } from "../../core/math/sum.ts";
import { changes } from "../../core/spec/features.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { listed } from "../../core/words.ts";
import { kindOf } from "../../simulation/processes/holds.ts";
import type { QuantityInfo } from "../../simulation/processes/model.ts";
import { MIN_POOL } from "../../simulation/timed/load-watch.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import { quantitiesOf } from "../estimation/quantity-runs.ts";
import { requestsIn } from "../estimation/requests.ts";
import { metricInfo } from "../metrics/metrics.ts";
import { unfilledResource } from "./holds.ts";
import { isOverloaded, measuredResources } from "./resources.ts";
import { hasMeans, type LoadState, type Runs } from "./state.ts";

export function processWarnings(runs: Runs): Warning[] {
  const { summaries, measures } = runs;
  const warnings: Warning[] = [];
  const inRuns = (count: number): string => `in ${count} of ${summaries.length} runs`;
  const stuck = summaries.flatMap((run) => run.stuck ?? []);
  if (stuck.length > 0)
    warnings.push({
      kind: "unfinished",
      code: "stuck-process",
      message: `${inRuns(stuck.length)}, ${stuck[0]}`,
    });
  const findings: Record<string, string> = Object.assign(
    {},
    ...summaries.map((run) => run.findings).reverse(),
  );
  for (const [code, message] of Object.entries(findings))
    if (code !== "leaked-slot" || stuck.length === 0) warnings.push({ kind: "assumption", code, message });
  const named = new Set<string>();
  for (const [name, { kind, part }] of Object.entries(quantitiesOf(summaries))) {
    const [whole, missing] = [
      part?.of ?? name,
      summaries.filter(({ own }) => Number.isNaN(own[name])).length,
    ];
    const isNeeded =
      kind === "result" || (missing === summaries.length && measures.some(({ measure }) => measure === name));
    if (missing === 0 || !isNeeded || named.has(whole)) continue;
    named.add(whole);
    const finding = `${inRuns(missing)}, ${name} got no value, so it has no mean`;
    warnings.push({ kind: "unfinished", code: "missing-event", metrics: [whole], message: finding, finding });
  }
  return [...warnings, ...keptLevels(runs), ...unknownOutcomes(runs), ...trendWarnings(runs)];
}

/** Warns of a level that may not mean what its name suggests, because of a crash. */
function keptLevels({ summaries }: Runs): Warning[] {
  return Object.entries(quantitiesOf(summaries)).flatMap(([name, { part }]): Warning[] => {
    if (part || !summaries.some(({ quantities }) => quantities?.[name]?.outlivesCrash)) return [];
    const finding = `${name} keeps its value while its node is down`;
    const message = `${finding}; if a crash should clear it, set it to 0 in a finally block`;
    return [{ kind: "assumption", code: "kept-level", metrics: [name], message, finding }];
  });
}

/** Names the rejections and timeouts of a model that does not say which requests fail. */
function unknownOutcomes({ summaries }: Runs): Warning[] {
  const namesIn = (key: "setbacks" | "saturatedSetbacks"): string[] => [
    ...new Set(summaries.flatMap((run) => Object.keys(run[key] ?? {}))),
  ];
  const requests = sum(summaries.map(requestsIn));
  const counted = namesIn("setbacks")
    .slice(0, 3)
    .map(
      (name) =>
        `${Number(((100 * sum(summaries.map((run) => run.setbacks?.[name] ?? 0))) / requests).toPrecision(2))} ${name}`,
    );
  const warning = (code: string, events: readonly string[], when: string): Warning[] => {
    const finding = `every request counts as served, despite ${listed(events)} ${when}`;
    const message = `${finding}; call sim.fail() for a request that fails`;
    return events.length === 0 ? [] : [{ kind: "assumption", code, message, finding }];
  };
  return [
    ...warning("counted-rejections", counted, "per 100 requests"),
    ...warning("counted-at-capacity", namesIn("saturatedSetbacks").slice(0, 3), "at the capacity"),
  ];
}

/** Confidence level of the test for drift. It is high, because the test is repeated for every quantity and round. */
const DRIFT_LEVEL = 0.999;
/** Differences between the halves of a run, relative to the first: one that matters, and one that means growth. */
const [DRIFT, GROWTH] = [0.01, 0.2];

/** A quantity in the first and in the second half of the runs. */
interface Halves {
  readonly first: number;
  readonly second: number;
  /** Returns the confidence interval of the difference. */
  change(level: number): Interval;
}

function halvesOf({ summaries }: Pick<Runs, "summaries">, name: string): Halves | undefined {
  const pairs = summaries.flatMap(({ drifts }) =>
    drifts?.[name]?.every(Number.isFinite) ? [drifts[name]] : [],
  );
  if (pairs.length < Math.max(2, summaries.length)) return undefined;
  const [first, second] = [0, 1].map((at) => Moments.of(pairs.map((one) => one[at])).mean);
  return {
    first,
    second,
    change: (level) =>
      replicationInterval(
        pairs.map(([a, b]) => b - a),
        level,
      ),
  };
}

const canGrow = ({ kind, part }: QuantityInfo, name: string): boolean =>
  kind === "sample" || kind === "peak" || (kind === "level" && !(part?.of ?? name).endsWith(".utilization"));

/** Lists the samples and levels that grow through the runs. It omits the members of a pool, of which some grow by chance. */
function growingIn(runs: Runs): string[] {
  const infos = quantitiesOf(runs.summaries);
  const kinds = groupBy(
    Object.keys(infos).filter((name) => infos[name].isAutomatic && !infos[name].part),
    kindOf,
  );
  return Object.keys(infos).filter((name) => {
    if ((kinds.get(kindOf(name))?.length ?? 0) >= MIN_POOL) return false;
    const halves = canGrow(infos[name], name) ? halvesOf(runs, name) : undefined;
    return halves !== undefined && halves.first >= 0 && halves.change(runs.level).low > GROWTH * halves.first;
  });
}

/**
 * Lists the quantities whose values depend on a run length that the study chose. Under overload, a quantity keeps its
 * value only if it stays level, as for a class of jobs with priority. A time over all jobs never does, because it
 * omits those that still wait.
 */
export function unboundedQuantities(runs: Runs, state: LoadState): string[] {
  if (hasMeans(state) || state === "unsettled")
    return isSteadyStream(runs) && !runs.duration ? growingIn(runs) : [];
  const infos = quantitiesOf(runs.summaries);
  return Object.keys(infos).filter((name) => {
    const { dimension, part } = infos[name];
    const halves = part !== undefined || dimension !== "time" ? halvesOf(runs, name) : undefined;
    return canGrow(infos[name], name) && !(halves && halves.second <= (1 + GROWTH) * halves.first);
  });
}

const isSteadyStream = ({ workload, system }: Runs): boolean =>
  hasClients(workload) && !changes(workload) && !system.faults?.length;

function trendText(runs: Runs, name: string, verb: string): string {
  const { first = 0, second = 0 } = halvesOf(runs, name) ?? {};
  const { dimension, title } = metricInfo(name, [runs.system.protocol]);
  const [from, to] = [first, second].map((value) => formatQuantity(value, dimension));
  return `the ${title} ${verb} from ${from} in the first half of a run to ${to} in the second`;
}

/** Describes a user's quantity that differs between the halves of the runs, as while an initial state wears off. */
export function driftingQuantity(runs: Runs): string | null {
  // Growth that longer runs did not end has a warning of its own.
  const growing = runs.canLengthen && hasClients(runs.workload) ? [] : growingIn(runs);
  for (const [name, { isAutomatic, part }] of Object.entries(quantitiesOf(runs.summaries))) {
    const halves = isAutomatic || part || growing.includes(name) ? undefined : halvesOf(runs, name);
    const { low = 0, high = 0 } = halves?.change(DRIFT_LEVEL) ?? {};
    const least = DRIFT * Math.abs(halves?.second ?? 0);
    if (low > least || high < -least) return trendText(runs, name, "moves");
  }
  return null;
}

/** Warns of growth, unless a changing load or an overloaded queue explains it. Without arrivals, also warns of drift. */
function trendWarnings(runs: Runs): Warning[] {
  const { summaries, workload } = runs;
  if (changes(workload) || measuredResources(runs).some((one) => isOverloaded(one, runs.level))) return [];
  const infos = quantitiesOf(summaries);
  // In a run that ends by itself, samples such as the times of completion grow by nature.
  const isOpenEnded = summaries.every(({ load }) => load);
  const warnings = growingIn(runs)
    .filter(
      (name) =>
        !infos[name].part && (isOpenEnded || (infos[name].kind === "level" && !infos[name].isAutomatic)),
    )
    .map((name): Warning => {
      const finding = trendText(runs, name, "grows");
      const message = `${finding}, so it has no steady mean in runs of this length; overTime shows its course`;
      return { kind: "overload", code: "growing-quantity", metrics: [name], message, finding };
    });
  // A study with arrivals lengthens its runs instead.
  if (hasClients(workload) || !isOpenEnded) return warnings;
  // A total or a result describes the run as it is.
  const metrics = Object.keys(infos).filter(
    (name) => !["count", "result"].includes(infos[name].kind) && !infos[name].part,
  );
  const finding = driftingQuantity(runs) ?? unfilledResource(runs);
  const message = `${finding}; for a steady state, set warmUp and a longer duration`;
  return finding === null
    ? warnings
    : [...warnings, { kind: "short-run", code: "drift", metrics, message, finding }];
}
