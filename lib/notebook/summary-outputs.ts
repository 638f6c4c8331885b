/** Reads a notebook's summary from its stored outputs: those that are marked as its parts, or those of a tagged cell. */

import { INNER_CHART_MIME, NARROW_MIME, PLOTLY_MIME } from "../charts/display-symbols.ts";
import { escapeHtml } from "../core/html-text.ts";
import { joined, type MultilineText, type Notebook, type Output } from "./notebook-file.ts";

/** The MIME type that marks an output as part of the summary. Other viewers ignore it. */
export const SUMMARY_MIME = "application/vnd.protolab.summary+json";

/** The MIME type that marks an output as a typeset formula. */
export const FORMULA_MIME = "application/vnd.protolab.formula+json";

/** The tag of the cell whose chart a report lifts to its first screen. */
export const KEY_CHART_TAG = "key-chart";

/** The start of the line that a true claim prints, and that of a false one. */
export const TRUE_CLAIM = "holds: ";
export const FALSE_CLAIM = "does not hold: ";

/** The value stored under `SUMMARY_MIME`. */
export interface SummaryPart {
  readonly part: "chart" | "findings" | "equation";
  readonly findings?: readonly string[];
  /** The chart as SVG, laid out for a phone or a thumbnail. */
  readonly narrow?: string;
}

/** Returns the part of the summary that an output holds, or undefined for any other output. */
export const summaryPartOf = (output: Output): SummaryPart | undefined =>
  "data" in output ? ((output.data[SUMMARY_MIME] ?? undefined) as SummaryPart | undefined) : undefined;

/** Returns a list of findings as HTML and as text. Text in backticks is shown as code. */
export function findingsBundle(findings: readonly string[]): Readonly<Record<string, string>> {
  const item = (text: string): string =>
    `<li>${escapeHtml(text).replace(/`([^`]+)`/g, "<code>$1</code>")}</li>`;
  return {
    "text/html": `<ul>${findings.map(item).join("")}</ul>`,
    "text/plain": findings.map((text) => `- ${text}`).join("\n"),
  };
}

const outputsOf = (cells: Notebook["cells"]): Output[] =>
  cells.flatMap((cell) => (cell.cell_type === "code" ? cell.outputs : []));

/** Returns the claims that a notebook printed as sentences, with the false ones first. */
function claimsOf(cells: Notebook["cells"]): string[] {
  const lines = outputsOf(cells).flatMap((one) =>
    one.output_type === "stream" ? joined(one.text).split("\n") : [],
  );
  const after = (start: string): string[] =>
    lines.flatMap((line) =>
      line.startsWith(start) ? `${line.slice(start.length).replace(/\.$/, "")}.` : [],
    );
  return [
    ...after(FALSE_CLAIM).map((text) => NO_LONGER + text),
    ...after(TRUE_CLAIM).map((text) =>
      text.replace(/^[a-z]+ /, (word) => word[0].toUpperCase() + word.slice(1)),
    ),
  ];
}

/** Returns the last displayed equation in the prose, as the data of an output. */
function lastEquationOf(cells: Notebook["cells"]): Readonly<Record<string, string>> | undefined {
  const equation = cells
    .flatMap(({ cell_type, source }) =>
      cell_type === "markdown" ? (joined(source).match(/\$\$[^$]+\$\$/g) ?? []) : [],
    )
    .at(-1);
  return equation === undefined ? undefined : { "text/markdown": equation, "text/plain": equation };
}

/** Whether an output is a sweep's overview, which has its own findings and formulas beside its chart. */
export const isOverview = (output: Output): boolean => "data" in output && INNER_CHART_MIME in output.data;

/**
 * Returns the summary of a notebook: the last chart of the tagged cell, the notebook's claims, and the last formula that
 * a cell shows up to there, or else the last equation of the prose. Without a tag, the first cell with an overview counts
 * as tagged. The list is empty if that cell has no chart.
 */
export function liftedSummary({ cells }: Pick<Notebook, "cells">): Output[] {
  const tagged = cells.findIndex(({ metadata }) => metadata.tags?.includes(KEY_CHART_TAG));
  const at = tagged >= 0 ? tagged : cells.findIndex((cell) => outputsOf([cell]).some(isOverview));
  const last = (from: number, ...types: string[]): Readonly<Record<string, unknown>> | undefined =>
    outputsOf(cells.slice(from, at + 1))
      .flatMap((one) => ("data" in one && types.some((type) => type in one.data) ? [one.data] : []))
      .at(-1);
  const chart = at < 0 ? undefined : last(at, "image/svg+xml", "image/png", PLOTLY_MIME, INNER_CHART_MIME);
  if (chart === undefined) return [];
  const findings = claimsOf(cells);
  const { svg: narrow } = (chart[NARROW_MIME] ?? {}) as { readonly svg?: unknown };
  const equation =
    INNER_CHART_MIME in chart ? undefined : (last(0, FORMULA_MIME) ?? lastEquationOf(cells.slice(0, at)));
  const parts: [SummaryPart, Readonly<Record<string, unknown>> | undefined][] = [
    [{ part: "chart", ...(typeof narrow === "string" && { narrow }) }, chart],
    [{ part: "findings", findings }, findings.length > 0 ? findingsBundle(findings) : undefined],
    [{ part: "equation" }, equation],
  ];
  return parts.flatMap(([part, data]) =>
    data
      ? { output_type: "display_data" as const, metadata: {}, data: { ...data, [SUMMARY_MIME]: part } }
      : [],
  );
}

/** Returns a notebook with the narrow layout of only its key chart and its overviews, to keep its file small. */
export function withoutSpareLayouts(notebook: Notebook): Notebook {
  const cells = notebook.cells.map((cell) => {
    if (cell.cell_type !== "code" || cell.metadata.tags?.includes(KEY_CHART_TAG)) return cell;
    const outputs = cell.outputs.map((output) => {
      if (!("data" in output) || isOverview(output)) return output;
      const { [NARROW_MIME]: _, ...data } = output.data;
      return { ...output, data };
    });
    return { ...cell, outputs };
  });
  return { ...notebook, cells };
}

const outputOf = (notebook: Notebook, part: SummaryPart["part"]): Output | undefined =>
  [...outputsOf(notebook.cells), ...liftedSummary(notebook)].find(
    (output) => summaryPartOf(output)?.part === part,
  );

/** Returns the findings in a notebook's summary. The list is empty if the notebook has no summary. */
export function findingsOf(notebook: Notebook): readonly string[] {
  const output = outputOf(notebook, "findings");
  const findings: unknown = output && summaryPartOf(output)?.findings;
  return Array.isArray(findings) ? findings.map(String) : [];
}

/** Returns a notebook's key chart as SVG, in its narrow layout if it has one. Undefined without a summary. */
export function keyChartOf(notebook: Notebook): string | undefined {
  const output = outputOf(notebook, "chart");
  if (output === undefined || !("data" in output)) return undefined;
  const svg = summaryPartOf(output)?.narrow ?? output.data["image/svg+xml"];
  return svg === undefined ? undefined : joined(svg as MultilineText);
}

/** The start of a finding that reports a false claim, and the caution that follows such findings. */
export const NO_LONGER = "No longer holds: ";
export const CAUTION =
  "The numbers below are from this run, but their wording assumes that every claim holds. A claim also fails if its confidence intervals are too wide to confirm it.";
