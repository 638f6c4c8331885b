/** Implements `Study.derive`: derives a model, validates it, and checks it at the user's own settings. */

import { Derivation, type DerivationParts, type OperatingPoint } from "../analyses/derive/derivation.ts";
import { deriveForecast } from "../analyses/derive/derive-forecast.ts";
import { type PerRequest, perRequestOf } from "../analyses/derive/per-request.ts";
import { withProbeBackend } from "../analyses/derive/probe-backend.ts";
import { screenedOf } from "../analyses/derive/screen-job.ts";
import { largestMiss, siteLatencies, siteRuns } from "../analyses/derive/sites.ts";
import { percent, type Validation, validationOf } from "../analyses/derive/summary.ts";
import { distributionFrom } from "../core/distributions.ts";
import { checkNames } from "../core/errors.ts";
import { checkNumber } from "../core/settings/parameters.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { formatQuantity } from "../core/units.ts";
import type { Warning } from "../core/warning.ts";
import { type WarningCode, warningOf } from "../core/warning-codes.ts";
import { type Graphs, graphsOf } from "../derive/causal/graph.ts";
import { breaksCapacity, kindsOf, lastingTargets } from "../derive/causal/machines.ts";
import { NoStructure } from "../derive/causal/replay.ts";
import { type Prediction, predict } from "../derive/causal/sampling.ts";
import { definitionOf, modelOf } from "../derive/print/definition.ts";
import { causalDefinition, geographyFormula, isUneven, withoutSyncWait } from "../derive/print/geography.ts";
import { UNLIMITED_RATE } from "../derive/terms/limits.ts";
import type { JobBackend } from "../derive/trace/jobs.ts";
import { type Subject, subjectOf } from "../derive/trace/subject.ts";
import { type GeneralForms, generalBasis, generalForms, ownValues } from "../derive/waits/general-forms.ts";
import { LATENCY_TOLERANCE, validate } from "../derive/waits/validation.ts";
import type { AnyModel } from "../formula/model-types.ts";
import type { IdlePart } from "../measure/planning/idle-machines.ts";
import { checkListeners, type JobOptions, readWorkers } from "../measure/planning/job-options.ts";
import type { RunOptions } from "../measure/planning/options.ts";
import type { PointShape } from "../measure/planning/points.ts";
import { forecast, type Watch } from "../measure/progress/forecast.ts";
import { runCounter } from "../measure/progress/progress.ts";
import { unrepresented } from "../protocols/declarations.ts";
import { faultText } from "../results/fault-text.ts";
import { factsSince, withResultOrigin } from "../results/origin.ts";
import type { StudyRow } from "../results/row.ts";
import { yieldToEventLoop } from "../runs/yielding.ts";
import type { Interval } from "../statistics/interval.ts";
import { Study } from "./study.ts";

/** Options of `Study.derive`. */
export interface DeriveOptions extends Omit<JobOptions, "on" | "journal"> {
  /** The operating point. A parameter that is not given has its first swept value. */
  readonly at?: PointShape;
  /** Seed for the sampled points and their runs. Defaults to 1. */
  readonly seed?: number;
}

const OPTIONS: readonly (keyof DeriveOptions)[] = [
  "seed",
  "workers",
  "warn",
  "onProgress",
  "progress",
  "signal",
];
/** Typical number of steps in a derivation. The exact number is not known in advance, so progress is an estimate. */
const USUAL_STEPS = 400;

/** A setting without effect is no error here. It simply does not appear in the formulas. */
const ANY_PART: readonly IdlePart[] = ["egress", "ingress", "disk", "payload"];

const UNKNOWN_CAPACITY: Warning = warningOf(
  "unknown-capacity",
  "the capacity formula assumes identical, healthy nodes whose cores share all work, so it does not apply to yours",
);

/** Seconds after which clients give up on the requests that a permanent crash loses during the warm-up. */
const CLIENT_TIMEOUT = 10;

/** Simulates the user's own system, with everything that the formula ignores. */
export async function simulated(
  system: SystemSpec,
  workload: WorkloadSpec,
  seed: number,
  options: DeriveOptions,
  watch: Watch | null,
  runs: Partial<RunOptions> = {},
): Promise<{
  readonly row: StudyRow;
  readonly latency: Interval | null;
  readonly warnings: readonly Warning[];
}> {
  const { workers = 1, signal, warn } = options;
  const crashes = system.faults?.some(
    (one) => one.fault === "crash" && lastingTargets(system, one).length > 0,
  );
  const { rows, warnings } = await new Study(
    { system, workload: crashes ? { ...workload, timeout: workload.timeout ?? CLIENT_TIMEOUT } : workload },
    { factors: [], filters: [], compared: [], defaultMachines: ANY_PART },
  ).runWith(
    {
      seed,
      workers,
      precision: 0.02,
      maxRuns: 10,
      progress: false,
      ...runs,
      ...(signal && { signal }),
      ...(warn && { warn }),
    },
    watch,
  );
  signal?.throwIfAborted();
  return {
    row: rows[0],
    latency: rows[0].state === "unstable" ? null : (rows[0].measures.commitLatency ?? null),
    warnings,
  };
}

