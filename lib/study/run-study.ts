import { mainQuantityOf } from "../analyses/sweep/default-metrics.ts";
import { measureCapacities } from "../analyses/sweep/measure-capacities.ts";
import { UsageError } from "../core/errors.ts";
import type { Calibration } from "../core/spec/calibration.ts";
import { compareSpec } from "../measure/comparison/compare-spec.ts";
import { type CompareOptions, forMetrics } from "../measure/comparison/comparison.ts";
import { loadModel } from "../measure/comparison/model-file.ts";
import { columnMetrics } from "../measure/metrics/computed-metrics.ts";
import { isOfEveryRole, rolesAmong, withRoles } from "../measure/metrics/node-sets.ts";
import { mergeRunOptions, type RunOptions, readRunOptions } from "../measure/planning/options.ts";
import type { PointPlan } from "../measure/planning/plan.ts";
import { gridFactors, type PointShape } from "../measure/planning/points.ts";
import { checkGridSize } from "../measure/planning/study-size.ts";
import { ownProtocols } from "../protocols/registry.ts";
import { type Source, withSource } from "../results/origin.ts";
import { runYielding } from "../runs/yielding.ts";
import { profileOf, withOwnLengths } from "../simulation/profile.ts";
import type { Variant } from "./calibrate-study.ts";
import type { Parts, StudyDefinition } from "./study-grid.ts";
import type { StudyResult } from "./study-result.ts";
import { type Execution, type GivenExecutor, type OpenStudy, type Prepared, SweepRun } from "./sweep-run.ts";

/** Copies a study without its pending calibrations. */
function variantOf<P extends PointShape>(
  { definition, copy }: OpenStudy<P>,
  ...[settings, fits, point]: Parameters<Variant>
): OpenStudy<P> {
  const { system, workload, presets } = definition.presets?.with?.(settings, fits) ?? definition;
  const axes = Object.entries(point ?? {}).map(([name, value]) => [name, [value]]);
  const alone = {
    factors: gridFactors(Object.fromEntries(axes)),
    filters: [],
    compared: [],
    modelFiles: [],
    toDerive: undefined,
    measured: [],
    skipsSimulation: false,
  };
  const fixed = { ...definition, system, workload, presets } as StudyDefinition<P>;
  return copy({ toFit: [], ...(point && alone) }, fixed);
}

/** Fits the costs of a study's pending calibrations. */
export async function fitStudy<P extends PointShape>(
  open: OpenStudy<P>,
  options: RunOptions,
): Promise<Calibration[]> {
  const { calibrate } = await import("./calibrate-study.ts");
  return calibrate(open.parts.toFit ?? [], (...given) => variantOf(open, ...given).study as never, options);
}

/** Returns the study with its fitted costs. If the signal aborts, it lacks them, but then runs no point. */
async function calibrated<P extends PointShape>(
  open: OpenStudy<P>,
  options: RunOptions,
): Promise<OpenStudy<P>> {
  try {
    return variantOf(open, {}, await fitStudy(open, options));
  } catch (error) {
    if (options.signal?.aborted) return open.copy({ toFit: [] });
    throw error;
  }
}

/** @throws UsageError unless a study has something to score without simulating */
function checkUnsimulated({ measured = [], compared }: Parts): void {
  if (measured.length === 0)
    throw new UsageError("study: simulate: false needs measurements; call withMeasurements before run");
  const unknown = compared.find(({ model }) => model.unknowns?.length);
  if (unknown !== undefined)
    throw new UsageError(`study: ${unknown.model.id} has a constant to fit, which needs the simulation`);
}

/** Returns the study with a model for each file that `compareWith` has named. */
async function withModelFiles<P extends PointShape>(open: OpenStudy<P>): Promise<OpenStudy<P>> {
  const { study, parts, copy } = open;
  const compared = [...parts.compared];
  for (const [file, options] of parts.modelFiles ?? [])
    compared.push(
      compareSpec(
        study,
        await loadModel(file),
        options as CompareOptions<P>,
        ownProtocols(),
        open.definition.units,
      ),
    );
  return copy({ modelFiles: [], compared });
}

/** Returns the study with the choice of the option `simulate`, and the other options. */
function withChoice<P extends PointShape>(open: OpenStudy<P>, options: RunOptions): Prepared<P> {
  if (typeof options?.simulate !== "boolean") return { open, options };
  const { simulate, ...others } = options;
  if (!simulate) checkUnsimulated(open.parts);
  return { open: open.copy({ skipsSimulation: !simulate }), options: others };
}

/** Removes a scenario's default crash if the options or the user's models ask for metrics that do not need it. */
function withoutNeedlessCrash<P extends PointShape>(open: OpenStudy<P>, options: RunOptions): OpenStudy<P> {
  const { definition, parts } = open;
  const predicted = parts.compared.flatMap(({ map }) => map.map(({ reference }) => reference.measure));
  const metrics = [options?.measure ?? predicted].flat();
  const first = Object.fromEntries(
    parts.factors.flatMap(({ names, values }) => names.map((name, i) => [name, values[i][0]])),
  );
  const isNeedless = metrics.length > 0 && definition.presets?.hasNeedlessCrash?.(first, metrics);
  return isNeedless ? variantOf(open, { crashAt: "none" }, []) : open;
}

