/**
 * Runs the benchmark: each workload on every available engine, with each run in its own process.
 *
 * Each round runs every engine once, so a slowdown of the machine affects all engines alike. The first round
 * warms up caches and is not timed. The benchmark never fails on speed. It fails if the engines' means
 * disagree, because then they are not running the same workload.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { checkNames, DataError, DomainError, show } from "../../../lib/core/errors.ts";
import { checkNumber } from "../../../lib/core/settings/parameters.ts";
import { runProgram } from "./program.ts";
import { type Report, readReport } from "./report.ts";
import { type BenchRow, type EngineRuns, makeRows } from "./rows.ts";
import { type Command, commandOf, type Missing, ROOT } from "./tools.ts";
import { type Engine, type Workload, workloadsNamed } from "./workloads.ts";

export type { BenchRow } from "./rows.ts";

export interface BenchOptions {
  /** Workload names, or `all` for every workload. Defaults to W1, W2, and W3. */
  readonly only?: readonly string[];
  /** Number of measured rounds. Defaults to 5, or 3 with `quick`. */
  readonly runs?: number;
  /** Whether to shorten each run to one fifth of its operations. */
  readonly quick?: boolean;
  /** Path of a JSON file to write the rows to. */
  readonly out?: string;
  /** Stops the benchmark when aborted. The rows of completed workloads are still returned. */
  readonly signal?: AbortSignal;
  /** Called before each run with the overall fraction completed and a description of the run. */
  readonly progress?: (done: number, text: string) => void;
  /** Called with a message for each engine that is skipped, giving the reason. */
  readonly note?: (text: string) => void;
}

/** Locates and runs the benchmark programs. Tests substitute a fake. */
export interface World {
  command(engine: Engine): Promise<Command | Missing>;
  run(
    engine: Engine,
    command: Command,
    workload: Workload,
    operations: number,
    seed: number,
  ): Promise<Report>;
}

const KEYS = ["only", "runs", "quick", "out", "signal", "progress", "note"];
/** Timeout for one run, in milliseconds. It is generous, to allow for much slower machines. */
const RUN_TIMEOUT_MS = 300_000;
/** Minimum number of operations in a run whose length is derived from the engine's `pace`. */
const MIN_OPERATIONS = 1000;

/**
 * Runs the benchmark.
 *
 * @throws UsageError if a workload or option is unknown
 * @throws DomainError if the engines' means disagree
 * @throws DataError if one of Protolab's own programs fails
 */
export async function runBench(options: BenchOptions = {}): Promise<BenchRow[]> {
  checkNames("bench", "option", Object.getOwnPropertyNames(options), KEYS);
  const workloads = workloadsNamed(options.only ?? []);
  const rows: BenchRow[] = [];
  for (const [i, workload] of workloads.entries()) {
    const part: BenchOptions = {
      ...options,
      progress: (done, text) => options.progress?.((i + done) / workloads.length, text),
    };
    try {
      rows.push(...(await runWorkload(workload, part, realWorld(options.signal))));
    } catch (error) {
      if (options.signal?.aborted) break;
      throw error;
    }
    if (options.out !== undefined) write(options.out, rows);
  }
  return rows;
}

function write(path: string, rows: readonly BenchRow[]): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify(rows, null, 2)}\n`);
}

/** Returns a `World` that runs real programs on this machine. */
function realWorld(signal: AbortSignal | undefined): World {
  const stoppable = signal === undefined ? {} : { signal };
  return {
    command: (engine) => commandOf(engine.tool, signal),
    async run(engine, command, workload, operations, seed) {
      const words = [...command.first, ...engine.first, ...[workload.size, operations, seed].map(String)];
      const begun = performance.now();
      const result = await runProgram(command.file, words, {
        cwd: ROOT,
        timeout: RUN_TIMEOUT_MS,
        ...stoppable,
      });
      if (result.code !== 0) {
        const reason = result.err.trim().split("\n").at(-1) ?? "";
        throw new DataError(`bench: ${engine.engine}: exit code must be 0, got ${result.code} (${reason})`);
      }
      const seconds = (performance.now() - begun) / 1000;
      const report = readReport(engine.engine, result.out);
      return workload.includesStartup ? { ...report, seconds, rate: report.operations / seconds } : report;
    },
  };
}

/** Runs one workload on every available engine. */
export async function runWorkload(
  workload: Workload,
  options: BenchOptions,
  world: World,
): Promise<BenchRow[]> {
  const runs = checkNumber("bench", "runs", options.runs ?? (options.quick ? 3 : 5), {
    dimension: "one",
    integer: true,
    min: 1,
    max: 1000,
  });
  if (workload.measure !== undefined) return workload.measure(runs, options);
  const candidates: { engine: Engine; command: Command; name: string; runs: Report[] }[] = [];
  for (const engine of workload.engines) {
    const command = await world.command(engine);
    if ("missing" in command)
      options.note?.(`${workload.name}: skipping ${engine.engine}: ${command.missing}`);
    else candidates.push({ engine, command, name: nameOf(engine, command), runs: [] });
  }
  if (candidates.length === 0)
    throw new DomainError(`bench: ${workload.name} must have at least one available engine, got none`);
  // Peak memory needs only one run and no warm-up.
  const rounds = workload.reading === "peak" ? 1 : runs + 1;
  for (let round = 0; round < rounds; round++) {
    for (const [i, candidate] of [...candidates].entries()) {
      const { engine, command, name } = candidate;
      const done = (round * candidates.length + i) / (rounds * candidates.length);
      options.progress?.(done, `${workload.name} ${name}, run ${round + 1} of ${rounds}`);
      try {
        const operations = operationsOf(workload, engine, options);
        candidate.runs.push(await world.run(engine, command, workload, operations, round + 1));
      } catch (error) {
        // Skip a third-party or browser engine that fails its first run. Any other failure is a bug.
        if (!(error instanceof DataError) || round > 0 || isOurs(engine)) throw error;
        options.note?.(`${workload.name}: skipping ${name}: ${error.message}`);
        candidates.splice(candidates.indexOf(candidate), 1);
      }
    }
  }
  const measured = candidates.map(
    ({ name, runs }): EngineRuns =>
      runs.length === 1
        ? { engine: name, warmUp: null, measured: runs }
        : { engine: name, warmUp: runs[0], measured: runs.slice(1) },
  );
  return makeRows(workload, measured);
}

const isOurs = ({ tool }: Engine): boolean => tool.kind === "typescript" && !tool.inBrowser;

function nameOf(engine: Engine, command: Command): string {
  if (command.version === undefined) return engine.engine;
  // Insert the version: "ns-3 map scheduler" becomes "ns-3 3.37 map scheduler".
  const [first, ...rest] = engine.engine.split(" ");
  return [first, command.version, ...rest].join(" ");
}

function operationsOf(workload: Workload, engine: Engine, options: BenchOptions): number {
  const whole = workload.operations ?? engine.pace * (engine.length ?? 1);
  if (!Number.isFinite(whole))
    throw new DomainError(`bench: pace must be a number, got ${show(engine.pace)}`);
  // Never shorten a memory benchmark, because the memory limit is defined for a full-length run.
  const share = options.quick && workload.reading !== "peak" ? whole / 5 : whole;
  // Apply the minimum only if the operation count was derived from the engine's speed. A workload may
  // deliberately specify very few operations, such as 8 table builds.
  return Math.max(workload.operations === undefined ? MIN_OPERATIONS : 1, Math.round(share));
}