export function ignoredFeatures(model: AnyModel, system: SystemSpec, workload: WorkloadSpec): string[] {
  const { cpu, disk, faults = [] } = system;
  const varies = (specs: readonly (SystemSpec["cpu"]["send"] | undefined)[]): boolean =>
    specs.some((spec) => spec !== undefined && distributionFrom(spec).variance > 0);
  const isCausal = "commitPath" in model.inputs;
  return [
    ...unrepresented(model, system, workload).map((name) =>
      isCausal && name === "unequal machines" ? `${name} in W and the capacity` : name,
    ),
    ...(varies([cpu.send, cpu.receive, cpu.request, cpu.reply, isCausal ? undefined : cpu.delay])
      ? ["the spread of CPU times"]
      : []),
    ...(!isCausal && varies([disk?.fsync]) ? ["the spread of fsync times"] : []),
    ...(faults.some((one) => !isCausal || lastingTargets(system, one).length === 0)
      ? ["faults"]
      : faults.length > 0
        ? ["faults in W and the capacity"]
        : []),
  ];
}

export function warningsOf(
  at: OperatingPoint,
  validation: Validation,
  ignored: readonly string[],
): Warning[] {
  const { commitLatency, simulated: seen, error, rate, utilization } = at;
  const time = (seconds: number): string => formatQuantity(seconds, "time");
  const warnings: Warning[] = [];
  const assume = (code: WarningCode, message: string): number => warnings.push(warningOf(code, message));
  if (utilization !== null && utilization >= 1) {
    const message = `the request rate is ${percent(utilization)} of the derived capacity`;
    warnings.push(warningOf("above-capacity", message, { fraction: utilization }));
  }
  if (!validation.fits)
    assume(
      "unconfirmed-latency",
      `the derived latency is within ${percent(validation.tolerance)} at only ${validation.within} of ${validation.total} unseen points`,
    );
  if (!validation.capacity.fits)
    assume("unconfirmed-capacity", "the derived capacity was not confirmed by simulation");
  const ignoresWindow = ignored.includes("TCP window") || ignored.includes("packet loss");
  if (ignored.length > 0)
    assume(
      ignoresWindow ? "ignored-window" : "ignored-features",
      `the formula ignores ${ignored.join(", ")}`,
    );
  if (seen !== null && error !== null && Math.abs(error) > LATENCY_TOLERANCE)
    assume(
      "formula-differs",
      `at your settings, the formula gives ${time(commitLatency as number)}, but the simulation gives ${time(seen.mean)}`,
    );
  if (rate === null)
    assume(
      "closed-loop",
      "closed-loop clients have no request rate, so the formula was not evaluated for them",
    );
  else if (utilization !== null && utilization > 0.8 && utilization < 1)
    assume("high-utilization", `your utilization of ${percent(utilization)} is above the validated 80%`);
  return warnings;
}

/** Validates the options, and returns the seed. */
export function checkedSeed(
  options: DeriveOptions,
  where = "derive",
  own: readonly string[] = ["at"],
): number {
  checkNames(where, "option", Object.getOwnPropertyNames(options), [...own, ...OPTIONS]);
  checkListeners(where, options);
  readWorkers(where, options.workers);
  return checkNumber(where, "seed", options.seed ?? 1, {
    dimension: "one",
    integer: true,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
  });
}

/** Sets up the progress line and the notice of a long derivation. Two forecasts share that one notice. */
function progressOf(name: string, options: DeriveOptions) {
  const counter = runCounter(name, 100, options);
  let steps = 0;
  let isTold = false;
  const announce = (notice: string): void => {
    if (!isTold) counter.announce(notice);
    isTold = true;
  };
  const ahead = deriveForecast(name, announce);
  const watch: Watch = (executor) => forecast(executor, { name, announce, isDerivation: true }).executor;
  const pause = async (): Promise<void> => {
    ahead.step();
    counter.finished(1 + Math.floor(98 * Math.tanh(++steps / USUAL_STEPS)));
    await yieldToEventLoop();
    options.signal?.throwIfAborted();
  };
  return { counter, ahead, watch, pause };
}

interface Causal {
  readonly prediction: Prediction;
  readonly graphs: Graphs;
}

/** Learns the formula for any geography, if the system needs it. `caveats` says why it gives no latency. */
function learnCausal(subject: Subject): { readonly causal: Causal | null; readonly caveats: string[] } {
  const { system, workload } = subject;
  if (!isUneven(system)) return { causal: null, caveats: [] };
  try {
    const graphs = graphsOf(system, workload);
    const prediction = predict(system, workload, graphs);
    const stuck =
      "with these faults, some requests have no path to a reply, so recovery needs a timeout or is impossible; use simulate to see which";
    return { causal: { prediction, graphs }, caveats: prediction.commit.mean === Infinity ? [stuck] : [] };
  } catch (error) {
    if (!(error instanceof NoStructure)) throw error;
    return { causal: null, caveats: [`the formula uses the mean of all delays, because ${error.message}`] };
  }
}