/** Returns no models if the signal aborts. The run then ends as it does after any other interruption. */
async function unlessAborted<T>(
  choice: Generator<void, readonly T[]>,
  signal?: AbortSignal,
): Promise<readonly T[]> {
  try {
    return await runYielding(choice, signal);
  } catch (error) {
    if (signal?.aborted) return [];
    throw error;
  }
}

/** Applies the default machines, models, and run options of a scenario. */
async function withDefaults<P extends PointShape>(
  open: OpenStudy<P>,
  options: RunOptions,
): Promise<Prepared<P> & { readonly source?: () => Source | undefined }> {
  const { study, definition, parts, copy } = open;
  const { presets } = definition;
  if (presets === undefined || parts.defaultMachines !== undefined) return { open, options };
  checkGridSize(parts.factors, readRunOptions({ ...options, seed: 0 }));
  const { factors, compared } = parts;
  const points = study.points();
  if (presets.needsCapacities?.(points[0]) && !(await measureCapacities(study, points, options)))
    return {
      open: copy({ defaultMachines: [] }),
      options: { ...options, seed: options.seed ?? study.statedSeed },
    };
  const defaults = presets.at(points, options?.seed, options?.measure);
  const chosen = compared.length > 0 ? compared : await unlessAborted(defaults.models(), options?.signal);
  return {
    open: copy({
      defaultMachines: defaults.machines,
      hasDefaultModels: compared.length === 0,
      compared: chosen,
    }),
    options: mergeRunOptions(defaults.run, options),
    source: () => presets.source({ method: "run", options, factors, unprintable: unprintablePart(parts) }),
  };
}

/** Names the first part of a study that no command can express. */
function unprintablePart({
  skipsSimulation,
  filters,
  compared,
  toDerive,
  columns,
}: Parts): string | undefined {
  if (skipsSimulation) return "simulate: false";
  if (filters.length > 0) return "filter";
  if (columns !== undefined) return "withColumn";
  return compared.length > 0 || toDerive ? "compareWith" : undefined;
}

/** Replaces a metric of every role, such as `utilization(role=*)`, with one for each role of the study's systems. */
function withEachRole<P extends PointShape>({ open, options }: Prepared<P>): Prepared<P> {
  const names = [options?.measure ?? []].flat();
  if (!names.some(isOfEveryRole)) return { open, options };
  const { study } = open;
  const points = study.points().map((at) => ({ system: study.systemAt(at), workload: study.workloadAt(at) }));
  return { open, options: { ...options, measure: withRoles(names, rolesAmong(points)) } };
}

/** Returns the study whose models are compared on the metrics that it measures. */
function withMetrics<P extends PointShape>(open: OpenStudy<P>, options: RunOptions): OpenStudy<P> {
  const { study } = open;
  const measures = readRunOptions(options).measures ?? [...columnMetrics(), ...mainQuantityOf(study)];
  const compared = study.compared.map((spec) => forMetrics(spec, measures));
  return compared.every((spec, i) => spec === study.compared[i]) ? open : open.copy({ compared });
}

/** Gives a study of a built system the run lengths that the system declares. A scenario supplies its own. */
function withLengths<P extends PointShape>(
  { study, definition }: OpenStudy<P>,
  options: RunOptions,
): RunOptions {
  const mayDeclare =
    !definition.presets && ownProtocols().some(({ protocol }) => profileOf(protocol).declared.length > 0);
  const [point] = mayDeclare ? study.points() : [];
  return point ? withOwnLengths(options, study.systemAt(point)) : options;
}

function runSweep<P extends PointShape>(
  { open, options }: Prepared<P>,
  execution: Execution,
): Promise<StudyResult<P>> {
  return new SweepRun(withMetrics(open, options)).run(withLengths(open, options), execution);
}

/** Implements `Study.runWith`. Each step of the preparation returns a copy of the study. */
export async function runStudy<P extends PointShape>(
  open: OpenStudy<P>,
  options: RunOptions,
  given: GivenExecutor,
  onPlanned: (plans: readonly PointPlan[]) => void,
): Promise<StudyResult<P>> {
  const execution = { given, onPlanned, started: new Date() };
  // Until the first await, an error's stack still has the exact place of the user's call.
  const loaded = open.parts.modelFiles?.length ? await withModelFiles(open) : open;
  const chosen = withChoice(loaded, options);
  const fitted = open.parts.toFit?.length ? await calibrated(chosen.open, chosen.options) : chosen.open;
  const preset = await withDefaults(withoutNeedlessCrash(fitted, chosen.options), chosen.options);
  const named = withEachRole(preset);
  const result = open.parts.toDerive
    ? await (await import("./closed-study.ts")).runWithClosedForms(runSweep, named, execution)
    : await runSweep(named, execution);
  return withSource(result, preset.source?.());
}
