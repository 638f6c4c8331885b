/** A user's changes to a Plotly layout: their type, validation, and merging. */
import type { Layout } from "plotly-types";
import { type Fields, isFields } from "../core/collections/records.ts";
import { DomainError, show } from "../core/errors.ts";
import { INK } from "./palette.ts";

/** Part of a Plotly layout, such as `{ yaxis: { type: "log" }, legend: { x: 0.02, y: 0.98 } }`. */
export type LayoutChanges = Partial<Layout> | Fields;

export const isAxisKey = (key: string): boolean => /^[xy]axis\d*$/.test(key);

/** The defaults of an annotation, which make it a plain text at a point of the plot. */
const PLAIN_NOTE = {
  xref: "x",
  yref: "y",
  xanchor: "center",
  yanchor: "bottom",
  font: { size: 12, color: INK.text },
};

/** Adds annotations. One with the text and position of an old one replaces it. */
function withNotes(old: readonly Fields[], added: readonly Fields[]): Fields[] {
  const isReplaced = (note: Fields): boolean =>
    added.some((one) => ["text", "x", "y"].every((key) => one[key] === note[key]));
  const complete = (note: Fields): Fields =>
    mergeLayout({ ...PLAIN_NOTE, showarrow: "ax" in note || "ay" in note }, note);
  return [...old.filter((note) => !isReplaced(note)), ...added.map(complete)];
}

/** Merges changes into a layout. Objects are merged, annotations are added, and other values are replaced. A title may be a string. */
export function mergeLayout<Base extends object>(base: Base, changes: object): Base {
  const merged: Record<string, unknown> = { ...(base as Fields) };
  for (const [key, given] of Object.entries(changes)) {
    const value: unknown = key === "title" && typeof given === "string" ? { text: given } : given;
    const old = merged[key];
    if (key === "annotations" && Array.isArray(value) && value.length > 0)
      merged[key] = withNotes((old ?? []) as Fields[], value);
    else if (value !== undefined)
      merged[key] = isFields(value) ? mergeLayout(isFields(old) ? old : {}, value) : value;
  }
  return merged as Base;
}

/** Validates the changes from which Protolab computes ticks and margins. Plotly checks the others. */
export function checkLayout(where: string, changes: unknown): void {
  if (!isFields(changes))
    throw new DomainError(
      `${where}: layout must be an object such as { yaxis: { … } }, got ${show(changes)}`,
    );
  const size = isFields(changes["font"]) ? changes["font"]["size"] : undefined;
  if (size !== undefined && !(typeof size === "number" && size >= 5 && size <= 48))
    throw new DomainError(`${where}: layout.font.size must be 5 to 48 pixels, got ${show(size)}`);
  for (const [key, axis] of Object.entries(changes)) {
    if (!isAxisKey(key) || !isFields(axis)) continue;
    const { range, type } = axis;
    const isRange = Array.isArray(range) && range.length === 2 && range.every(Number.isFinite);
    if (range !== undefined && !(isRange && range[0] !== range[1]))
      throw new DomainError(
        `${where}: layout.${key}.range must be two different numbers, got ${show(range)}`,
      );
    if (type !== undefined && type !== "linear" && type !== "log")
      throw new DomainError(`${where}: layout.${key}.type must be linear or log, got ${show(type)}`);
  }
}

/** The attributes that `staticSvg` draws. */
const STATIC_PATH = new RegExp(
  `^(?:${[
    "colorway|showlegend|font\\.size|margin\\.[lrtb]|(?:paper|plot)_bgcolor|title\\.font\\.(?:size|color)",
    "annotations\\.(?:text|[xy]|[xy]ref|[xy]anchor|[xy]shift|font\\.(?:size|color))",
    "legend\\.(?:[xy]|[xy]anchor|orientation|bgcolor|font\\.size)",
    "[xy]axis\\d*\\.(?:range|type|title(?:\\.text|\\.font\\.size)?|tickfont\\.size|tickvals|ticktext|dtick|tick0|showgrid|showticklabels)",
  ].join("|")})$`,
);

/** Returns true if `staticSvg` can draw all of the changes. Others need a browser. */
export function isStaticLayout(changes: object, prefix = ""): boolean {
  return Object.entries(changes).every(([key, value]) => {
    if (isFields(value)) return isStaticLayout(value, `${prefix}${key}.`);
    if (key === "annotations" && Array.isArray(value))
      return value.every(({ showarrow, ...note }) => !showarrow && isStaticLayout(note, "annotations."));
    const isReversed = key === "range" && Array.isArray(value) && value[0] > value[1];
    const isNamedStep = key === "dtick" && typeof value === "string";
    return value === undefined || (STATIC_PATH.test(prefix + key) && !isReversed && !isNamedStep);
  });
}
