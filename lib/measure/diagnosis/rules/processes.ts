/** The rules on processes that wait forever, on results that runs did not reach, and on quantities that drift or grow. */
import { sum } from "../../../core/math/sum.ts";
import { listed } from "../../../core/words.ts";
import { FINDING_CODES } from "../../../simulation/processes/model.ts";
import { replicationInterval } from "../../../statistics/interval.ts";
import { isPermanent } from "../../planning/fault-cycles.ts";
import { isWhole } from "../cycles.ts";
import type { Evidence } from "../evidence.ts";
import { ANY, CLIENTS, LOADED, LOOPS } from "../regime.ts";
import { advising, type Rule } from "../rule.ts";
import { type Reported, trendText } from "../series.ts";
import { hasMeans, type LoadState, NEGLIGIBLE } from "../state.ts";
import { drifts, GROWTH, grows } from "../trend.ts";

/** Confidence level of the test for drift. It is high, because the test is repeated for every quantity and round. */
const DRIFT_LEVEL = 0.999;
const WARNS = { regimes: ANY, effect: "warn" } as const;

export const stuckProcess: Rule = {
  ...WARNS,
  code: "stuck-process",
  check({ summaries }) {
    const stuck = summaries.filter((run) => run.stuck);
    return stuck.slice(0, 1).map((run) => `in ${stuck.length} of ${summaries.length} runs, ${run.stuck}`);
  },
};

/** A leak that has stopped a process is already named as its cause. */
export const pitfalls: readonly Rule[] = FINDING_CODES.map((code) => ({
  ...WARNS,
  code,
  check: ({ summaries }) =>
    !summaries.some(({ stuck }) => stuck && code === "leaked-slot") &&
    summaries.map(({ findings }) => findings?.[code]).find(Boolean),
}));

export const missingValue: Rule = {
  ...WARNS,
  code: "missing-event",
  check({ reported, summaries }) {
    const missingIn = ({ name }: Reported): number =>
      summaries.filter(({ own }) => Number.isNaN(own[name])).length;
    const needed = reported.filter((one) =>
      one.kind === "result" ? missingIn(one) > 0 : one.isRequested && missingIn(one) === summaries.length,
    );
    return [...Map.groupBy(needed, ({ part, name }) => part?.of ?? name)].map(([whole, [one]]) => {
      const finding = `in ${missingIn(one)} of ${summaries.length} runs, ${one.name} got no value, so it has no mean`;
      return { metrics: [whole], message: finding, finding };
    });
  },
};

export const keptLevel: Rule = {
  ...WARNS,
  code: "kept-level",
  check: ({ reported, summaries }) =>
    reported
      .filter(
        ({ name, part }) => !part && summaries.some(({ quantities }) => quantities?.[name]?.outlivesCrash),
      )
      .map(({ name }) =>
        advising(
          `${name} keeps its value while its node is down`,
          "if a crash should clear it, set it to 0 in a finally block",
          { metrics: [name] },
        ),
      ),
};

/** Names the rejections and timeouts of a model that does not say which requests fail. */
const unknownOutcomes = (
  code: Rule["code"],
  key: "setbacks" | "saturatedSetbacks",
  when: string,
  counted: (percentage: number) => string,
): Rule => ({
  code,
  regimes: CLIENTS,
  effect: "warn",
  check({ summaries, counts }) {
    const events = [
      ...Map.groupBy(
        summaries.flatMap((run) => Object.entries({ ...run[key] })),
        ([name]) => name,
      ),
    ]
      .slice(0, 3)
      .map(([name, all]) => counted((100 * sum(all.map(([, count]) => count))) / counts.requests) + name);
    return (
      events.length > 0 &&
      advising(
        `every request counts as served, despite ${listed(events)} ${when}`,
        "call sim.fail() for a request that fails",
      )
    );
  },
});
export const countedRejections = unknownOutcomes(
  "counted-rejections",
  "setbacks",
  "per 100 requests",
  (count) => `${Number(count.toPrecision(2))} `,
);
export const countedAtCapacity = unknownOutcomes(
  "counted-at-capacity",
  "saturatedSetbacks",
  "at the capacity",
  () => "",
);

/** Fraction of its usual size when it is not 0, below which a mean shows that a quantity is mostly 0. */
const MOSTLY_ZERO = 0.1;

