/** The job arrays that simulate the parts of a study: their scripts, their submission, and the note of them in the folder. */

import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { writeAtomic } from "../../charts/atomic-file.ts";
import {
  type ArrayJob,
  ArraySizeError,
  type ArrayState,
  quoted,
  readJob,
  stateOfArray,
  submitArray,
} from "../../runs/slurm.ts";
import { inParts, journalOf } from "../results/parts-folder.ts";

/** A job array whose task `i` simulates part `offset + i`. */
export interface PartsJob extends ArrayJob {
  readonly offset: number;
}

/** What is submitted. */
export interface Submission {
  readonly folder: string;
  /** Absolute path of `protolab.mjs`. */
  readonly program: string;
  /** Name of the study. */
  readonly name: string;
  /** Parts that lack something. */
  readonly unfinished: readonly number[];
  /** All parts of the study. */
  readonly parts: number;
  /** Parts that may run at the same time; undefined for no limit. */
  readonly atOnce: number | undefined;
  /** The user's options of `sbatch`. */
  readonly words: readonly string[];
  /** Receives a line for parts that Slurm refused after it had accepted others. */
  readonly warn: (line: string) => void;
}

/** Failures after which a part is requeued. Preempted parts and those of a lost node are requeued by Slurm, and not counted. */
const RETRIES = 2;

/**
 * What a task of the array runs. Slurm runs a task once at a time, so a lock that is there is of a node that was lost. In an
 * array `SLURM_JOB_ID` may be the number of the whole array: only the number with the task's index names this task alone.
 */
const scriptOf = ({ folder, parts, program }: Submission, offset: number): string => `#!/bin/sh
# Some parts of a study, ${parts} in all. "protolab sweep" has written this and submits it.
folder=${quoted(resolve(folder))}
part=${offset === 0 ? "$SLURM_ARRAY_TASK_ID" : `$((${offset} + SLURM_ARRAY_TASK_ID))`}
failures="$folder/parts/$part.failures"
rm -f "$folder/parts/$part.journal.lock"
unset SLURM_CLUSTERS
stopped=
trap 'stopped=1' TERM
${quoted(process.execPath)} ${quoted(program)} sweep "$folder/parts/study.mjs" --part "$part/${parts}" \\
  --out "$folder" --workers "\${SLURM_CPUS_ON_NODE:-1}" --quiet && exit
code=$?
if [ -n "$stopped" ] || [ "$code" -eq 143 ]; then
  # Stopped from outside, which is no failure. Slurm requeues it, unless it was cancelled or its time is over.
  scontrol requeue Incomplete "\${SLURM_ARRAY_JOB_ID}_\${SLURM_ARRAY_TASK_ID}"
  exit $code
fi
job= count=0
[ -f "$failures" ] && read -r job count <"$failures"
[ "$job" = "$SLURM_ARRAY_JOB_ID" ] || count=0
[ "$count" -lt ${RETRIES} ] && echo "$SLURM_ARRAY_JOB_ID $((count + 1))" >"$failures" &&
  scontrol requeue "\${SLURM_ARRAY_JOB_ID}_\${SLURM_ARRAY_TASK_ID}"
exit $code
`;

/** Name of the file that lists the folder's jobs, one a line: `41`, or `41;CLUSTER`, and the offset where there is one. */
const NOTE = "job";

/** The jobs that were last submitted for a folder. */
export function notedJobs(folder: string): PartsJob[] {
  const note = inParts(folder, NOTE);
  if (!existsSync(note)) return [];
  return readFileSync(note, "utf8")
    .split("\n")
    .flatMap((line) => {
      const [job = "", offset = "0"] = line.split(" ");
      const read = readJob(job);
      return read === undefined ? [] : [{ ...read, offset: Number(offset) }];
    });
}

const noteJobs = (folder: string, jobs: readonly PartsJob[]): Promise<void> =>
  writeAtomic(
    inParts(folder, NOTE),
    jobs
      .map(({ id, cluster, offset }) => {
        const job = cluster === undefined ? id : `${id};${cluster}`;
        return offset === 0 ? `${job}\n` : `${job} ${offset}\n`;
      })
      .join(""),
  );

