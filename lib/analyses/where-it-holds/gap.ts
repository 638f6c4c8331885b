/** Finds the omitted feature that makes a model differ from the simulation, by simulating without each in turn. */
import { meanOf } from "../../core/distributions.ts";
import { checkKeys, checkNames, DomainError, UsageError } from "../../core/errors.ts";
import {
  type CompareSpec,
  type Comparison,
  ignoredBy,
  predict,
} from "../../measure/comparison/comparison.ts";
import { chosenModelId, type ModelChoice } from "../../measure/comparison/model-names.ts";
import { intervalOnly } from "../../measure/estimation/estimates.ts";
import { metricInfo, metricTitle, referenceText } from "../../measure/metrics/metrics.ts";
import { JOB_KEYS, type JobOptions } from "../../measure/planning/job-options.ts";
import { type PointSelector, readSelector } from "../../measure/planning/point-selector.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { factsSince, withResultOrigin } from "../../results/origin.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulatedAt } from "../../results/row-estimates.ts";
import { pointText, rowsBeside } from "../../results/row-warnings.ts";
import { predictsAsBefore } from "../../results/unchanged.ts";
import { relativeError, verdict } from "../../statistics/verdict.ts";
import { Replayer } from "../../views/replay/replayer.ts";
import type { PairedSystems } from "../difference/session.ts";
import { type Checked, type Claim, checkPoint } from "./agreement.ts";
import { simulatedCapacity } from "./capacity.ts";
import { closes, GapResult, type GapRow } from "./gap-result.ts";
import { componentsText } from "./missed-component.ts";
import { type Simulator, settingsOf, withSimulator } from "./simulator.ts";
import { isIdle, type Measured, opensLoop, type Setup, type Switch, switchOf } from "./switches.ts";

const WHERE = "whyItDiffers";
const MIN_RUNS = 5;
/** A trial that is still undecided after this many runs is too close to the tolerance to matter. */
const MAX_RUNS = 20;

/** Options of `whyItDiffers`. By default, it explains the largest error of any model. */
export interface GapOptions<P = PointShape> extends JobOptions {
  /** The points from which to pick, such as `{ nodes: 5 }`. */
  readonly where?: PointSelector<P>;
  /** A model of the study, or its name. */
  readonly model?: ModelChoice;
  /** A metric that the model predicts, such as `commitLatency.p99`. */
  readonly metric?: string;
}

/** One or more omissions that the same changes turn off. */
interface Suspect {
  readonly features: readonly string[];
  readonly switches: readonly Switch[];
}

interface Trial {
  readonly suspect: Suspect;
  readonly row: GapRow;
  readonly checked?: Checked;
}

const size = ({ error }: { readonly error: number | null }): number =>
  error === null ? Number.POSITIVE_INFINITY : Math.abs(error);

/** Returns the comparison to explain. A measured error comes before a disagreement about overload. */
function worstOf(
  result: ResultData,
  options: GapOptions,
): { row: StudyRow; spec: CompareSpec; one: Comparison } {
  const { compared } = result.study;
  const id = options.model === undefined ? undefined : chosenModelId(WHERE, compared, options.model);
  const isWanted = readSelector(`${WHERE}: where`, options.where ?? {}, (key) => result.study.unitOf(key));
  const all = result.rows.flatMap((row) =>
    row.comparisons.flatMap((one) => {
      const spec = compared.find(({ model }) => model.id === one.model) as CompareSpec;
      return one.verdict !== null && (id ?? one.model) === one.model && isWanted(row.point)
        ? [{ row, spec, one }]
        : [];
    }),
  );
  const metrics = options.metric === undefined ? result.facts.measures.map(referenceText) : [options.metric];
  if (all.length > 0)
    checkNames(WHERE, "metric", options.metric === undefined ? [] : metrics, [
      ...new Set(all.map(({ one }) => one.measure)),
    ]);
  const shown = all.filter(({ one }) => metrics.includes(one.measure));
  const rank = ({ verdict: found, error }: Comparison): number =>
    (found === "differs" ? 2 : 0) + Number(error !== null);
  const [worst] = (shown.length > 0 ? shown : all).sort(
    (a, b) => rank(b.one) - rank(a.one) || size(b.one) - size(a.one) || 0,
  );
  if (worst === undefined)
    throw new UsageError(`${WHERE}: no model has a verdict at these points; add one with compareWith`);
  return worst;
}

function measuredAt({ measures, workload, transient }: StudyRow): Measured {
  return {
    throughput: measures.throughput?.mean ?? ("rate" in workload.arrivals ? workload.arrivals.rate : 1),
    // An overloaded point has no latency. Its transient one is too high, which only makes a light load lighter.
    latency: (measures.clientLatency ?? transient?.clientLatency)?.mean ?? 1,
  };
}

