/** The rules that find a backlog which grows without bound. */
import { distributionFrom } from "../../../core/distributions.ts";
import { formatQuantity } from "../../../core/units.ts";
import { percent } from "../../../core/words.ts";
import { replicationInterval } from "../../../statistics/interval.ts";
import { requestsIn } from "../../estimation/requests.ts";
import type { RunSummary } from "../../estimation/task.ts";
import { LATENCY_NAMES } from "../../metrics/metrics.ts";
import { queuesOf } from "../../planning/run-lengths.ts";
import { hasDrained, periodsOf } from "../cycles.ts";
import { overloadText } from "../demand.ts";
import type { Evidence } from "../evidence.ts";
import { hidesBusyQueue } from "../queues.ts";
import { ANY, FAULTY, LOADED, LOOPS, STREAMS } from "../regime.ts";
import { BUSY, backlogText, busiestOf, causeText, measuredResources } from "../resources.ts";
import type { Rule } from "../rule.ts";
import { trendText } from "../series.ts";
import { spanText } from "../span-text.ts";
import { NEGLIGIBLE } from "../state.ts";
import { drifts, GROWTH, grows } from "../trend.ts";

/** Timeouts indicate overload only if more than this fraction of the requests time out. */
const FEW_TIMEOUTS = 0.02;
/** A rise of this many times that of a queue at its capacity indicates overload. */
const OVERLOAD = 1.4;
/** Number of requests after which an empty start no longer explains the growth of a queue. */
const FILLED = 200;
/** Fraction of an overload's rise below which latency may level off. That of filling queues is about a half. */
const SLOWER_GROWTH = 0.7;

const UNSTABLE = { code: "unstable", effect: "unstable" } as const;

const because = (e: Evidence, symptom: string): string => symptom + causeText(busiestOf(e, e.cause));

/** Returns the seconds by which latency rises between the halves of a run at 100% utilization, where a queue grows as √n. */
export const criticalRise = ({ served, rate }: Evidence): number => Math.sqrt(served) / (2 * rate);

export const lossesDrift = ({ losses, precision }: Evidence): boolean =>
  drifts(losses, precision * Math.max(NEGLIGIBLE / 2, losses.first + losses.second));

export function slopeText({ latency: { change }, served, rate }: Evidence): string {
  const [mean, low, high] = [change.mean, change.low, change.high].map((rise) => (2 * rate * rise) / served);
  return `latency grows by ${formatQuantity(mean, "time")} per second (${spanText(low, high, "time")})`;
}

/**
 * Whether runs reached their time limit with only a few slow requests, and no resource is busy. An overload that reaches
 * the limit leaves many requests. The slow ones end last, so latency only seems to grow.
 */
export function hasStragglers({ summaries, resources }: Pick<Evidence, "summaries" | "resources">): boolean {
  const hasFew = (run: RunSummary): boolean => run.open > 0 && run.open < FEW_TIMEOUTS * requestsIn(run);
  const isBusy = resources.some(({ utilization }) => utilization.mean >= BUSY);
  return !isBusy && summaries.every((run) => run.cut && hasFew(run));
}

/**
 * Whether growth may end: below a confirmed capacity, in a bounded queue that longer runs would fill, in runs that are too
 * short for their slowest requests, or in a backlog that began with a slow event.
 */
function mayEnd(e: Evidence): boolean {
  const { isCapped, canLengthen, slow, overloaded } = e;
  return (
    e.isBelowCapacity ||
    (isCapped && canLengthen) ||
    (hasStragglers(e) && !hidesBusyQueue(e)) ||
    (slow !== undefined && Number(overloaded?.backlog.first) < GROWTH * Number(overloaded?.backlog.second))
  );
}

export const provenDemand: Rule = {
  ...UNSTABLE,
  regimes: ANY.filter((regime) => regime !== "finite"),
  check: ({ proven }) => proven && overloadText(proven),
};

export const littleServed: Rule = {
  ...UNSTABLE,
  regimes: STREAMS,
  check(e) {
    const served = replicationInterval(
      e.summaries.map(({ scalars }) => scalars.throughput),
      e.level,
    );
    const [rate, offered] = [served.mean, e.rate].map((value) => Number(value.toPrecision(4)));
    const isStarved = e.isOpen && e.summaries.every(({ cut }) => cut) && served.high < e.rate / 2;
    return isStarved && because(e, `only ${rate}/s of the offered ${offered}/s are served`);
  },
};

/** Some runs stopped serving requests at a busy resource, while the others went on. */
export const collapse: Rule = {
  ...UNSTABLE,
  regimes: STREAMS,
  check(e) {
    const silent = e.summaries.filter(({ halves }) => halves === null);
    const { length: some } = silent;
    const { length: all } = e.summaries;
    if (some % all === 0 || !silent.every(({ load }) => Number(load?.resources[0]?.utilization) >= BUSY))
      return null;
    const [busiest] = measuredResources({ ...e, summaries: silent }, e);
    return `${some} of ${all} runs collapsed, with fewer than 2 successful requests each${causeText(busiest)}`;
  },
};

