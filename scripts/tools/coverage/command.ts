/** `npm run coverage`: measures how often confidence intervals contain a known true value. */

import { existsSync } from "node:fs";
import { UsageError } from "../../../lib/core/errors.ts";
import { readParameter } from "../../../lib/core/settings/parameters.ts";
import { columns, significant } from "../../../lib/core/terminal-text.ts";
import { saveFile } from "../../../lib/files/output-folder.ts";
import { studyRuns } from "../../../lib/measure/estimation/single-run.ts";
import { openBackend } from "../../../lib/runs/backends.ts";
import { processors } from "../../../lib/runs/builtin.ts";
import { fileLines } from "../../cli/commands/file-list.ts";
import { checkOutputFile } from "../../cli/commands/output-paths.ts";
import { progressOf } from "../../cli/commands/progress.ts";
import { readOn, readWorkers } from "../../cli/commands/run-flags.ts";
import type { Terminal } from "../../cli/commands/terminal.ts";
import { type CountedCoverage, countedCoverageTable, measureCountedCoverage } from "./counted-coverage.ts";
import { differenceCoverageTable, measureDifferenceCoverage } from "./difference-coverage.ts";
import {
  type Coverage,
  type CoverageOptions,
  coverageTable,
  LOADS,
  measureCoverage,
  readCoverage,
  studiesIn,
} from "./interval-coverage.ts";

export interface CoverageFlags {
  readonly seeds: string;
  readonly loads: string;
  readonly counted?: true;
  readonly differences?: true;
  readonly out?: string;
  readonly resume?: true;
  readonly on?: string;
  readonly workers?: string;
  readonly quiet?: boolean;
}

/** A coverage table as text and as CSV, or null if the command was interrupted before any result. */
type Measured = { readonly lines: readonly string[]; readonly csv: string } | null;

/** Measures coverage and prints the table. With `--out`, also writes it as CSV. */
export async function coverage(terminal: Terminal, flags: CoverageFlags): Promise<number> {
  const rule = { dimension: "one", integer: true, min: 1, max: 1e5, meaning: "studies" } as const;
  const seeds = readParameter("coverage", "seeds", flags.seeds, rule, true) as number;
  const loads = readLoads(flags);
  const on = readOn("coverage", flags.on);
  checkOutputFile(flags.out);
  const earlier = readEarlier(flags);
  const workers = readWorkers("coverage", flags.workers) ?? processors();
  const backend = await openBackend({ work: studyRuns, on, workers, isShort: false, journal: null });
  const progress = progressOf(terminal, flags.quiet ?? false);
  const options = {
    seeds,
    executor: backend.executor,
    signal: terminal.signal,
    progress: (fraction: number, text: string) => progress.update(fraction, text),
  };
  const measured = await (flags.differences
    ? differenceCoverage({ ...options, on })
    : flags.counted
      ? eventCoverage(options)
      : latencyCoverage({ ...options, loads, earlier })
  ).finally(() => {
    progress.end();
    return backend.close();
  });
  if (measured === null) return 1;
  terminal.out(`${measured.lines.join("\n")}\n`);
  if (flags.out !== undefined) {
    saveFile(flags.out, measured.csv);
    terminal.out(`${fileLines([flags.out]).join("\n")}\n`);
  }
  return 0;
}

function readEarlier({ resume, out, counted, differences }: CoverageFlags): Coverage[] {
  if (!resume) return [];
  if (out === undefined || counted || differences)
    throw new UsageError(
      "coverage: --resume needs --out, and cannot be combined with --counted or --differences",
    );
  return existsSync(out) ? readCoverage(out) : [];
}

function readLoads({ loads: text, counted, differences }: CoverageFlags): number[] {
  if (counted && differences)
    throw new UsageError("coverage: --counted cannot be combined with --differences");
  if ((counted || differences) && text !== LOADS.join())
    throw new UsageError(
      `coverage: --loads cannot be combined with --${counted ? "counted" : "differences"}, got ${text}`,
    );
  return text.split(",").map((word) => {
    const known = LOADS.find((load) => String(load) === word.trim());
    if (known !== undefined) return known;
    throw new UsageError(`coverage: each load must be one of ${LOADS.join(", ")}, got ${word}`);
  });
}

async function latencyCoverage(options: CoverageOptions): Promise<Measured> {
  const rows = await measureCoverage(options);
  return rows.length === 0 ? null : { lines: latencyLines(rows), csv: coverageTable(rows) };
}

async function eventCoverage(options: Omit<CoverageOptions, "loads">): Promise<Measured> {
  const rows = await measureCountedCoverage(options);
  return rows.length === 0 ? null : { lines: eventLines(rows), csv: countedCoverageTable(rows) };
}

async function differenceCoverage(
  options: Parameters<typeof measureDifferenceCoverage>[0],
): Promise<Measured> {
  const rows = await measureDifferenceCoverage(options);
  const lines = [
    "Coverage of 95% confidence intervals for a change in M/M/1 response time, with default settings",
    ...columns([
      ["change", "load", "statistic", "studies", "covered", "too low", "too high"],
      ...rows.map(({ change, load, statistic, intervals, covered, tooLow }) =>
        [
          change,
          load,
          statistic,
          intervals,
          percent(covered / intervals),
          tooLow,
          intervals - covered - tooLow,
        ].map(String),
      ),
    ]),
  ];
  return rows.length === 0 ? null : { lines, csv: differenceCoverageTable(rows) };
}

const percent = (share: number): string => `${significant(100 * share, 3)}%`;

const latencyLines = (rows: readonly Coverage[]): string[] => [
  "Coverage of 95% confidence intervals for M/M/1 response time, with default study settings",
  ...columns([
    [
      "load",
      "statistic",
      "studies",
      "covered",
      "too low",
      "too high",
      "half-width",
      "not steady",
      "requests per study",
    ],
    ...rows.map((row) => [
      String(row.load),
      row.statistic,
      String(row.intervals),
      percent(row.covered / row.intervals),
      String(row.tooLow),
      String(row.intervals - row.covered - row.tooLow),
      `± ${percent(row.halfWidth)}`,
      String(row.without),
      String(Math.round(row.requests / studiesIn(row))),
    ]),
  ]),
];

const eventLines = (rows: readonly CountedCoverage[]): string[] => [
  "Coverage of 95% confidence intervals for event fractions and rates, with 20 short runs per study",
  ...columns([
    ["metric", "true value", "studies", "covered", "too low", "too high", "no events"],
    ...rows.map((row) => [
      row.measure,
      percent(row.truth),
      String(row.intervals),
      percent(row.covered / row.intervals),
      String(row.tooLow),
      String(row.intervals - row.covered - row.tooLow),
      String(row.noneSeen),
    ]),
  ]),
];
