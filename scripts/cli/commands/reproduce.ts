/**
 * `protolab reproduce [TABLE…]`: compares Protolab's results with reference numbers and prints a verdict for
 * each.
 */
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { readParameter } from "../../../lib/core/settings/parameters.ts";
import { columns, paragraph, significant } from "../../../lib/core/terminal-text.ts";
import type { ReproducedCase, Reproduction } from "../../../lib/evidence/published/case.ts";
import { EVIDENCE_KINDS, evidenceOf } from "../../../lib/evidence/published/evidence.ts";
import { reproductionsOf } from "../../../lib/evidence/published/index.ts";
import { REPRODUCE_SEED, reproducePublished } from "../../../lib/evidence/published/reproduce.ts";
import {
  readReproducedTable,
  reproducedTable,
  withTablesReplaced,
} from "../../../lib/evidence/published/reproduced-table.ts";
import { classify, GROUPS, tally } from "../../../lib/evidence/published/tally.ts";
import { checksumBeforeReading, saveDocument, saveFile } from "../../../lib/files/output-folder.ts";
import { publishedTable } from "../../../lib/input/published-table.ts";
import { fileLines } from "./file-list.ts";
import { checkOutputFile } from "./output-paths.ts";
import { progressOf } from "./progress.ts";
import { readOn, readWorkers } from "./run-flags.ts";
import type { Terminal } from "./terminal.ts";

