/** Plans, simulates, and compares the points of a study whose defaults have been applied. */

import { withDeclaredColumns } from "../analyses/sweep/computed-column.ts";
import {
  defaultMetricsWithoutWorkload,
  defaultMetricsWithWorkload,
  mainQuantityOf,
  outageMetrics,
  withClientLatencies,
} from "../analyses/sweep/default-metrics.ts";
import { requirePointsToFit } from "../analyses/sweep/fitted-constants.ts";
import { finishComparison } from "../analyses/sweep/model-notes.ts";
import { type Planned, planSweep } from "../analyses/sweep/plan-sweep.ts";
import { type EarlierRuns, runPlans } from "../analyses/sweep/schedule.ts";
import { DataError, DomainError, orElse } from "../core/errors.ts";
import { fittedNotes } from "../core/spec/calibration.ts";
import type { Warning } from "../core/warning.ts";
import { refuseInapplicable } from "../measure/comparison/comparison.ts";
import { statedLoads } from "../measure/comparison/stated-loads.ts";
import { sweepFairness } from "../measure/diagnosis/fairness.ts";
import { scaledParameterWarnings, withWarnings } from "../measure/diagnosis/scaled-parameters.ts";
import { longRuns, studyRuns } from "../measure/estimation/single-run.ts";
import { openRunner } from "../measure/execution/backend.ts";
import { partOf, splitIntoParts } from "../measure/execution/part.ts";
import { columnMetrics, computedMetric, declaredColumns } from "../measure/metrics/computed-metrics.ts";
import {
  type MeasureReference,
  momentsAmong,
  protocolsOf,
  readMetric,
  refuseForeign,
} from "../measure/metrics/metrics.ts";
import { withGroupings } from "../measure/planning/groupings.ts";
import { readJournal, readOn } from "../measure/planning/job-options.ts";
import {
  quantilesWith,
  type RunOptions,
  type RunSettings,
  readRunOptions,
} from "../measure/planning/options.ts";
import { checkRecoveryMetrics, type PointBuilder, type PointPlan } from "../measure/planning/plan.ts";
import { expandPoints, gridSize, type PointShape } from "../measure/planning/points.ts";
import { checkGridSize, isLongStudy, isShortStudy } from "../measure/planning/study-size.ts";
import { ownProtocol } from "../protocols/registry.ts";
import { calibrationsAt } from "../results/calibration.ts";
import { withKeptSettings } from "../results/kept-runs.ts";
import { measuredScope } from "../results/measured/measurement-columns.ts";
import { addMeasurements, type Measurement } from "../results/measured/measurements.ts";
import type { RunFacts } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";
import { keptProtocol } from "../runs/code/protocol-code.ts";
import type { Executor } from "../runs/executor.ts";
import { runYielding } from "../runs/yielding.ts";
import type { Study } from "./study.ts";
import type { Parts, StudyDefinition } from "./study-grid.ts";
import { StudyResult } from "./study-result.ts";

type RunCounts = Pick<RunFacts, "complete" | "points" | "workers" | "ended">;

/** Returns the facts of a study that ends now, without having simulated any of its points. */
const noRuns = (points: number): RunCounts => ({
  complete: points === 0,
  points,
  workers: 1,
  ended: new Date(),
});

/** Lists the metrics that the study's columns read. */
const columnInputs = (): MeasureReference[] => declaredColumns().flatMap(({ inputs }) => inputs);

/** An executor, a function that wraps the default executor, or null for the default executor. */
export type GivenExecutor = Executor | ((chosen: Executor) => Executor) | null;

/** A study with its protected state. `copy` returns a copy in which some parts, or the definition, are replaced. */
export interface OpenStudy<P extends PointShape> {
  readonly study: Study<P>;
  readonly definition: StudyDefinition<P>;
  readonly parts: Parts;
  readonly copy: (parts: Partial<Parts>, definition?: StudyDefinition<P>) => OpenStudy<P>;
}

/** A study and its options, after some step of their preparation. */
export interface Prepared<P extends PointShape> {
  readonly open: OpenStudy<P>;
  readonly options: RunOptions;
}

/** The circumstances of a sweep's runs. */
export interface Execution {
  readonly given: GivenExecutor;
  readonly onPlanned: (plans: readonly PointPlan[]) => void;
  /** When the study began to prepare. */
  readonly started: Date;
  readonly earlier?: EarlierRuns;
}

export class SweepRun<P extends PointShape> {
  private readonly study: Study<P>;
  private readonly definition: StudyDefinition<P>;
  private readonly parts: Parts;
  private readonly copy: OpenStudy<P>["copy"];

  constructor({ study, definition, parts, copy }: OpenStudy<P>) {
    this.study = study;
    this.definition = definition;
    this.parts = parts;
    this.copy = copy;
  }

  /** Rejects invalid points and options, for a study that has long work to do before `run`. */
  async check(options: RunOptions): Promise<void> {
    const settings = readRunOptions(options);
    checkGridSize(this.parts.factors, settings);
    await this.plan(settings, momentsAmong(settings.measures ?? []), { ...options, progress: false });
  }