/** Returns the same model's claim about the mean latency, preferably that at the client. */
function latencyClaim(claim: Claim): Claim | undefined {
  const [entry] = ["clientLatency", "commitLatency"].flatMap((name) =>
    claim.spec.map.filter(({ reference }) => referenceText(reference) === name),
  );
  return entry && { ...claim, ...entry };
}

/** Converts the latencies of an open loop to the throughputs that the point's users would reach, by Little's law. */
function asThroughput(trial: GapRow, row: StudyRow, { tolerance }: Claim): GapRow {
  const { arrivals } = row.workload;
  const { throughput, latency } = measuredAt(row);
  const think = arrivals.process === "closed" ? meanOf(arrivals.think) : 0;
  const users = arrivals.process === "closed" ? arrivals.clients : throughput * latency;
  const rateAt = (seconds: number): number => users / (seconds + think);
  const change = `${trial.change}, by Little's law`;
  const predicted = trial.predicted === null ? null : rateAt(trial.predicted);
  if (trial.simulated === null) return { ...trial, change, predicted };
  const [mean, low, high] = [trial.simulated.mean, trial.simulated.high, trial.simulated.low].map(rateAt);
  const simulated = { ...trial.simulated, mean, low, high, halfWidth: (high - low) / 2 };
  const judged = predicted !== null && {
    error: relativeError(mean, predicted),
    ...(trial.verdict !== "undecided" && { verdict: verdict(simulated, predicted, tolerance) }),
  };
  return { ...trial, change, predicted, simulated, ...judged };
}

/** Groups the omissions by their switch. Those without one are returned apart. */
function suspectsOf(
  row: StudyRow,
  { model, measure }: Comparison,
  claim: Claim,
): { suspects: Suspect[]; untested: string[] } {
  const prediction = row.predictions.find((one) => one.model === model);
  // A capacity does not depend on the offered load, and an idle system has no queues to turn off.
  const mayQueue = measure !== "capacity" && !isIdle(measuredAt(row));
  const omitted = ignoredBy(prediction).filter((name) => mayQueue || name !== "queueing");
  // Any model predicts the rate that an open loop offers, and a load follows from that rate.
  const followsRate =
    measure === "throughput" ? !latencyClaim(claim) : metricInfo(measure, [row.system.protocol])?.followsRate;
  const switches = omitted
    .map((name) => switchOf(name, row.system, prediction?.ignoredSettings?.includes(name) === true))
    .map((one) => (one && followsRate && opensLoop(one, row) ? undefined : one));
  const using = (one: Switch | undefined): string[] => omitted.filter((_, i) => switches[i] === one);
  return {
    suspects: [...new Set(switches)].flatMap((one) => (one ? { features: using(one), switches: [one] } : [])),
    untested: using(undefined),
  };
}

/** Returns the row of the unchanged system from the study's own runs, unless they left the verdict open. */
function knownRow(
  row: StudyRow,
  { reference }: Claim,
  { prediction, error, verdict: found }: Comparison,
): GapRow | undefined {
  const estimate = simulatedAt(row, reference);
  if (estimate === undefined || error === null || found === null || found === "undecided") return undefined;
  const simulated = intervalOnly(estimate);
  return { features: [], change: "", predicted: prediction, simulated, error, verdict: found, reason: null };
}

const viewOf = ({ system, workload }: Setup): PairedSystems => ({
  systemAt: () => system,
  workloadAt: () => workload,
});

/** Simulates a point without some features, and evaluates the model for the changed system. */
async function attempt(on: Simulator, claim: Claim, row: StudyRow, suspect: Suspect): Promise<Trial> {
  const { point } = row;
  const setup = suspect.switches.reduce<Setup>((soFar, one) => one.apply(soFar, measuredAt(row)), row);
  const named = {
    features: suspect.features,
    change: suspect.switches
      .map(({ change }) => (typeof change === "string" ? change : change(setup)))
      .join(", "),
  };
  try {
    if (claim.reference.measure === "capacity") {
      const predicted = predict(claim.spec, { ...setup, point }).outputs?.[claim.output] ?? Number.NaN;
      const { warnings: _, ...found } = await simulatedCapacity(on, viewOf(setup), point);
      const simulated = {
        ...found,
        halfWidth: (found.high - found.low) / 2,
        level: on.context.settings.level,
        n: MIN_RUNS,
      };
      const judged = {
        error: relativeError(found.mean, predicted),
        verdict: verdict(found, predicted, claim.tolerance),
      };
      return { suspect, row: { ...named, predicted, simulated, ...judged, reason: null } };
    }
    const isOpened =
      claim.reference.measure === "throughput" && suspect.switches.some((one) => opensLoop(one, row));
    const tested = (isOpened && latencyClaim(claim)) || claim;
    const checked = await checkPoint(
      { ...on, plan: (at) => on.plan(at, viewOf(setup)) },
      tested,
      point,
      null,
    );
    const { predicted, simulated, error, reason, verdict: found } = checked.row;
    const word = found === "inside" ? "agrees" : found === "outside" ? "differs" : "undecided";
    const trial: GapRow = { ...named, predicted, simulated, error, verdict: word, reason };
    return { suspect, checked, row: isOpened ? asThroughput(trial, row, claim) : trial };
  } catch (error) {
    if (!(error instanceof DomainError)) throw error;
    const nothing = { predicted: null, simulated: null, error: null };
    return { suspect, row: { ...named, ...nothing, verdict: "undecided", reason: error.message } };
  }
}