/**
 * Whether a quantity rises without bound. The mean of one that is mostly 0 comes from a few bursts, and easily triples
 * by chance, so it needs stronger evidence. A queue with less than one job is often empty, and does not grow.
 */
function isGrowing(one: Reported, all: readonly Reported[]): boolean {
  if (!one.canGrow || one.isOfPool || !grows(one)) return false;
  const secondOf = (name: string): number => all.find((other) => other.name === name)?.second ?? Number.NaN;
  const [resource, suffix] = one.name.split(".");
  if (one.isAutomatic && suffix !== "level" && secondOf(`${resource}.waiting`) < 1) return false;
  const usual = one.kind === "sample" ? one.decisive : Number(one.peak);
  const isMostlyZero = Math.abs(one.second) < MOSTLY_ZERO * usual;
  return !isMostlyZero || replicationInterval(one.changes, DRIFT_LEVEL).low > 0;
}

export const growingQuantity: Rule = {
  code: "growing-quantity",
  regimes: [...LOADED, ...LOOPS, "ending"],
  effect: "warn",
  check: ({ reported, overloaded, regime, slow, visits }) =>
    // The halves may have unequal numbers of pauses.
    (slow?.isRegular && 2 * visits < 1 ? [] : reported)
      .filter((one) => overloaded === undefined && !one.part && isGrowing(one, reported))
      // In a run that ends by itself, samples such as the times of completion grow by nature.
      .filter(({ kind, isAutomatic }) => regime !== "ending" || (kind === "level" && !isAutomatic))
      .map((one) => {
        const finding = trendText(one, "grows");
        const message = `${finding}, so it has no steady mean in runs of this length; overTime shows its course`;
        return { metrics: [one.name], message, finding };
      }),
};

/** Lists the quantities that drift at a confidence level. Growth that longer runs did not end has its own warning. */
export function driftingIn(e: Evidence, level = DRIFT_LEVEL): Reported[] {
  const {
    reported,
    canLengthen,
    precision,
    system: { faults = [] },
    slow,
    seconds,
  } = e;
  // The halves are alike only if each has whole periods.
  const areAlike =
    faults.every(isPermanent) &&
    (!slow?.isRegular || isWhole(seconds / slow.period / 2, NEGLIGIBLE * precision));
  return (areAlike ? reported : [])
    .filter(
      (one) =>
        (!one.isAutomatic || one.name.endsWith(".level")) &&
        !one.part &&
        (canLengthen || !isGrowing(one, reported)),
    )
    .filter((one) =>
      drifts(
        { ...one, change: replicationInterval(one.changes, level) },
        NEGLIGIBLE * precision * Math.abs(one.second),
      ),
    );
}

export const driftingQuantity: Rule = {
  code: "too-short",
  regimes: ["constant", "recurring", ...LOOPS],
  effect: "lengthen",
  check: (e) => driftingIn(e).map((one) => trendText(one, "moves")),
};

const staysLevel = ({ first, second, isKnown }: Reported): boolean =>
  isKnown && second <= (1 + GROWTH) * first;

/** Whether a quantity may be a time over all jobs. Under overload, it then omits those that still wait. */
const mayOmitWaiting = ({ part, dimension }: Reported): boolean => part === undefined && dimension === "time";

export const unknownTime: Rule = {
  ...WARNS,
  code: "unknown-time",
  check: ({ reported }, state) =>
    (state === "unstable" ? reported : [])
      .filter((one) => one.canGrow && !one.isAutomatic && staysLevel(one) && mayOmitWaiting(one))
      .map(({ name }) =>
        advising(
          `${name} stays level under overload, but is unknown, because it may omit the jobs that still wait`,
          "if it covers only jobs that keep up, record it with a label to get its value",
          { metrics: [name] },
        ),
      ),
};

/**
 * Lists the quantities whose values depend on a run length that the study chose. Under overload, a quantity keeps its
 * value only if it stays level, as for a class of jobs with priority.
 */
export function unboundedQuantities({ reported, regime, duration }: Evidence, state: LoadState): string[] {
  const unbounded =
    hasMeans(state) || state === "unsettled"
      ? reported.filter((one) => regime === "constant" && !duration && isGrowing(one, reported))
      : reported.filter((one) => one.canGrow && (!staysLevel(one) || mayOmitWaiting(one)));
  return unbounded.map(({ name }) => name);
}
