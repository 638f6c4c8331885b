/** `protolab sweep`: runs a sweep of named systems, or the study that a file exports, whole or in parts. */

import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { UsageError } from "../../../lib/core/errors.ts";
import { readParameter } from "../../../lib/core/settings/parameters.ts";
import { readSettings } from "../../../lib/core/settings/setting-texts.ts";
import { quoted } from "../../../lib/core/shell-word.ts";
import { readPart } from "../../../lib/measure/execution/part.ts";
import { mergeRunOptions, type RunOptions } from "../../../lib/measure/planning/options.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { findProtocol } from "../../../lib/protocols/index.ts";
import { loadUserModule } from "../../../lib/runs/code/user-module.ts";
import { isDescriptionFile } from "../../../lib/scenario/deployment.ts";
import { readSeed } from "../../../lib/scenario/settings/run-settings.ts";
import { studyOf, withModels, withSettings } from "../../../lib/scenario/sweep-plan.ts";
import { initParts, journalOf } from "../../../lib/study/backends/parts-folder.ts";
import { isStudy, loadStudyFile, type StudyFile } from "../../../lib/study/backends/study-file.ts";
import { checkOutputFolder } from "./output-paths.ts";
import { progressOf } from "./progress.ts";
import { readOn, readWorkers } from "./run-flags.ts";
import { runStudy, type StudyRun } from "./run-study.ts";
import { fileForParts, type NamedSweepFlags, readModels, readSweep, scriptIn } from "./sweep-by-name.ts";
import { type MeasurementFlags, measurementOptions, withMeasuredFiles } from "./sweep-measurements.ts";
import { SLURM, slurmRun, sweepOnSlurm } from "./sweep-on-slurm.ts";
import type { Terminal } from "./terminal.ts";

export interface SweepFlags extends NamedSweepFlags, MeasurementFlags {
  readonly printScript?: boolean;
  readonly by?: string;
  readonly seed?: string;
  readonly precision?: string;
  readonly controlVariate?: true;
  readonly on?: string;
  readonly workers?: string;
  readonly out?: string;
  readonly journal?: string;
  readonly part?: string;
  readonly parts?: string;
  readonly maxRunning?: string;
  readonly slurm?: string;
  readonly quiet?: boolean;
  readonly verbose?: true;
  readonly why?: true;
  readonly json?: boolean;
}

/** Hint printed when `--out` is not given. */
const NO_FILES_HINT = "More: --verbose, --model derived, --out FOLDER (report and charts)";

/** The seed and run options given on the command line. */
export interface RunArguments {
  readonly seed: number | null;
  readonly options: Partial<Pick<RunOptions, "precision" | "controlVariate" | "on" | "workers" | "part">>;
}

function readFlags(flags: SweepFlags): RunArguments {
  const seed = readSeed("sweep", flags.seed);
  const workers = readWorkers("sweep", flags.workers);
  const on = flags.on === SLURM ? undefined : readOn("sweep", flags.on, [SLURM]);
  const precision = flags.precision === undefined ? undefined : readPrecision(flags.precision);
  if (flags.part !== undefined) readPart("sweep", flags.part);
  checkOutputFolder(flags.out);
  return {
    seed,
    options: {
      ...(precision === undefined ? {} : { precision }),
      ...(flags.controlVariate ? { controlVariate: true } : {}),
      ...(on === undefined ? {} : { on }),
      ...(workers === undefined ? {} : { workers }),
      ...(flags.part === undefined ? {} : { part: flags.part as `${number}/${number}` }),
    },
  };
}