/** Turns off ever more features, the most effective first, until the gap closes. Then restores those it can. */
async function combined(
  singles: readonly Trial[],
  run: (suspect: Suspect) => Promise<Trial>,
  isClosed: (trial: Trial | undefined) => boolean,
): Promise<Trial | undefined> {
  const together = (parts: readonly Trial[]): Promise<Trial> =>
    run({
      features: parts.flatMap(({ suspect }) => suspect.features),
      switches: parts.flatMap(({ suspect }) => suspect.switches),
    });
  let kept: Trial[] = singles.slice(0, 1);
  let best: Trial | undefined;
  for (const next of singles.slice(1)) {
    kept = [...kept, next];
    best = await together(kept);
    if (isClosed(best)) break;
  }
  for (const one of isClosed(best) ? kept.slice(0, -1).reverse() : []) {
    const rest = kept.filter((other) => other !== one);
    const without = rest.length > 1 ? await together(rest) : undefined;
    if (isClosed(without)) {
      kept = rest;
      best = without;
    }
  }
  return best;
}

export async function explainGap(result: ResultData, options: GapOptions): Promise<GapResult> {
  checkKeys(WHERE, "option", options, ["where", "model", "metric", ...JOB_KEYS]);
  const worst = worstOf(result, options);
  if (!predictsAsBefore(worst.spec, [worst.row]))
    throw new UsageError(
      `${WHERE}: ${worst.spec.model.id} was loaded from a file, or has changed since the run; add it again with compareWith`,
    );
  const replayer = new Replayer(WHERE, { result, row: worst.row });
  replayer.confirm([0]);
  return replayer.within(() => gapAt(result, worst, options));
}

function gapAt(
  result: ResultData,
  { row, spec, one }: ReturnType<typeof worstOf>,
  options: GapOptions,
): Promise<GapResult> {
  const started = new Date();
  const mapped = spec.map.find(
    ({ reference }) => referenceText(reference) === one.measure,
  ) as CompareSpec["map"][number];
  const { reference, tolerance } = mapped;
  const relative = (typeof tolerance === "number" ? tolerance : tolerance.relative) ?? 0;
  const claim: Claim = { spec, ...mapped, precision: relative / 10 };
  const { seed, level, operations, warmUp } = result.facts.settings;
  const lengths = { ...(operations !== null && { operations }), ...(warmUp !== null && { warmUp }) };
  const settings = settingsOf(
    WHERE,
    { over: {}, seed, level, ...lengths, ...options, maxRuns: MAX_RUNS },
    reference,
    MIN_RUNS,
  );
  const protocols = [row.system.protocol];
  const { suspects, untested } = suspectsOf(row, one, claim);
  const setup = { where: WHERE, from: viewOf(row), points: [row.point], settings, options };
  return withSimulator(setup, async (on) => {
    const run = (suspect: Suspect): Promise<Trial> => attempt(on, claim, row, suspect);
    const unchanged = { features: [], switches: [] };
    const known = knownRow(row, claim, one);
    const base: Trial = known ? { suspect: unchanged, row: known } : await run(unchanged);
    const isClosed = (trial: Trial | undefined): boolean =>
      trial !== undefined && closes(trial.row, base.row);
    const agrees = base.row.verdict === "agrees";
    const singles = agrees ? [] : await Promise.all(suspects.map(run));
    singles.sort((a, b) => size(a.row) - size(b.row) || 0);
    const several = singles.some(isClosed) ? undefined : await combined(singles, run, isClosed);
    const traced =
      agrees || [...singles, several].some(isClosed)
        ? undefined
        : (base.checked ?? (await run(unchanged)).checked);
    const components = traced ? await componentsText(on, claim, traced) : null;
    const explained = new GapResult({
      model: spec.model.title,
      metric: {
        ...metricInfo(reference.measure, protocols),
        title: metricTitle(reference.measure, protocols),
      },
      statistic: reference.statistic,
      point: row.point,
      at: pointText(result, row.point),
      tolerance: relative,
      level,
      seed,
      base: base.row,
      singles: singles.map((trial) => trial.row),
      several: several?.row,
      untested,
      components,
      settings: row.predictions.find(({ model }) => model === one.model)?.ignoredSettings ?? [],
      warnings: rowsBeside([row], [reference])[0].warnings,
      operations: on.operations(),
    });
    return withResultOrigin(explained, {
      name: WHERE,
      facts: factsSince(started, { ...options, seed }),
      cases: [row],
    });
  });
}
