/** Submits the parts of a study as Slurm job arrays, and records the job IDs in the study's folder. */

import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import {
  type ArrayJob,
  ArraySizeError,
  type ArrayState,
  quoted,
  readJob,
  stateOfArray,
  submitArray,
} from "../../runs/slurm.ts";
import { inParts, journalOf, savePartsFile } from "./parts-folder.ts";

/** A job array whose task `i` simulates part `offset + i`. */
export interface PartsJob extends ArrayJob {
  readonly offset: number;
}

/** The inputs of `submitParts`. */
export interface Submission {
  readonly folder: string;
  /** Absolute path of `protolab.mjs`. */
  readonly program: string;
  /** Name of the study. */
  readonly name: string;
  /** Numbers of the parts that have missing runs. */
  readonly unfinished: readonly number[];
  /** Total number of parts. */
  readonly parts: number;
  /** Maximum number of parts that run concurrently, or undefined for no limit. */
  readonly atOnce: number | undefined;
  /** Additional `sbatch` arguments from the user. */
  readonly words: readonly string[];
  /** Receives a warning if Slurm rejects some parts after accepting others. */
  readonly warn: (line: string) => void;
}

/**
 * Maximum number of times that a failed part is requeued. Preemptions and node failures do not count toward
 * this limit, because Slurm itself requeues the part in those cases.
 */
const RETRIES = 2;

/**
 * Returns the shell script that each array task runs.
 *
 * Slurm never runs the same task twice concurrently, so an existing journal lock is left over from a failed
 * node and can be removed. The script requeues by array ID and task index, because `SLURM_JOB_ID` may refer
 * to the whole array.
 */
const scriptOf = ({ folder, parts, program }: Submission, offset: number): string => `#!/bin/sh
# Generated and submitted by "protolab sweep". Each array task simulates one of the study's ${parts} parts.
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
  # SIGTERM is not a failure. Slurm requeues the task unless it was canceled or reached its time limit.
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

/**
 * Name of the file that lists the Slurm job arrays submitted for a study folder. Each line has `ID` or
 * `ID;CLUSTER`. If the array's task 0 simulates a part other than part 0, the line ends with that part's
 * number.
 */
const JOBS_FILE = "job";

/** Returns the jobs that were most recently submitted for a folder. */
export function recordedJobs(folder: string): PartsJob[] {
  const note = inParts(folder, JOBS_FILE);
  if (!existsSync(note)) return [];
  return readFileSync(note, "utf8")
    .split("\n")
    .flatMap((line) => {
      const [job = "", offset = "0"] = line.split(" ");
      const read = readJob(job);
      return read === undefined ? [] : [{ ...read, offset: Number(offset) }];
    });
}

const recordJobs = (folder: string, jobs: readonly PartsJob[]): string =>
  savePartsFile(
    folder,
    JOBS_FILE,
    jobs
      .map(({ id, cluster, offset }) => {
        const job = cluster === undefined ? id : `${id};${cluster}`;
        return offset === 0 ? `${job}\n` : `${job} ${offset}\n`;
      })
      .join(""),
  );

/** Returns the numbers of the parts that are running or pending in any of the jobs. */
export async function stateOfJobs(jobs: readonly PartsJob[]): Promise<ArrayState> {
  const states: ArrayState[] = [];
  // Query sequentially to limit the load on the Slurm controller.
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

/** Returns a shell command that applies a Slurm program to the jobs, such as `scancel 41 42`. */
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
 * Submits the unfinished parts as one job array, or as several if part numbers exceed Slurm's MaxArraySize
 * (1001 by default).
 *
 * @throws DataError with Slurm's message if no array is accepted
 */
export async function submitParts(submission: Submission): Promise<PartsJob[]> {
  const { folder, unfinished } = submission;
  // Create the journals now. On a network file system, a file that another node creates may take a while to
  // appear.
  for (const part of unfinished) closeSync(openSync(journalOf(folder, part), "a"));
  const highestPart = Math.max(...unfinished);
  for (let size = Number.POSITIVE_INFINITY; ; size = nextSize(size, highestPart)) {
    try {
      return await submitBlocks(submission, size);
    } catch (error) {
      if (!(error instanceof ArraySizeError) || nextSize(size, highestPart) < 10) throw error;
    }
  }
}

/**
 * Returns the next smaller job array size to try. The size is a power of ten. A part's number, which names
 * its log file, is then a fixed prefix followed by the zero-padded task index.
 */
const nextSize = (size: number, highestPart: number): number =>
  size === Number.POSITIVE_INFINITY ? 10 ** Math.floor(Math.log10(highestPart)) : size / 10;

/** Submits one array for each block of `size` part numbers. */
async function submitBlocks(submission: Submission, size: number): Promise<PartsJob[]> {
  const { folder, unfinished, atOnce, warn } = submission;
  const offsets = [...new Set(unfinished.map((part) => offsetOf(part, size)))];
  const jobs: PartsJob[] = [];
  for (const offset of offsets) {
    const parts = unfinished.filter((part) => offsetOf(part, size) === offset);
    try {
      jobs.push(
        await submitBlock(submission, parts, offset, size, atOnce === undefined ? [] : jobs.slice(-1)),
      );
    } catch (error) {
      if (jobs.length === 0) throw error;
      const missing = unfinished.filter((part) => part >= parts[0]).length;
      warn(
        `${(error as Error).message}; ${missing} parts were not submitted, so run the same command again later to submit them`,
      );
      break;
    }
    recordJobs(folder, jobs);
  }
  return jobs;
}

/** Returns the offset of the array that contains a part. */
const offsetOf = (part: number, size: number): number =>
  size === Number.POSITIVE_INFINITY ? 0 : Math.floor(part / size) * size;

/**
 * Submits one job array.
 *
 * @param after jobs that must finish first. Slurm limits concurrency per array, so arrays must be chained to
 *   keep an overall limit.
 */
async function submitBlock(
  submission: Submission,
  parts: readonly number[],
  offset: number,
  size: number,
  after: readonly PartsJob[],
): Promise<PartsJob> {
  const { folder, name, atOnce, words } = submission;
  const scriptName = offset === 0 ? "slurm.sh" : `slurm-${offset}.sh`;
  const script = savePartsFile(folder, scriptName, scriptOf(submission, offset));
  const logFolder = resolve(inParts(folder, "")).replaceAll("%", "%%");
  // For example, task 7 of the array with offset 3000 writes 3007.log.
  const log = offset === 0 ? "%a" : `${offset / size}%${Math.log10(size)}a`;
  const tasks = parts.map((part) => part - offset);
  const job = await submitArray(script, tasks, atOnce, [
    `--job-name=${name}`,
    `--output=${logFolder}/${log}.log`,
    "--open-mode=append",
    "--requeue",
    ...after.map(({ id }) => `--dependency=afterany:${id}`),
    ...words,
  ]);
  return { ...job, offset };
}
