/** Implements `compareWith("derived")`: derives a sweep's closed forms, and adds them to its models. */

import { closedForms, type Group } from "../analyses/derive/closed/closed-forms.ts";
import { tailsAmong } from "../analyses/derive/closed/wanted.ts";
import { withProbeBackend } from "../analyses/derive/probe-backend.ts";
import { defaultMetricsWithWorkload, withClientLatencies } from "../analyses/sweep/default-metrics.ts";
import { keysIn } from "../core/collections/records.ts";
import { LATENCIES } from "../derive/waits/short-forms.ts";
import type { Case } from "../measure/comparison/bound-inputs.ts";
import type { CompareOptions, CompareSpec } from "../measure/comparison/comparison.ts";
import { readCompare } from "../measure/comparison/read-compare.ts";
import { UTILIZATION } from "../measure/metrics/load-metrics.ts";
import { metricIn, referenceText } from "../measure/metrics/metrics.ts";
import { readRunOptions } from "../measure/planning/options.ts";
import { readSelector } from "../measure/planning/point-selector.ts";
import { type PointShape, pointKey } from "../measure/planning/points.ts";
import { noticesBeforeRuns } from "../measure/progress/progress.ts";
import { stopSignal } from "../measure/progress/stop-signal.ts";
import { ownProtocol } from "../protocols/registry.ts";
import type { ClosedForm } from "../results/closed-forms.ts";
import type { Executor } from "../runs/executor.ts";
import { atOnce, yieldToEventLoop } from "../runs/yielding.ts";
import { pointLabel } from "../views/plots/figure-text.ts";
import { HeadStart } from "./head-start.ts";
import { StudyResult } from "./study-result.ts";
import { type Execution, type Prepared, SweepRun } from "./sweep-run.ts";

/**
 * Selects the points of a group, and the unswept points through which charts draw its formulas. Those lie between its
 * own, or beyond an end of the sweep that it reaches.
 */
function within(own: readonly Case[], all: readonly Case[]): (point: PointShape) => boolean {
  const [members, swept] = [own, all].map((cases) => new Set(cases.map(({ point }) => pointKey(point))));
  const tests = keysIn(own, "point").map((name) => {
    const values = new Set(own.map(({ point }) => point[name]));
    const numbers = [...values]
      .filter((value): value is number => typeof value === "number")
      .sort((a, b) => a - b);
    const low = numbers[0];
    const high = numbers[numbers.length - 1];
    const [goesBelow, goesAbove] = [-1, 1].map((sign) =>
      all.every(({ point }) => sign * Number(point[name]) <= sign * (sign < 0 ? low : high)),
    );
    return ({ [name]: value }: PointShape): boolean =>
      values.has(value) || ((goesBelow || Number(value) > low) && (goesAbove || Number(value) < high));
  });
  return (point) =>
    swept.has(pointKey(point)) ? members.has(pointKey(point)) : tests.every((test) => test(point));
}

/** Returns the swept values that all points of a group share, and that tell it from the rest of the sweep. */
function sharedBy(own: readonly Case[], all: readonly Case[]): PointShape {
  const isConstant = (cases: readonly Case[], name: string): boolean =>
    cases.every(({ point }) => point[name] === cases[0].point[name]);
  return Object.fromEntries(
    Object.entries(own[0].point).filter(([name]) => isConstant(own, name) && !isConstant(all, name)),
  );
}

/**
 * Returns the study with its closed forms, and the options with the metrics on which they are judged.
 *
 * @param meanwhile receives the study without models just before the derivation begins
 */
