/**
 * `protolab sweep --on slurm`: submits a sweep's parts as a Slurm job array, waits for it, and merges the
 * results.
 */

import { randomInt } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { DataError, UsageError } from "../../../lib/core/errors.ts";
import { readParameter } from "../../../lib/core/settings/parameters.ts";
import { type ArrayState, wordsOf } from "../../../lib/runs/slurm.ts";
import { initParts, type PartsRequest, type StudyInParts } from "../../../lib/study/backends/parts-folder.ts";
import { type Inventory, takeInventory } from "../../../lib/study/backends/parts-inventory.ts";
import {
  commandFor,
  type PartsJob,
  recordedJobs,
  stateOfJobs,
  submitParts,
} from "../../../lib/study/backends/slurm-jobs.ts";
import { type CollectFlags, collect } from "./collect.ts";
import { PROGRAM } from "./program-path.ts";
import { type Progress, progressOf } from "./progress.ts";
import type { RunArguments, SweepFlags } from "./sweep.ts";
import type { Terminal } from "./terminal.ts";

/** A sweep to run on Slurm. */
export interface SlurmRun {
  readonly file: string;
  /** Output folder. The compute nodes must see it at the same path. */
  readonly folder: string;
  readonly wanted: PartsRequest;
  /** Options for `sbatch`. */
  readonly words: readonly string[];
  /** Maximum number of parts that run at once, or undefined for no limit. */
  readonly maxRunning: number | undefined;
  readonly flags: Omit<CollectFlags, "finish" | "out" | "workers">;
}

/** The value of `--on` that selects Slurm. */
export const SLURM = "slurm";

const MAX_PARTS = 100_000;

/** `sbatch` options that users may not pass, with the reason for each. */
const RESERVED_OPTIONS: Readonly<Record<string, string>> = {
  array: "Protolab creates one array task per part; use --parts and --max-running instead",
  parsable: "Protolab already sets it",
  "test-only": "no job would be submitted",
  wait: "Protolab already waits for the job",
  wrap: "Protolab supplies the job script",
};
const SHORT: Readonly<Record<string, string>> = { a: "array", W: "wait" };

/**
 * Splits `--slurm` into `sbatch` arguments.
 *
 * @throws UsageError for a reserved option
 */
function readSbatchOptions(text: string): string[] {
  const words = wordsOf(text);
  for (const word of words) {
    const [, long, short = ""] = /^--([a-z-]+)|^-([a-zA-Z])/.exec(word) ?? [];
    const name = long ?? SHORT[short];
    if (name !== undefined && Object.hasOwn(RESERVED_OPTIONS, name))
      throw new UsageError(
        `sweep: --slurm must not include --${name}, got ${word}: ${RESERVED_OPTIONS[name]}`,
      );
  }
  return words;
}

/** Parses and validates the flags of a sweep on Slurm. */
export function slurmRun(file: string, flags: SweepFlags, stated: RunArguments): SlurmRun {
  const { out: folder, quiet, json } = flags;
  if (folder === undefined)
    throw new UsageError("sweep: --on slurm needs --out, a folder shared with the compute nodes");
  for (const name of ["part", "journal"] as const)
    if (flags[name] !== undefined)
      throw new UsageError(
        `sweep: --on slurm cannot be combined with --${name}, because it creates its own parts and journals`,
      );
  const rule = { dimension: "one", integer: true, min: 1, max: MAX_PARTS, meaning: "parts" } as const;
  const count = (name: string, given: string | undefined): number | undefined =>
    given === undefined ? undefined : (readParameter("sweep", name, given, rule, true) as number);
  const parts = count("parts", flags.parts);
  const { seed, options } = stated;
  const { precision, controlVariate, workers } = options;
  return {
    file,
    folder,
    wanted: {
      ...(seed === null ? {} : { seed }),
      ...(precision === undefined ? {} : { precision }),
      ...(controlVariate ? { controlVariate } : {}),
      ...(parts === undefined ? {} : { parts }),
      canDealAgain: () => recordedJobs(folder).length === 0,
      chooseSeed: () => randomInt(2 ** 47),
    },
    words: [
      ...(workers === undefined ? [] : [`--cpus-per-task=${workers}`]),
      ...readSbatchOptions(flags.slurm ?? ""),
    ],
    maxRunning: count("max-running", flags.maxRunning),
    flags: { ...(quiet === undefined ? {} : { quiet }), ...(json === undefined ? {} : { json }) },
  };
}