  async run(options: RunOptions, { given, onPlanned, started, earlier }: Execution): Promise<StudyResult<P>> {
    const settings = readRunOptions(options);
    for (const check of [readJournal, readOn]) check("study", options);
    const part = options.part === undefined ? null : partOf(options);
    checkGridSize(this.parts.factors, settings);
    const baseMetrics = settings.measures ?? this.defaultMetrics();
    const references = [
      ...baseMetrics,
      ...columnInputs(),
      ...this.parts.compared.flatMap((spec) => spec.map.map((m) => m.reference)),
    ];
    const stated = this.parts.compared.flatMap(statedLoads).map(({ reference }) => reference);
    const quantiles = quantilesWith(settings, [...references, ...stated]);
    const moments = momentsAmong(references);
    const usual = { ...settings, quantiles };
    const known = {
      settings: await this.withMeasuredQuantiles(usual, baseMetrics, moments, options),
      started,
    };
    const planned = await this.plan(known.settings, moments, options);
    if (planned === null) {
      const points = gridSize(this.parts.factors);
      return new StudyResult<P>(this.study, [], { ...known, measures: baseMetrics, ...noRuns(points) });
    }
    onPlanned(planned.plans);
    const facts = { ...known, ...this.factsAt(planned.plans, settings, baseMetrics) };
    refuseForeign("study", references, planned.plans);
    checkRecoveryMetrics(moments, planned.plans);
    // A part may run on a machine that lacks the files, so only the merged result has measurements.
    const measurements = part === null ? this.measurementsAt(planned.plans, facts) : [];
    if (this.parts.skipsSimulation) return this.unsimulated(planned, facts, measurements);
    const plans = part === null ? planned.plans : splitIntoParts(planned.plans, part.of)[part.number - 1];
    const settingsByKey = new Map(plans.map(({ key, point }) => [key, this.study.settingsAt(point as P)]));
    const backend = await openRunner("study", options, {
      work: studyRuns,
      protocols: protocolsOf(plans),
      isShort: isShortStudy(plans, settings),
      executor: typeof given === "function" ? null : given,
    });
    const executor = typeof given === "function" ? given(backend.executor) : backend.executor;
    try {
      this.checkModels(planned);
      const { rows, complete, lost } = await runPlans(plans, {
        study: this.study,
        name: this.study.title,
        settings: facts.settings,
        measures: [...facts.measures, ...columnMetrics()],
        shown: stated,
        compared: this.parts.compared,
        predictions: planned.predictions,
        defaultMachines: this.parts.defaultMachines ?? [],
        executor,
        codes: backend.codes,
        isAnnounced: planned.isAnnounced,
        earlier,
        work: isLongStudy(plans, settings, executor.workers) ? longRuns : studyRuns,
        options,
      });
      const ran = { complete, points: plans.length, workers: executor.workers, ended: new Date() };
      // These warnings run the protocol's handlers, which may never return at a point that has no result.
      const finished = new Set(rows.map(({ key }) => key));
      const checked = options.signal?.aborted
        ? planned.plans.filter(({ key }) => finished.has(key))
        : planned.plans;
      const kept = rows.map((row) => withKeptSettings(row, settingsByKey.get(row.key)));
      const warned = withWarnings(kept, this.warningsAt(checked, facts.measures));
      const result = this.resultOf(warned, { ...facts, ...ran }, measurements);
      if (lost !== undefined) throw Object.defineProperty(lost, "result", { value: result });
      return result;
    } finally {
      await backend.close();
    }
  }

  private unsimulated(
    planned: Planned,
    facts: Omit<RunFacts, keyof RunCounts>,
    measurements: Measurement[],
  ): StudyResult<P> {
    this.checkModels(planned);
    return this.resultOf([], { ...facts, ...noRuns(0) }, measurements);
  }

  private checkModels({ predictions }: Planned): void {
    for (const [i, spec] of this.parts.compared.entries()) {
      const own = predictions.map((list) => list[i]);
      refuseInapplicable(own);
      if (spec.model.unknowns?.length) requirePointsToFit(spec, own);
    }
  }

  private resultOf(ran: readonly StudyRow[], ofRuns: RunFacts, measurements: Measurement[]): StudyResult<P> {
    const { parts, definition } = this;
    const { rows: simulated, facts } = withDeclaredColumns(
      { rows: ran, facts: ofRuns },
      declaredColumns(),
      parts.compared,
    );
    // No default model predicts a column.
    const modeled = ofRuns.measures.filter(
      ({ measure }) => !parts.hasDefaultModels || !computedMetric(measure),
    );
    const why = parts.hasDefaultModels ? definition.presets?.whyNoModel : undefined;
    const { rows, compared, ...ofModels } = finishComparison(simulated, parts.compared, modeled, why);
    const notes = [...(facts.notes ?? []), ...ofModels.notes];
    const study = compared === parts.compared ? this.study : this.copy({ compared }).study;
    return new StudyResult<P>(
      study,
      rows as never,
      {
        ...facts,
        ...(parts.closedForms && { closedForms: parts.closedForms }),
        ...(notes.length > 0 && { notes, modelNotes: notes.map(({ text }) => text) }),
      },
      measurements,
    );
  }