async function withClosedForms<P extends PointShape>(
  { open: { study, definition, parts, copy }, options }: Prepared<P>,
  meanwhile: (plain: Prepared<P>) => void,
  start: HeadStart,
): Promise<Prepared<P>> {
  await new SweepRun(copy({ compared: [] })).check(options);
  const { where = () => true, ...stated } = parts.toDerive as CompareOptions<PointShape>;
  const unitOf = (name: string) => study.unitOf(name);
  const all = study
    .points()
    .map((point) => ({ point, system: study.systemAt(point), workload: study.workloadAt(point) }));
  const isWanted = readSelector("study: compareWith derived: where", where, unitOf);
  const [latency] = withClientLatencies(defaultMetricsWithWorkload([]), all, true);
  const asked = readRunOptions(options).measures?.map(referenceText);
  const hasUsers = all.some(({ workload }) => workload.arrivals.process === "closed");
  const measures = asked ?? [referenceText(latency), ...(hasUsers ? ["throughput"] : []), UTILIZATION];
  const named = LATENCIES.filter((name) => measures.some((one) => metricIn(one) === name));
  const tails = tailsAmong(measures);
  const notice = noticesBeforeRuns(all.length, options);
  const signal = stopSignal(options.signal);
  let steps = 0;
  const report = (): void =>
    notice(`${study.title}: deriving closed forms, ${steps} probes and ${start.runs} runs done`);
  const pause = async (): Promise<void> => {
    steps++;
    report();
    await yieldToEventLoop();
    signal?.throwIfAborted();
  };
  const wanted = all.filter(({ point }) => isWanted(point));
  const protocols = [...new Set(wanted.map(({ system }) => system.protocol))];
  let groups: Group[] = [];
  meanwhile({ open: copy({ compared: [] }), options: { ...options, measure: measures } });
  // A probe on a worker can take many seconds.
  const timer = setInterval(report, 1000);
  try {
    groups = await withProbeBackend("study", protocols, options, (backend) =>
      closedForms(wanted, {
        latencies: named.length > 0 ? named : [referenceText(latency)],
        measures,
        taken: parts.compared.map(({ model }) => model.id),
        pause,
        backend,
        labelOf: (point, axes) => pointLabel(study, point, axes),
      }),
    );
  } catch (error) {
    if (!options.signal?.aborted) throw error;
  } finally {
    clearInterval(timer);
  }
  const specs: CompareSpec[] = [];
  const forms = groups.map(({ cases, model, ...form }): ClosedForm => {
    const shared = sharedBy(cases, all);
    const own = pointLabel(study, shared, Object.keys(shared));
    if (model !== null) {
      const name = `${stated.name ?? model.title}${groups.length > 1 && own ? ` (${own})` : ""}`;
      const judged = form.metrics.filter((metric) => measures.includes(metric) || LATENCIES.includes(metric));
      const map = Object.fromEntries(
        (judged.length > 0 ? judged : [UTILIZATION]).map((metric) => [
          metric,
          model.predicts?.[metric] ?? metric,
        ]),
      );
      specs.push(
        readCompare(Object.assign(model, { title: name, label: name }), {
          ...stated,
          map,
          where: within(cases, all),
        }),
      );
    }
    return { title: own || study.title, model: model?.id ?? null, ...form };
  });
  // The default models stay if some latency, or a percentile of it, would have no model without them.
  const covered = groups.filter(
    ({ metrics }) =>
      metrics.some((name) => LATENCIES.includes(name)) && tails.every(({ name }) => metrics.includes(name)),
  );
  const replaces =
    parts.hasDefaultModels === true && covered.flatMap(({ cases }) => cases).length === all.length;
  const defaults = () =>
    definition.presets && atOnce(definition.presets.at(study.points(), options.seed, measures).models());
  const others = replaces ? [] : ((parts.hasDefaultModels ? defaults() : undefined) ?? parts.compared);
  return {
    open: copy({
      compared: [...others, ...specs],
      closedForms: forms,
      ...(replaces && { hasDefaultModels: false }),
    }),
    options: { ...options, measure: measures },
  };
}

/** Derives the closed forms, and simulates on the workers that this leaves idle. The formulas then judge the runs. */
export async function runWithClosedForms<P extends PointShape>(
  run: (sweep: Prepared<P>, execution: Execution) => Promise<StudyResult<P>>,
  sweep: Prepared<P>,
  execution: Execution,
): Promise<StudyResult<P>> {
  const start = new HeadStart();
  let early: Promise<StudyResult<P> | undefined> | undefined;
  let isAnnounced = false;
  const onPlanned: Execution["onPlanned"] = (plans) => {
    if (!isAnnounced) execution.onPlanned(plans);
    isAnnounced = true;
  };
  const meanwhile = ({ open, options: { onProgress: _, ...options } }: Prepared<P>): void => {
    if (execution.given !== null) return;
    const quiet = { open, options: { ...options, progress: false, warn() {} } };
    early = run(quiet, {
      ...execution,
      given: (executor) => start.keeping(executor),
      // Until the plans are announced, Ctrl-C ends the process at once. Only that stops a user's handler in a probe.
      onPlanned(plans) {
        if (plans.every(({ protocol }) => ownProtocol(protocol) === undefined)) onPlanned(plans);
      },
      // The sweep itself meets any error again, and reports it.
    }).catch(() => undefined);
  };
  const ready = await withClosedForms(sweep, meanwhile, start).finally(() => {
    start.end();
    return early;
  });
  const ran = sweep.options.signal?.aborted ? await early : undefined;
  // Without its formulas, the sweep is incomplete even if all of its points are finished.
  if (ran) return new StudyResult(ran.study, ran.rows, { ...ran.facts, complete: false }, ran.measurements);
  const given = execution.given ?? ((executor: Executor) => start.resuming(executor));
  return run(ready, { ...execution, given, onPlanned, ...(execution.given === null && { earlier: start }) });
}