/**
 * Submits the unfinished parts, waits for the job, and merges the results. If a job for this folder is still
 * active, it reattaches to that job instead of submitting.
 */
export async function sweepOnSlurm(terminal: Terminal, run: SlurmRun): Promise<number> {
  const { file, folder, wanted, flags } = run;
  const { endingAtOnce = (work) => work() } = terminal;
  const progress = progressOf(terminal, flags.quiet ?? false);
  const parts = await endingAtOnce(() => initParts(folder, file, wanted));
  const inventory = await takeInventory(folder, parts, terminal.signal);
  const jobs =
    inventory.unfinished.length === 0 ? [] : await findOrSubmitJobs(terminal, run, parts, inventory);
  if (jobs.length > 0) await follow(terminal, progress, jobs, parts.study.title, inventory.sizes);
  progress.end();
  if (!terminal.signal.aborted) return collect(terminal, folder, flags);
  if (jobs.length > 0)
    terminal.err(
      `${nameOf(jobs)} is still running; rerun this command to reattach, or cancel it with "${commandFor("scancel", jobs)}"\n`,
    );
  return 0;
}

/** Formats job IDs for a message, such as `job 41` or `job 41, 42`. */
const nameOf = (jobs: readonly PartsJob[]): string => `job ${jobs.map(({ id }) => id).join(", ")}`;

/** Returns the folder's active jobs, or submits the unfinished parts if there are none. */
async function findOrSubmitJobs(
  terminal: Terminal,
  { folder, words, maxRunning: atOnce, flags }: SlurmRun,
  { study, asked }: StudyInParts,
  { unfinished }: Inventory,
): Promise<readonly PartsJob[]> {
  const noted = recordedJobs(folder);
  const { running, waiting } = await stateOfJobs(noted);
  if (running.length + waiting.length > 0) return noted;
  const jobs = await submitParts({
    folder,
    program: PROGRAM,
    name: study.name,
    unfinished,
    parts: asked.parts,
    atOnce,
    words,
    warn: (line) => terminal.err(`${line}\n`),
  });
  if (!flags.quiet)
    terminal.err(
      `${nameOf(jobs)}: ${unfinished.length} of ${asked.parts} parts submitted, seed ${asked.seed}\n`,
    );
  return jobs;
}

/**
 * Initial and maximum `squeue` polling interval, in milliseconds. Frequent polling slows Slurm for all its
 * users.
 */
const MIN_POLL_MS = 500;
const MAX_POLL_MS = 15_000;

/** Shows the jobs' progress until they end or the command is interrupted. */
async function follow(
  { signal }: Terminal,
  progress: Progress,
  jobs: readonly PartsJob[],
  name: string,
  sizes: readonly number[],
): Promise<void> {
  const all = sizes.reduce((sum, size) => sum + size, 0);
  let hasWarned = false;
  for (let pause = MIN_POLL_MS; !signal.aborted; pause = Math.min(MAX_POLL_MS, pause * 1.3)) {
    const state = await stateOfJobs(jobs).catch((error: unknown) => {
      if (!hasWarned) progress.note(`${(error as Error).message}; retrying`);
      hasWarned = true;
    });
    if (state !== undefined) {
      hasWarned = false;
      const { running, waiting } = state;
      if (running.length + waiting.length === 0) return;
      throwIfHeld(jobs, state);
      const done = all - [...running, ...waiting].reduce((sum, part) => sum + sizes[part - 1], 0);
      const why = waiting.length === 0 ? "" : `, ${waiting.length} pending (${state.reasons.join(", ")})`;
      progress.update(
        done / all,
        `${name}: ${done} of ${all} points; parts: ${running.length} running${why}`,
      );
    }
    await wait(pause, undefined, { signal }).catch(() => {});
  }
}

/**
 * Throws if all remaining tasks are held, because they will not start until a user or administrator releases
 * them.
 */
function throwIfHeld(jobs: readonly PartsJob[], { running, reasons }: ArrayState): void {
  if (running.length > 0 || !reasons.every((reason) => /held/i.test(reason))) return;
  throw new DataError(
    `slurm: ${nameOf(jobs)} is held (${reasons.join(", ")}); release it with "${commandFor("scontrol release", jobs)}", and then rerun this command`,
  );
}
