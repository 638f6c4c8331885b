/** Submits Slurm job arrays with `sbatch` and monitors them with `squeue`. */
import { execFile } from "node:child_process";
import { DataError } from "../core/errors.ts";

/** The unfinished tasks of a job array. */
export interface ArrayState {
  readonly running: readonly number[];
  readonly waiting: readonly number[];
  /** The reasons that Slurm gives for why tasks are still waiting, such as `Priority` or `Resources`. */
  readonly reasons: readonly string[];
}

/** A submitted job array. */
export interface ArrayJob {
  readonly id: string;
  /** The cluster that `--clusters` selected. Undefined for the local cluster. */
  readonly cluster?: string;
}

/** The output of a Slurm command, and its error message if it failed. */
interface CommandResult {
  readonly out: string;
  readonly failure: string | undefined;
}

/** Timeout for a Slurm command, in milliseconds. */
const COMMAND_TIMEOUT_MS = 60_000;

/**
 * Matches the `SLURM_*` environment variables that are needed to connect to Slurm. All other `SLURM_*`
 * variables are removed, because they describe an enclosing job or change the commands' output.
 */
const CONNECTION_VARIABLES = /^SLURM_(CONF|CONF_SERVER|JWT|SACK\w*|UMASK|CLUSTERS)$/;
/**
 * `SBATCH_*` variables that would conflict with Protolab's options or make `sbatch` block. Others, such as
 * the partition and the account, are left to the user.
 */
const CONFLICTING_VARIABLES =
  /^SBATCH_(ARRAY_INX|DEBUG|ERROR|IGNORE_PBS|INPUT|JOB_NAME|NO_REQUEUE|OPEN_MODE|OUTPUT|REQUEUE|WAIT)$/;

/** Returns the environment without the variables that would change the behavior of `sbatch` or `squeue`. */
export function slurmEnvironment(given: NodeJS.ProcessEnv = process.env): NodeJS.ProcessEnv {
  const isKept = (name: string): boolean =>
    name.startsWith("SLURM_")
      ? CONNECTION_VARIABLES.test(name)
      : !name.startsWith("SQUEUE_") && !CONFLICTING_VARIABLES.test(name);
  return Object.fromEntries(Object.entries(given).filter(([name]) => isKept(name)));
}

/**
 * Runs a Slurm command.
 *
 * @param clusters whether to honor `SLURM_CLUSTERS`, as job submission does
 */
function runSlurm(program: string, words: readonly string[], clusters: boolean): Promise<CommandResult> {
  const env = slurmEnvironment();
  if (!clusters) delete env["SLURM_CLUSTERS"];
  return new Promise((resolve, reject) => {
    execFile(program, words, { env, timeout: COMMAND_TIMEOUT_MS, maxBuffer: 2 ** 28 }, (error, out, err) => {
      if (error?.code === "ENOENT")
        reject(
          new DataError(
            `slurm: ${program} was not found on PATH; submit from a machine that has Slurm installed`,
          ),
        );
      else resolve({ out, failure: error === null ? undefined : errorMessageOf(program, err, error) });
    });
  });
}

/** Joins the lines of Slurm's error output. The specific reason, such as the name of a limit, may be in any of them. */
function errorMessageOf(program: string, err: string, { message }: Error): string {
  const lines = err.split("\n").filter((line) => /\S/.test(line) && !/^Try "/.test(line));
  const reasons = (lines.length > 0 ? lines : message.split("\n", 1)).map((line) =>
    line.replace(`${program}: error: `, "").replace(`${program}: `, "").trim(),
  );
  return [...new Set(reasons)].join("; ");
}

/** Formats task numbers in Slurm's range syntax, such as `1-3,7`. */
export function arrayOf(numbers: readonly number[]): string {
  const ranges: [number, number][] = [];
  for (const number of numbers) {
    const last = ranges.at(-1);
    if (last !== undefined && last[1] === number - 1) last[1] = number;
    else ranges.push([number, number]);
  }
  return ranges.map(([from, to]) => (from === to ? `${from}` : `${from}-${to}`)).join(",");
}

/** Thrown when a task number exceeds Slurm's `MaxArraySize`. */
export class ArraySizeError extends DataError {}

/**
 * Submits a script as a job array.
 *
 * @param atOnce maximum number of tasks that run at once, or undefined for no limit
 * @param words additional arguments for `sbatch`
 * @throws ArraySizeError if a task number exceeds the cluster's limit
 * @throws DataError, with Slurm's message, if the submission fails for another reason
 */
export async function submitArray(
  script: string,
  tasks: readonly number[],
  atOnce: number | undefined,
  words: readonly string[],
): Promise<ArrayJob> {
  const limit = atOnce === undefined ? "" : `%${atOnce}`;
  const { out, failure } = await runSlurm(
    "sbatch",
    ["--parsable", `--array=${arrayOf(tasks)}${limit}`, ...words, script],
    true,
  );
  const job = readJob(out);
  if (failure === undefined && job !== undefined) return job;
  const Refusal = /invalid job array/i.test(failure ?? "") ? ArraySizeError : DataError;
  throw new Refusal(`slurm: sbatch failed: ${failure ?? `expected a job ID, got ${JSON.stringify(out)}`}`);
}

/** Parses the output of `sbatch --parsable`, such as `41` or `41;CLUSTER`. */
export function readJob(text: string): ArrayJob | undefined {
  const [, id, cluster] = /^(\d+)(?:;(\S+))?\s*$/m.exec(text) ?? [];
  return id === undefined ? undefined : { id, ...(cluster === undefined ? {} : { cluster }) };
}

/**
 * Returns the unfinished tasks of a job array.
 *
 * @throws DataError, with Slurm's message, if `squeue` fails
 */
export async function stateOfArray({ id, cluster }: ArrayJob): Promise<ArrayState> {
  // `--all` includes jobs in hidden partitions.
  const { out, failure } = await runSlurm(
    "squeue",
    [
      "--noheader",
      "--all",
      "--array",
      ...(cluster === undefined ? [] : [`--clusters=${cluster}`]),
      `--jobs=${id}`,
      "--format=%K|%T|%r",
    ],
    false,
  );
  // An invalid job ID is not an error, because Slurm forgets a job a few minutes after it ends.
  if (failure !== undefined && !/invalid job id/i.test(failure))
    throw new DataError(`slurm: squeue could not get the state of job ${id}: ${failure}`);
  const tasks = out.split("\n").flatMap((line) => {
    const [, number, state, reason] = /^(\d+)\|(\w+)\|(.*)$/.exec(line) ?? [];
    // In a federation, copies of the job on other clusters are listed as revoked.
    return number === undefined || state === "REVOKED" ? [] : [{ number: Number(number), state, reason }];
  });
  const waiting = tasks.filter(({ state }) => /^(PENDING|REQUEUE|RESV_DEL_HOLD|SPECIAL_EXIT)/.test(state));
  return {
    running: tasks.filter((task) => !waiting.includes(task)).map(({ number }) => number),
    waiting: waiting.map(({ number }) => number),
    reasons: [...new Set(waiting.map(({ reason }) => reason))],
  };
}

/** Splits text into words as a shell does, at whitespace outside quotes. */
export function wordsOf(text: string): string[] {
  return [...text.matchAll(/(?:[^\s"']|"[^"]*"|'[^']*')+/g)].map(([word]) =>
    word.replace(/"([^"]*)"|'([^']*)'/g, "$1$2"),
  );
}

/** Quotes text as a single shell word. */
export const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;