  /** Adds the percentiles that the measurements have, except those for which runs of a stated length are too short. */
  private async withMeasuredQuantiles(
    settings: RunSettings,
    base: readonly MeasureReference[],
    moments: readonly string[],
    options: RunOptions,
  ): Promise<RunSettings> {
    if (!this.parts.measured?.length || this.parts.skipsSimulation) return settings;
    // The meaning of a column depends on the points, whose run lengths then depend on its percentile.
    const planned = await this.plan(settings, moments, { ...options, progress: false });
    if (planned === null) return settings;
    const facts = { settings, ...this.factsAt(planned.plans, settings, base) };
    // A part may run on a machine that lacks the files.
    const tolerated = options.part === undefined ? [] : [DataError];
    const measurements = orElse(tolerated, [], () => this.measurementsAt(planned.plans, facts));
    const metrics = new Set(measurements.map(({ metric }) => metric));
    const added = [...metrics].flatMap((metric) =>
      orElse([DomainError], [], () => quantilesWith(settings, [readMetric("study", metric)])),
    );
    return { ...settings, quantiles: [...new Set([...settings.quantiles, ...added])].sort((a, b) => a - b) };
  }

  /** Reads the measurements for the planned points. */
  private measurementsAt(
    plans: readonly PointPlan[],
    facts: Pick<RunFacts, "measures" | "settings" | "setup">,
  ): Measurement[] {
    const measures = [...columnMetrics(), ...facts.measures];
    return (this.parts.measured ?? []).reduce<Measurement[]>(
      (earlier, [source, options]) =>
        addMeasurements(measuredScope(this.study, plans, { ...facts, measures }), earlier, source, options),
      [],
    );
  }

  /** Returns the main metrics, and the fixed settings and fitted costs of a scenario. */
  private factsAt(
    plans: readonly PointPlan[],
    { measures }: RunSettings,
    base: readonly MeasureReference[],
  ): Pick<RunFacts, "measures" | "setup" | "calibrations" | "notes" | "protocols"> {
    const isFree = this.parts.hasDefaultModels ?? (this.parts.compared.length === 0 && plans.length > 1);
    const setup = this.definition.presets?.setup?.(plans.map(({ point }) => point));
    const calibrations = calibrationsAt(this.study, plans);
    const own = [...new Set(plans.map(({ protocol }) => protocol))].flatMap(
      (name) => ownProtocol(name) ?? [],
    );
    return {
      ...(own.length > 0 && { protocols: own.map((one) => keptProtocol(one)) }),
      measures: measures ?? withClientLatencies(base, plans, isFree),
      ...(setup && { setup }),
      ...(calibrations.length > 0 && {
        calibrations,
        notes: fittedNotes(plans).map((text) => ({ code: "calibration", text, brief: text })),
      }),
    };
  }

  /** Returns the warnings that concern the sweep as a whole. */
  private warningsAt(plans: readonly PointPlan[], measures: RunFacts["measures"]): Warning[] {
    return [
      ...sweepFairness(
        plans,
        measures.some(({ measure }) => measure === "capacity"),
      ),
      ...scaledParameterWarnings(plans, (name) => this.study.unitOf(name), this.definition.units),
    ];
  }

  /** Plans every point and evaluates the models for it. Returns null if the signal aborts first. */
  private async plan(
    settings: RunSettings,
    requested: readonly string[],
    options: RunOptions,
  ): Promise<Planned | null> {
    const { signal } = options;
    const builder: PointBuilder = {
      system: (point) => this.study.systemAt(point as P),
      workload: (point) =>
        withGroupings(this.study.workloadAt(point as P), point, settings.by, () => builder.system(point)),
    };
    try {
      const points = await runYielding(expandPoints(this.parts.factors, this.parts.filters), signal);
      const { title: name, compared } = this.study;
      const outages = this.parts.hasDefaultModels === undefined ? [] : outageMetrics(builder, points[0]);
      const moments = [...new Set([...requested, ...outages])];
      return await planSweep({ name, points, builder, compared, settings, moments }, options);
    } catch (error) {
      if (signal?.aborted) return null;
      throw error;
    }
  }

  private defaultMetrics(): MeasureReference[] {
    const main = this.parts.compared.length === 0 ? mainQuantityOf(this.study) : [];
    if (main.length > 0) return main;
    if (this.definition.workload === undefined && this.parts.compared.length === 0) {
      const [point] = this.study.points();
      const own =
        point === undefined ? [] : defaultMetricsWithoutWorkload(this.study.systemAt(point).protocol);
      if (own.length > 0) return own;
    }
    return defaultMetricsWithWorkload(this.parts.compared);
  }
}