/** Parts of several jobs that have not ended, by their numbers in the study. */
export async function stateOfJobs(jobs: readonly PartsJob[]): Promise<ArrayState> {
  const states: ArrayState[] = [];
  // One question after the other: Slurm has others to answer.
  for (const job of jobs) {
    const { running, waiting, reasons } = await stateOfArray(job);
    const parts = (tasks: readonly number[]): number[] => tasks.map((task) => task + job.offset);
    states.push({ running: parts(running), waiting: parts(waiting), reasons });
  }
  return {
    running: states.flatMap(({ running }) => running),
    waiting: states.flatMap(({ waiting }) => waiting),
    reasons: [...new Set(states.flatMap(({ reasons }) => reasons))],
  };
}

/** The command that does something with jobs: `scancel 41 42`. */
export function commandFor(program: string, jobs: readonly PartsJob[]): string {
  const clusters = new Set(jobs.map(({ cluster }) => cluster));
  const commands = [...clusters].map((cluster) => {
    const ids = jobs.filter((job) => job.cluster === cluster).map(({ id }) => id);
    const [first, ...rest] = program.split(" ");
    return [first, ...(cluster === undefined ? [] : [`--clusters=${cluster}`]), ...rest, ...ids].join(" ");
  });
  return commands.join("; ");
}

/**
 * Submits the unfinished parts: as one array, or as several where numbers are above Slurm's limit (MaxArraySize, 1001 unless
 * an administrator changed it).
 *
 * @throws DataError with Slurm's own words where it refuses all
 */
export async function submitParts(submission: Submission): Promise<PartsJob[]> {
  const { folder, unfinished } = submission;
  // Where folders are shared over a network, a file that another node has made may be seen only after a while.
  for (const part of unfinished) closeSync(openSync(journalOf(folder, part), "a"));
  const most = Math.max(...unfinished);
  for (let size = Number.POSITIVE_INFINITY; ; size = nextSize(size, most)) {
    try {
      return await submitBlocks(submission, size);
    } catch (error) {
      if (!(error instanceof ArraySizeError) || nextSize(size, most) < 10) throw error;
    }
  }
}

/** Powers of ten: Slurm can then write the part's whole number into the name of its log. */
const nextSize = (size: number, most: number): number =>
  size === Number.POSITIVE_INFINITY ? 10 ** Math.floor(Math.log10(most)) : size / 10;

/** Submits an array for each block of this many numbers. */
async function submitBlocks(submission: Submission, size: number): Promise<PartsJob[]> {
  const { folder, unfinished, atOnce, warn } = submission;
  const offsets = [...new Set(unfinished.map((part) => startOf(part, size)))];
  const jobs: PartsJob[] = [];
  for (const offset of offsets) {
    const parts = unfinished.filter((part) => startOf(part, size) === offset);
    try {
      jobs.push(
        await submitBlock(submission, parts, offset, size, atOnce === undefined ? [] : jobs.slice(-1)),
      );
    } catch (error) {
      if (jobs.length === 0) throw error;
      const missing = unfinished.filter((part) => part >= parts[0]).length;
      warn(
        `${(error as Error).message}; ${missing} parts are not submitted: the same line submits them later`,
      );
      break;
    }
    await noteJobs(folder, jobs);
  }
  return jobs;
}

/** The number from which a part is counted in its array. */
const startOf = (part: number, size: number): number =>
  size === Number.POSITIVE_INFINITY ? 0 : Math.floor(part / size) * size;

/** @param after jobs that must end first: a limit of parts at a time holds for one array, not for several */
async function submitBlock(
  submission: Submission,
  parts: readonly number[],
  offset: number,
  size: number,
  after: readonly PartsJob[],
): Promise<PartsJob> {
  const { folder, name, atOnce, words } = submission;
  const script = inParts(folder, offset === 0 ? "slurm.sh" : `slurm-${offset}.sh`);
  await writeAtomic(script, scriptOf(submission, offset));
  const place = resolve(inParts(folder, "")).replaceAll("%", "%%");
  // With offset 3000 task 7 writes 3007.log.
  const log = offset === 0 ? "%a" : `${offset / size}%${Math.log10(size)}a`;
  const tasks = parts.map((part) => part - offset);
  const job = await submitArray(script, tasks, atOnce, [
    `--job-name=${name}`,
    `--output=${place}/${log}.log`,
    "--open-mode=append",
    "--requeue",
    ...after.map(({ id }) => `--dependency=afterany:${id}`),
    ...words,
  ]);
  return { ...job, offset };
}
