/** Finds the Plotly figure behind the still image of an output, and the error among a cell's outputs. */
import { withoutFootnote } from "../charts/caption.ts";
import { INNER_CHART_MIME, PLOTLY_MIME } from "../charts/display-symbols.ts";
import type { Figure } from "../charts/figure.ts";
import type { CellResult } from "./messages.ts";

/** Returns an output's figure, without the caption that a page shows as text. */
export function chartIn(output: object | undefined): Figure | undefined {
  const { data = {} } = (output ?? {}) as { readonly data?: Readonly<Record<string, Figure | undefined>> };
  const figure = data[PLOTLY_MIME] ?? data[INNER_CHART_MIME];
  return Array.isArray(figure?.data) && figure.layout ? withoutFootnote(figure) : undefined;
}

interface StoredError {
  readonly ename?: string;
  readonly evalue?: string;
}

export const errorIn = (result: CellResult | undefined): StoredError | undefined =>
  (JSON.parse(result?.outputs ?? "[]") as StoredError[]).find((output) => "ename" in output);