/** At one server whose work has an infinite variance, the mean wait is infinite at any load (Kiefer and Wolfowitz 1956). */
export const infiniteWait: Rule = {
  ...UNSTABLE,
  regimes: ["constant", "recurring"],
  check({ system: { cpu }, workload: { timeout, retry = timeout }, measures, demands, isOpen }) {
    // Percentiles stay finite, so a study that asks only for those keeps its estimates.
    const asksMean = measures.some(
      ({ measure, statistic }) => statistic === "mean" && LATENCY_NAMES.some((name) => name === measure),
    );
    const times = [
      ...demands
        .filter(({ isBounded }) => asksMean && !isBounded)
        .map(
          ({ resource, blocksFor }) =>
            [`service time of the ${resource}`, blocksFor, "; measure a percentile instead"] as const,
        ),
      ...(cpu.cores > 1 ? [] : (["receive", "send"] as const)).map(
        (step) => [`CPU time to ${step} a message`, distributionFrom(cpu[step]), ""] as const,
      ),
    ];
    return times
      .filter(([, time]) => isOpen && retry === null && time?.variance === Number.POSITIVE_INFINITY)
      .map(
        ([name, time, advice]) =>
          `the mean wait is infinite: the ${name}, ${time?.describe("time")}, has an infinite variance${advice}`,
      );
  },
};

/** Timeouts cap the latency, so an overload shows as timeouts at a full resource, or as more and more of them. */
export const manyTimeouts: Rule = {
  ...UNSTABLE,
  regimes: STREAMS,
  check(e) {
    const { mean, low, high } = replicationInterval(
      e.summaries.map((run) => run.unknown / Math.max(1, requestsIn(run))),
      e.level,
    );
    const isRising = e.regime === "constant" && lossesDrift(e) && e.losses.change.mean > 0;
    const isSwamped = e.overloaded !== undefined || isRising || (e.isFull && !e.isCapped);
    const symptom = `${percent(mean)} of the requests timed out (confidence interval ${percent(low)} to ${percent(Math.min(1, high))})`;
    return isSwamped && low > FEW_TIMEOUTS && !mayEnd(e) && because(e, symptom);
  },
};

/** Latency grows faster than at capacity. Without an overloaded resource, it must also grow in proportion to the time. */
export const growingLatency: Rule = {
  ...UNSTABLE,
  regimes: [...LOADED, ...LOOPS],
  check(e) {
    const { latency, excess, from, seconds, served, visits } = e;
    const peers = Math.max(queuesOf(e.system), e.cause?.pool?.size ?? 1);
    const isLinear = latency.change.mean >= (SLOWER_GROWTH * excess * seconds) / (seconds + 2 * from);
    const isClear = e.overloaded !== undefined || (isLinear && served >= FILLED * (peers - 1));
    // Runs that were cut order their requests by completion, which makes the rise uneven if only some of them queue.
    const isEven = latency.isEven || (e.summaries.every(({ cut }) => cut) && hidesBusyQueue(e));
    return (
      e.isOpen &&
      isClear &&
      !mayEnd(e) &&
      grows({ ...latency, isEven }, OVERLOAD * criticalRise(e) * Math.sqrt(visits)) &&
      because(e, slopeText(e))
    );
  },
};

/** The halves of a run with an odd number of periods also differ by a part of the swing within one. */
export const growthOverSchedule: Rule = {
  ...UNSTABLE,
  regimes: ["changing"],
  check(e) {
    const { latency } = e;
    const periods = periodsOf(e);
    const swing = periods % 2 ? latency.swing / periods : 0;
    const least = Math.max(swing, OVERLOAD * criticalRise(e));
    return (
      !hasDrained(e) &&
      (periods >= 2 ? latency.change.low > least : grows(latency, least)) &&
      because(e, slopeText(e))
    );
  },
};

/** A metric that times an activity grows only if the unfinished activities pile up too. With few values, those alone decide. */
const growingMetrics = ({ observed }: Evidence): string[] =>
  observed.flatMap((one) => {
    const { title, open } = one;
    if (grows(one) && (open.second === 0 || grows(open, 0))) return trendText(one, "grows through the run,");
    const pilesUp = !one.isKnown && 2 * open.second >= FILLED && grows(open);
    return pilesUp ? `the number of unfinished measurements of the ${title} keeps growing` : [];
  });

export const growingMetric: Rule = {
  ...UNSTABLE,
  regimes: ["constant"],
  check: (e) =>
    (e.isFull || !e.canLengthen) &&
    !e.isBelowCapacity &&
    growingMetrics(e).map((symptom) => because(e, symptom)),
};
export const risingMetric: Rule = {
  code: "too-short",
  regimes: ["constant"],
  effect: "lengthen",
  check: growingMetrics,
};
export const disturbedMetric: Rule = {
  code: "growing-metric",
  regimes: [...FAULTY, "changing"],
  effect: "warn",
  check: (e, state) => state !== "unstable" && growingMetrics(e)[0],
};

/**
 * More work enters a resource than leaves it. An open loop can still be steady beside a machine that no reply waits for,
 * such as a slow follower. In a closed loop, that lag is what makes the throughput so high.
 */
export const growingBacklog: Rule = {
  ...UNSTABLE,
  regimes: ["constant", "recurring", "degraded", ...LOOPS],
  check(e) {
    const { overloaded, latency, regime, isOpen, cause } = e;
    if (overloaded === undefined || mayEnd(e)) return null;
    const matters = regime === "degraded" ? latency.late.low > 0 : overloaded.isSoftware || !isOpen;
    return matters && backlogText(overloaded, cause);
  },
};
export const unnoticedBacklog: Rule = {
  code: "backlog",
  regimes: [...STREAMS, ...LOOPS],
  effect: "warn",
  check: ({ overloaded }, state) => state !== "unstable" && overloaded && backlogText(overloaded),
};