/** Builds the model, and compares it with the simulation of the user's own system. */
function checkedModel(
  forms: GeneralForms,
  evidence: string,
  causal: Causal | null,
  own: Awaited<ReturnType<typeof simulated>> | null,
): Pick<DerivationParts, "definition" | "model" | "at" | "geography"> {
  const { structure } = forms.basis;
  const { subject } = structure.screened;
  const { system, workload } = subject;
  const formulas = kindsOf(workload).flatMap(([kind]) =>
    causal ? geographyFormula(subject, causal.graphs, kind, structure.near) : [],
  );
  const rate = "rate" in workload.arrivals ? workload.arrivals.rate : null;
  const values = ownValues(causal ? withoutSyncWait(forms) : forms);
  const { capacity } = values;
  const utilization = (rate ?? 0) / capacity;
  const wait = utilization < 1 ? values["wait"] : Infinity;
  const latency = causal ? causal.prediction.commit.mean + wait : values["commitLatency"];
  const predicted = rate === null || utilization >= 1 || latency === Infinity ? null : latency;
  const isKnown = !breaksCapacity(system);
  const at: OperatingPoint = {
    commitLatency: predicted,
    capacity: isKnown && capacity <= UNLIMITED_RATE ? capacity : null,
    rate,
    utilization: isKnown && rate !== null ? utilization : null,
    simulated: own?.latency ?? null,
    error: own?.latency && predicted ? own.latency.mean / predicted - 1 : null,
  };
  const definition = causal ? causalDefinition(forms, evidence, formulas) : definitionOf(forms, evidence);
  const parts = { definition, model: modelOf(definition), at };
  if (causal === null) return parts;
  const { prediction } = causal;
  const sites = siteLatencies(system, workload, prediction, own?.row ?? null, wait);
  return {
    ...parts,
    geography: {
      formulas,
      sites,
      placement: system.network.placement.map((site) => system.network.sites[site]),
      faults: (system.faults ?? []).filter((one) => lastingTargets(system, one).length > 0).map(faultText),
      hasDisk: system.disk !== null,
      needsTimeout: prediction.commit.mean === Infinity,
      miss: largestMiss(sites),
    },
  };
}

/**
 * Derives a model of a system.
 *
 * @throws DomainError if the system has no clients, or if its requests get no reply
 */
export async function deriveFrom(
  system: SystemSpec,
  workload: WorkloadSpec,
  options: DeriveOptions,
): Promise<Derivation> {
  const started = new Date();
  const seed = checkedSeed(options);
  const { counter, ahead, watch, pause } = progressOf(`derive ${system.protocol}`, options);
  const derive = async (backend: JobBackend): Promise<Derivation> => {
    const subject = subjectOf(system, workload, { seed, pause, backend });
    const rate = "rate" in workload.arrivals ? workload.arrivals.rate : null;
    const { causal, caveats } = learnCausal(subject);
    const runs = causal ? siteRuns(system, workload) : {};
    // Simulate the user's system first, so that a mistake in it is reported at once.
    const own =
      rate === null || causal?.prediction.commit.mean === Infinity
        ? null
        : await simulated(system, workload, seed, options, watch, runs);
    const screened = await screenedOf(subject);
    ahead.idle(screened.behavior);
    const basis = await generalBasis(screened);
    ahead.loaded();
    const forms = await generalForms(basis);
    const validation = validationOf(await validate(forms));
    const parts = checkedModel(forms, validation.text, causal, own);
    const warnings = [
      ...[parts.geography?.miss ?? [], caveats].flat().map((message) => warningOf("formula-caveat", message)),
      ...(breaksCapacity(system) ? [UNKNOWN_CAPACITY] : []),
      ...warningsOf(parts.at, validation, ignoredFeatures(parts.model, system, workload)),
      ...(own?.warnings ?? []),
    ];
    const result = new Derivation({ ...parts, forms, validation, warnings, seed });
    counter.finished(100);
    return withResultOrigin(result, {
      name: "derivation",
      facts: factsSince(started, { seed, workers: backend.workers }),
      cases: [{ system, workload }],
    });
  };
  return withProbeBackend("derive", [system.protocol], options, derive).finally(() => counter.end());
}

/** Derives only the load formulas and the capacity, and simulates both. */
export async function perRequestFrom(
  system: SystemSpec,
  workload: WorkloadSpec,
  options: DeriveOptions,
): Promise<PerRequest> {
  const started = new Date();
  const seed = checkedSeed(options);
  const { counter, pause } = progressOf(`derive ${system.protocol}`, options);
  try {
    const result = await perRequestOf(subjectOf(system, workload, { seed, pause }));
    counter.finished(100);
    return withResultOrigin(result, {
      name: "per-request",
      facts: factsSince(started, { seed, workers: 1 }),
      cases: [{ system, workload }],
    });
  } finally {
    counter.end();
  }
}
