/** Reads a notebook's summary from its stored outputs. `summaryDisplay` writes them. */
import { joined, type MultilineText, type Notebook, type Output } from "./notebook-file.ts";

/** The MIME type that marks an output as part of the summary. Other viewers ignore it. */
export const SUMMARY_MIME = "application/vnd.protolab.summary+json";

/** The start of the line that a false claim prints. */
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

function outputOf({ cells }: Notebook, part: SummaryPart["part"]): Output | undefined {
  const outputs = cells.flatMap((cell) => (cell.cell_type === "code" ? cell.outputs : []));
  return outputs.find((output) => summaryPartOf(output)?.part === part);
}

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