/** Runs a sweep, prints its table, and writes its files. After Ctrl-C, the finished points are kept. */
export async function sweep(terminal: Terminal, target: string, flags: SweepFlags): Promise<number> {
  const { measurements = [], calibrate = [] } = flags;
  // Check these flags now, because parts and scripts never read them.
  measurementOptions(flags);
  const [flag, call] =
    calibrate.length > 0
      ? ["calibrate", "calibrate(…)"]
      : ["measurements", `withMeasurements(${JSON.stringify(measurements[0])})`];
  if (
    measurements.length + calibrate.length > 0 &&
    (flags.on === SLURM || flags.part !== undefined || flags.printScript)
  )
    throw new UsageError(
      `sweep: --${flag} cannot be combined with --part, --on slurm, or --print-script; add .${call} to the study in a file`,
    );
  if (!(await namesSystems(target, flags))) return sweepFile(terminal, target, flags);
  const plan = await readSweep(target, flags);
  if (flags.printScript) {
    const {
      seed,
      options: { on, workers, part, ...options },
    } = readFlags(flags);
    terminal.out(scriptIn(".", plan, seed === null ? options : { seed, ...options }));
    return 0;
  }
  const { seed } = plan.settings;
  if (seed !== undefined && flags.seed !== undefined)
    throw new UsageError("sweep: seed must be set once, got it twice");
  const given = seed === undefined ? flags : { ...flags, seed };
  const { out, on, part } = flags;
  checkOutputFolder(out);
  const file = out !== undefined && (on === SLURM || part !== undefined) ? fileForParts(out, plan) : "sweep";
  return sweepStudy(terminal, file, given, async () => ({ study: studyOf(plan), run: {} }));
}

/** Implements `fit SYSTEM COSTS --to METRIC=VALUE`, which is a calibrated sweep of one point. */
export function fitCosts(
  terminal: Terminal,
  [system, costs, ...set]: readonly string[],
  { to, ...flags }: SweepFlags & { readonly to?: string },
): Promise<number> {
  const [metric] = Object.keys(readSettings("fit", "--to", [String(to)]));
  const { seed, ...others } = readSettings("fit", "each setting", set);
  const settings = Object.entries({ measure: metric, ...others }).map((pair) => pair.join("="));
  return sweep(terminal, system, {
    ...flags,
    seed: seed ?? "1",
    set: settings,
    calibrate: [`${costs} to ${to}`],
  });
}

/**
 * Whether the target is a list of systems rather than a study file. An existing file counts as a protocol
 * only if `--over` or `--calibrate` is given and the file exports no study.
 */
async function namesSystems(
  target: string,
  { design = [], over = [], fault = [], model = [], calibrate = [], by, out }: SweepFlags,
): Promise<boolean> {
  if (design.length > 0) return true;
  if (target === "")
    throw new UsageError("sweep: the target is missing: systems such as raft,zab, a study file, or --design");
  const isNamed = findProtocol(target) !== undefined || productIndex.has(target) || isDescriptionFile(target);
  if (!isNamed && existsSync(target))
    return over.length + calibrate.length > 0 && !Object.values(await loadUserModule(target)).some(isStudy);
  if (
    isNamed &&
    over.length + fault.length + model.length + calibrate.length === 0 &&
    (by ?? out) === undefined
  )
    throw new UsageError(
      `sweep: --over is missing: a setting of ${target} and its values, such as rate=500/s,1000/s`,
    );
  return isNamed || over.length > 0 || target.includes(",");
}

function sweepFile(terminal: Terminal, file: string, flags: SweepFlags): Promise<number> {
  const { fault = [], printScript, on, part, out } = flags;
  const set = readSettings("sweep", "--set", flags.set ?? []);
  const over = readSettings("sweep", "--over", flags.over ?? []);
  if (fault.length > 0 || printScript)
    throw new UsageError("sweep: --fault and --print-script need the name of a system, got a study file");
  if (
    Object.keys({ ...set, ...over }).length + (flags.model?.length ?? 0) > 0 &&
    (on === SLURM || (part !== undefined && out !== undefined))
  )
    throw new UsageError(
      `sweep: --model, --set, and --over cannot be used when a study file runs in parts; put the settings in ${file}`,
    );
  return sweepStudy(terminal, file, flags, async () => {
    const loaded = await loadStudyFile(file);
    const { study: swept, run } = withSettings(loaded.study, set, over);
    const systems = flags.model?.length ? swept.points().flatMap(({ system }) => system ?? []) : [];
    const study = withModels(swept, await readModels(flags, [...new Set(systems)].map(String)));
    return { study, run: mergeRunOptions(loaded.run, run) };
  });
}

