/**
 * `npm run policies [POLICY…]`: compares simulated load-balancing policies with their models and with each
 * other.
 */

import { UsageError } from "../../../lib/core/errors.ts";
import { readParameter } from "../../../lib/core/settings/parameters.ts";
import { columns, paragraph, significant } from "../../../lib/core/terminal-text.ts";
import { saveFile } from "../../../lib/files/output-folder.ts";
import type { Interval } from "../../../lib/statistics/interval.ts";
import { fileLines } from "../../cli/commands/file-list.ts";
import { checkOutputFile } from "../../cli/commands/output-paths.ts";
import { progressOf } from "../../cli/commands/progress.ts";
import { readWorkers } from "../../cli/commands/run-flags.ts";
import type { Terminal } from "../../cli/commands/terminal.ts";
import { policyGrid } from "./policy-grid.ts";
import type { Grid, GridRow, OrderRow } from "./run-grid.ts";

export interface PolicyFlags {
  readonly servers: string;
  readonly loads: string;
  readonly effort: string;
  readonly messages?: boolean;
  readonly out?: string;
  readonly workers?: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

/** Simulates every combination of policy, server count, and load, and prints the results. */
export async function policies(
  terminal: Terminal,
  names: readonly string[],
  flags: PolicyFlags,
): Promise<number> {
  const rule = { dimension: "one", above: 0, max: 1000, meaning: "factor" } as const;
  checkOutputFile(flags.out);
  const progress = progressOf(terminal, flags.quiet ?? false);
  const workers = readWorkers("policies", flags.workers);
  const grid = await policyGrid({
    policies: names,
    servers: readNumbers("servers", flags.servers),
    loads: readNumbers("loads", flags.loads),
    effort: readParameter("policies", "effort", flags.effort, rule, true) as number,
    messages: flags.messages ?? false,
    ...(workers === undefined ? {} : { workers }),
    signal: terminal.signal,
    progress: (fraction, text) => progress.update(fraction, text),
  }).finally(() => progress.end());
  if (flags.out !== undefined && grid.rows.length > 0) saveFile(flags.out, `${csvLines(grid).join("\n")}\n`);
  if (flags.json) terminal.out(`${JSON.stringify(grid, null, 2)}\n`);
  else {
    const written = flags.out === undefined || grid.rows.length === 0 ? [] : fileLines([flags.out]);
    terminal.out(`${[...text(grid, terminal.width), ...written].join("\n")}\n`);
  }
  return 0;
}

/** Parses a comma-separated list of numbers. `policyGrid` validates their values. */
function readNumbers(option: string, words: string): number[] {
  return words.split(",").map((word) => {
    const value = Number(word);
    if (word.trim() === "" || Number.isNaN(value))
      throw new UsageError(`policies: ${option} must be a list of numbers, got ${word}`);
    return value;
  });
}

const intervalText = ({ mean, low, high }: Interval): string =>
  `${significant(mean, 5)} (${significant(low, 5)} to ${significant(high, 5)})`;

function text({ rows, orders, complete, points }: Grid, width: number): string[] {
  const stopped = complete ? [] : [`stopped: ${rows.length} of ${points} points are finished`];
  if (rows.length === 0) return stopped;
  const notes = [...new Set([...rows.map(noteOf), ...orders.map((order) => order.note ?? "")])].filter(
    (note) => note !== "",
  );
  const mark = (note: string): string => (note === "" ? "" : `(${notes.indexOf(note) + 1})`);
  return [
    "Mean response time, in multiples of the mean service time, with 95% confidence intervals",
    ...columns([
      ["policy", "servers", "load", "simulated", "theory", "", "tolerance", "error", "verdict", ""],
      ...rows.map((row) => [
        row.policy,
        String(row.servers),
        String(row.load),
        intervalText(row.simulated),
        ...theoryCells(row),
        row.verdict ?? "no model",
        mark(row.verdict === "agrees" ? "" : noteOf(row)),
      ]),
    ]),
    ...orderLines(orders, mark),
    ...notes.flatMap((note, i) => paragraph(`(${i + 1})`, note, 4, width)),
    ...summary(rows, orders),
    ...stopped,
  ];
}

function orderLines(orders: readonly OrderRow[], mark: (note: string) => string): string[] {
  if (orders.length === 0) return [];
  return [
    "",
    "Expected rankings (first is no slower than second), tested on identical arrivals and service times",
    ...columns([
      ["first", "second", "servers", "load", "first minus second", "verdict", "source", ""],
      ...orders.map((order) => [
        order.better,
        order.worse,
        String(order.servers),
        String(order.load),
        intervalText(order.difference),
        order.verdict,
        order.source,
        mark(order.verdict === "holds" ? "" : (order.note ?? "")),
      ]),
    ]),
  ];
}

const noteOf = ({ theory }: GridRow): string => (theory.kind === "formula" ? (theory.note ?? "") : "");

function theoryCells({ theory, simulated, tolerance }: GridRow): string[] {
  if (theory.kind === "orders") return ["", "", "", ""];
  if (theory.kind === "bounds")
    return [`${significant(theory.low, 5)} to ${significant(theory.high, 5)}`, theory.what, "none", ""];
  const error = `${(100 * (simulated.mean / theory.time - 1)).toFixed(1)}%`;
  return [significant(theory.time, 5), theory.what, `${100 * tolerance}%`, error];
}

function summary(rows: readonly GridRow[], orders: readonly OrderRow[]): string[] {
  const counted = (words: readonly string[]): string =>
    [...new Set(words)].map((word) => `${word} ${words.filter((one) => one === word).length}`).join(", ");
  return [
    "",
    `${rows.length} points: ${counted(rows.map(({ verdict }) => verdict ?? "no model"))}`,
    ...(orders.length === 0
      ? []
      : [`${orders.length} rankings: ${counted(orders.map(({ verdict }) => verdict))}`]),
  ];
}

function csvLines({ rows, orders }: Grid): string[] {
  const header = "policy,other,servers,load,mean_services,low,high,theory_low,theory_high,tolerance,verdict";
  const lines = rows.map(({ policy, servers, load, simulated: s, theory, tolerance, verdict }) => {
    const [low, high] =
      theory.kind === "bounds"
        ? [theory.low, theory.high]
        : theory.kind === "formula"
          ? [theory.time, theory.time]
          : ["", ""];
    return [policy, "", servers, load, s.mean, s.low, s.high, low, high, tolerance, verdict ?? ""].join();
  });
  const pairs = orders.map(({ better, worse, servers, load, difference: d, verdict }) =>
    [better, worse, servers, load, d.mean, d.low, d.high, "", 0, "", verdict].join(),
  );
  return [header, ...lines, ...pairs];
}
