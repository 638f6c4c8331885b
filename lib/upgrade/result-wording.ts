/**
 * Recovers the fields of warnings and notes in results that were stored as text alone.
 *
 * The patterns are frozen. They describe files that exist, so do not update them when a message is reworded.
 */
import { measuredNotes, networkNotes } from "../core/spec/file-notes.ts";
import { withOrigin } from "../core/spec/origin.ts";
import type { Note, Warning } from "../core/warning.ts";
import { metricInfo } from "../measure/metrics/metrics.ts";
import type { StudyRow } from "../results/row.ts";

const LATENCIES = ["commitLatency", "clientLatency"];

/** The warnings that tables and charts treat differently. The group `title` names the metric concerned. */
const WORDINGS: readonly (readonly [pattern: RegExp, code: string, metrics?: readonly string[]])[] = [
  [/, so latencies describe only the successful requests$/, "lost-requests", LATENCIES],
  [/^latencies under/, "packet-loss", LATENCIES],
  [/^client latency is/, "client-window", ["clientLatency"]],
  [/^the latency varies/, "partial-cycle", LATENCIES],
  [/so the latencies may/, "unseen-stalls", LATENCIES],
  [/of the measurements of the (?<title>.+) never finished/, "unfinished-measurements"],
  [/^work was lost although clients saw it succeed \((?<title>[^:]+):[^:]+$/, "lost-work"],
  [/ is uncertain by ±/, "few-traces"],
  [/no stalls are simulated; set stalls to your own latency trace$/, "no-stalls"],
  [/as on the measured machines; set pacing=none for CUBIC$/, "paced"],
  [/^the systems differ in /, "unequal-guarantees"],
];

function warningWithFields(warning: Warning, { measures, system }: StudyRow): Warning {
  const found = WORDINGS.find(([pattern]) => pattern.test(warning.message));
  if (found === undefined) return warning;
  const [pattern, code, latencies] = found;
  const title = pattern.exec(warning.message)?.groups?.["title"];
  const hasTitle = (name: string): boolean => metricInfo(name, [system.protocol])?.title === title;
  const metrics = title === undefined ? latencies : Object.keys(measures).filter(hasTitle);
  const percentages = warning.message.match(/[\d.]+(?=%)/g);
  const fraction = percentages?.reduce((sum, text) => sum + Number(text) / 100, 0);
  return { ...warning, code, ...(metrics && { metrics }), ...(fraction !== undefined && { fraction }) };
}

/** Adds fields to the warnings of stored rows, and to the notes on the models with the given IDs. */
export function withFields(
  rows: readonly StudyRow[],
  modelNotes: readonly string[],
  models: readonly string[],
): { readonly rows: readonly StudyRow[]; readonly notes: readonly Note[] } {
  return {
    rows: rows.map((row) => ({ ...row, warnings: row.warnings.map((one) => warningWithFields(one, row)) })),
    notes: modelNotes.map((text) => {
      const model = models.find((id) => text.startsWith(`${id}: `));
      if (model === undefined) return { code: "", text };
      return { code: /, fitted to |do not determine/.test(text) ? "fit" : "equation", model, text };
    }),
  };
}

/** Puts the notes of a result's provenance into the origin of its systems, unless the rows already have them. */
export function withStoredNotes(rows: readonly StudyRow[], stored: readonly string[]): readonly StudyRow[] {
  const known = [...networkNotes(rows), ...measuredNotes(rows)];
  const notes = stored.filter((note) => !known.includes(note));
  if (notes.length === 0) return rows;
  const implementation = notes.filter((note) => note.startsWith("Note: "));
  return rows.map((row) => ({
    ...row,
    system: withOrigin(row.system, "protocol", { notes, implementation }),
  }));
}