/**
 * Runs a study locally, as one part, or on Slurm.
 *
 * @param file the name for errors, and the file from which parts and Slurm tasks load the study
 */
async function sweepStudy(
  terminal: Terminal,
  file: string,
  flags: SweepFlags,
  load: () => Promise<Pick<StudyFile, "study" | "run">>,
): Promise<number> {
  const stated = readFlags(flags);
  const progress = progressOf(terminal, flags.quiet ?? false);
  const { out, json, verbose, journal } = flags;
  if (flags.on === SLURM) return sweepOnSlurm(terminal, slurmRun(file, flags, stated));
  for (const [name, value] of Object.entries({
    slurm: flags.slurm,
    parts: flags.parts,
    "max-running": flags.maxRunning,
  }))
    if (value !== undefined) throw new UsageError(`sweep: --${name} needs --on slurm`);
  if (flags.part !== undefined && out !== undefined) {
    const { part, into } = await preparePart(terminal, file, out, flags, stated);
    const hint = `Part ${flags.part} is saved in ${into}. When all parts are done, run: npx protolab collect ${quoted(out)}`;
    await runStudy(terminal, progress, { file, ...part, json, verbose, hint });
    return 0;
  }
  const { endingAtOnce = (work) => work() } = terminal;
  const { study: loaded, run } = await endingAtOnce(load);
  const study = withMeasuredFiles(loaded, flags);
  const seed = stated.seed ?? run.seed;
  const apart = (["part", "journal"] as const).find((name) => flags[name] !== undefined);
  if (apart !== undefined && seed === undefined) throw needsSeed(apart);
  const used = seed ?? randomInt(2 ** 47);
  if (seed === undefined) progress.note(`seed ${used} (chosen)`);
  const options = { ...run, seed: used, ...stated.options, ...(journal === undefined ? {} : { journal }) };
  await runStudy(terminal, progress, {
    file,
    study,
    options: flags.simulate === false ? { ...options, simulate: false } : options,
    score: flags.score ?? flags.simulate === false,
    out,
    json,
    verbose,
    why: flags.why,
    hint: NO_FILES_HINT,
  });
  return 0;
}

/** Prepares one part of a study, and returns it with the path of its journal in the shared output folder. */
async function preparePart(
  { endingAtOnce = (work) => work() }: Terminal,
  file: string,
  folder: string,
  flags: SweepFlags,
  { seed, options }: RunArguments,
): Promise<{ readonly part: Pick<StudyRun, "study" | "options">; readonly into: string }> {
  if (flags.journal !== undefined)
    throw new UsageError(
      "sweep: --journal cannot be combined with --part and --out, which already keep a journal in the output folder",
    );
  const { number, of } = readPart("sweep", flags.part);
  const { study, options: savedOptions } = await endingAtOnce(() =>
    initParts(folder, file, {
      parts: of,
      ...(seed === null ? {} : { seed }),
      ...(options.precision === undefined ? {} : { precision: options.precision }),
      ...(options.controlVariate ? { controlVariate: true } : {}),
      chooseSeed: () => {
        throw needsSeed("part");
      },
    }),
  );
  const into = journalOf(folder, number);
  return { part: { study, options: { ...savedOptions, ...options, journal: into } }, into };
}

const needsSeed = (flag: string): UsageError =>
  new UsageError(
    `sweep: --${flag} needs --seed or a seed in the study file, because saved runs can be reused only with the same seed`,
  );

function readPrecision(text: string): number {
  const rule = { dimension: "one", above: 0, below: 1, meaning: "precision" } as const;
  return readParameter("sweep", "precision", text, rule, true) as number;
}
