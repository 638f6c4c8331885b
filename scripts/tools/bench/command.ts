/** `npm run bench`: compares the simulator's speed with other simulation engines on this machine. */
import { readParameter } from "../../../lib/core/settings/parameters.ts";
import { columns, significant } from "../../../lib/core/terminal-text.ts";
import { fileLines } from "../../cli/commands/file-list.ts";
import { checkOutputFile } from "../../cli/commands/output-paths.ts";
import { progressOf } from "../../cli/commands/progress.ts";
import type { Terminal } from "../../cli/commands/terminal.ts";
import { type BenchRow, runBench } from "./run-bench.ts";
import { workloadsNamed } from "./workloads.ts";

export interface BenchFlags {
  readonly runs?: string;
  readonly quick?: boolean;
  readonly out?: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

/** Runs the workloads and prints each engine's median rate and its ratio to the baseline. */
export async function bench(
  terminal: Terminal,
  workloads: readonly string[],
  flags: BenchFlags,
): Promise<number> {
  const rule = { dimension: "one", integer: true, min: 1, max: 1000, meaning: "measured rounds" } as const;
  checkOutputFile(flags.out);
  const progress = progressOf(terminal, flags.quiet ?? false);
  const rows = await runBench({
    only: workloads,
    signal: terminal.signal,
    progress: (done, text) => progress.update(done, text),
    note: (text) => progress.note(text),
    ...(flags.runs === undefined
      ? {}
      : { runs: readParameter("bench", "runs", flags.runs, rule, true) as number }),
    ...(flags.quick ? { quick: true } : {}),
    ...(flags.out === undefined ? {} : { out: flags.out }),
  }).finally(() => progress.end());
  if (flags.json) terminal.out(`${JSON.stringify(rows, null, 2)}\n`);
  else
    terminal.out(`${[...benchLines(rows), ...closingLines(terminal, rows, workloads, flags)].join("\n")}\n`);
  return 0;
}

/** Returns the closing lines: the number of finished workloads if interrupted, and the output file if any. */
function closingLines(
  { signal }: Terminal,
  rows: readonly BenchRow[],
  workloads: readonly string[],
  { out }: BenchFlags,
): string[] {
  const finished = new Set(rows.map(({ workload }) => workload)).size;
  const stopped = `stopped: ${finished} of ${workloadsNamed(workloads).length} workloads are finished`;
  return [
    ...(signal.aborted ? [stopped] : []),
    ...(out === undefined || rows.length === 0 ? [] : fileLines([out])),
  ];
}

function benchLines(rows: readonly BenchRow[]): string[] {
  if (rows.length === 0) return [];
  const cells = rows.map((row) => [
    row.workload,
    row.engine,
    significant(row.rate, 3),
    row.unit,
    rangeText(row.spread),
    significant(row.ratio, 3),
    rangeText(row.ratioSpread),
    row.baseline,
    String(row.runs),
    row.note ?? "",
  ]);
  const heads = ["workload", "engine", "median", "unit", "range", "ratio", "ratio range", "baseline", "runs"];
  if (rows.some(({ note }) => note !== undefined)) heads.push("notes");
  const measured = workloadsNamed(rows.map(({ workload }) => workload));
  return [...columns([heads, ...cells]), "", ...measured.map(({ name, settings }) => `${name}: ${settings}`)];
}

const rangeText = ([least, most]: readonly [number, number]): string =>
  `${significant(least, 3)} to ${significant(most, 3)}`;