export interface ReproduceFlags {
  readonly list?: boolean;
  readonly effort: string;
  readonly out?: string;
  readonly update?: string;
  readonly on?: string;
  readonly workers?: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

/** Reproduces the tables in order and prints every case. */
export async function reproduce(
  terminal: Terminal,
  tables: readonly string[],
  flags: ReproduceFlags,
): Promise<number> {
  const chosen = reproductionsOf(tables);
  const rule = { dimension: "one", integer: true, min: 1, max: 1000, meaning: "factor" } as const;
  const effort = readParameter("reproduce", "effort", flags.effort, rule, true) as number;
  const workers = readWorkers("reproduce", flags.workers) ?? availableParallelism();
  const on = readOn("reproduce", flags.on);
  const { out, update } = flags;
  checkOutputFile(out);
  // Reject a missing or malformed file before minutes of simulation.
  if (update !== undefined) readReproducedTable(update);
  checkOutputFile(update);
  if (flags.list) return list(terminal, chosen, flags.json ?? false);
  const progress = progressOf(terminal, flags.quiet ?? false);
  const all: ReproducedCase[] = [];
  try {
    await reproducePublished(tables, {
      effort,
      workers,
      on,
      signal: terminal.signal,
      progress: (fraction, table) => progress.update(fraction, table),
      finished(table, cases) {
        progress.end();
        all.push(...cases);
        const reproduction = chosen.find((one) => one.table === table) as Reproduction;
        if (!flags.json) terminal.out(`${tableText(reproduction, cases, terminal.width).join("\n")}\n\n`);
      },
    });
  } finally {
    progress.end();
    // Save and print the finished tables even after Ctrl-C.
    if (out !== undefined && all.length > 0) saveFile(out, reproducedTable(all));
    if (update !== undefined && all.length > 0) updateFile(update, all);
    if (flags.json) terminal.out(`${JSON.stringify(all, null, 2)}\n`);
  }
  if (flags.json) return 0;
  terminal.out(`${[summary(all), ...byEvidence(all)].join("\n")}\nseed ${REPRODUCE_SEED}\n`);
  const written = [out, update].filter((path) => path !== undefined);
  if (written.length > 0) terminal.out(`${fileLines(written).join("\n")}\n`);
  return 0;
}

/** Replaces the cases of some tables in a file. Keeps its line endings, so that a diff shows only those cases. */
function updateFile(path: string, fresh: readonly ReproducedCase[]): void {
  const read = checksumBeforeReading(path);
  const text = reproducedTable(withTablesReplaced(readReproducedTable(path), fresh));
  saveDocument(
    path,
    readFileSync(path, "utf8").includes("\r\n") ? text : text.replaceAll("\r\n", "\n"),
    read,
  );
}

function list(terminal: Terminal, chosen: readonly Reproduction[], json: boolean): number {
  const rows = chosen.map(({ table, tried }) => ({
    table,
    tried,
    tolerance: publishedTable(table).tolerance,
    evidence: evidenceOf(publishedTable(table)).kind,
  }));
  if (json) terminal.out(`${JSON.stringify(rows, null, 2)}\n`);
  else
    terminal.out(
      `${columns(rows.map(({ table, evidence, tried }) => [table, evidence, tried])).join("\n")}\n`,
    );
  return 0;
}

function tableText(
  { table, tried }: Reproduction,
  cases: readonly ReproducedCase[],
  width: number,
): string[] {
  const { source, status, tolerance } = publishedTable(table);
  const runs = cases.find(({ runRange }) => runRange !== undefined)?.runRange?.runs;
  const ifRanged = (text: string): string[] => (runs === undefined ? [] : [text]);
  const rows = cases.map((one) => [
    one.case,
    one.measure,
    number(one.published),
    ourText(one),
    ...ifRanged(rangeText(one)),
    one.tolerance === 0 ? "exact" : `± ${significant(one.tolerance, 3)}`,
    one.verdict,
    noteMark(cases, one),
  ]);
  const noteTexts = notesOf(cases);
  const indent = 5 + String(noteTexts.length).length;
  const notes = noteTexts.flatMap((note, i) => paragraph(`  (${i + 1})`, note, indent, width));
  return [
    table,
    ...paragraph("  source", source, 13, width),
    ...paragraph("  status", `${status}; tolerance ${tolerance}`, 13, width),
    ...paragraph("  compared", tried, 13, width),
    ...evidenceText(table, width),
    ...columns([
      ["case", "metric", "published", "Protolab", ...ifRanged("single runs"), "tolerance", "verdict", ""],
      ...rows,
    ]).map((line) => `  ${line}`),
    ...(runs === undefined
      ? []
      : paragraph(
          "",
          `single runs: the range of ${runs} simulated runs that are as long as the measurement; * marks a measurement outside it`,
          2,
          width,
        )),
    ...notes,
  ];
}

function evidenceText(table: string, width: number): string[] {
  const { kind, exceptions, caveats } = evidenceOf(publishedTable(table));
  const kinds = [
    EVIDENCE_KINDS[kind],
    ...exceptions.map((one) => `cases with "${one.text}": ${EVIDENCE_KINDS[one.kind]}`),
  ];
  return [
    ...paragraph("  evidence", kinds.join("; "), 13, width),
    ...caveats.flatMap((one) => paragraph("  caveat", `${one.kind}: ${one.text}`, 13, width)),
  ];
}

const number = (value: number): string => String(Number(value.toPrecision(10)));

/** Formats Protolab's value. A simulated value includes its 95% confidence interval. */
function ourText({ ours, low, high }: ReproducedCase): string {
  return low === high && ours === low
    ? number(ours)
    : `${significant(ours, 5)} (${significant(low, 5)} to ${significant(high, 5)})`;
}

function rangeText({ runRange, published }: ReproducedCase): string {
  if (runRange === undefined) return "";
  const { low, high } = runRange;
  return `${significant(low, 4)} to ${significant(high, 4)}${published < low || published > high ? " *" : ""}`;
}

function notesOf(cases: readonly ReproducedCase[]): string[] {
  return [...new Set(cases.flatMap(({ note }) => (note === undefined ? [] : [note])))];
}

function noteMark(cases: readonly ReproducedCase[], { note }: ReproducedCase): string {
  return note === undefined ? "" : `(${notesOf(cases).indexOf(note) + 1})`;
}

function summary(cases: readonly ReproducedCase[]): string {
  const count = (verdict: ReproducedCase["verdict"]): number =>
    cases.filter((one) => one.verdict === verdict).length;
  const tables = new Set(cases.map(({ table }) => table)).size;
  const calibrated = count("calibration");
  const besides =
    calibrated > 0 ? `; ${calibrated} more were used for calibration and do not count as evidence` : "";
  return `${cases.length - calibrated} numbers from ${tables} ${tables === 1 ? "table" : "tables"}: ${count("agrees")} agree, ${count("differs")} differ, ${count("undecided")} undecided${besides}`;
}

/** Breaks down the verdicts by kind of evidence, using the same groups as the manual. */
function byEvidence(cases: readonly ReproducedCase[]): string[] {
  const classified = classify(cases);
  const lines = Object.entries(GROUPS).flatMap(([title, belongs]) => {
    const { agree, counted, constant } = tally(classified.filter(belongs));
    return counted === 0 ? [] : [`  ${title}: ${agree} of ${counted} agree (constant baseline: ${constant})`];
  });
  const { fitted, repeated } = tally(classified);
  return fitted + repeated === 0
    ? lines
    : [...lines, `  not counted: ${fitted} fitted, ${repeated} repeated`];
}
