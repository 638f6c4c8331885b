/** A user's changes to a Plotly layout: their type, validation, and merging. */
import type { Layout } from "plotly.js";
import { DomainError, show } from "../core/errors.ts";

/** Part of a Plotly layout, such as `{ yaxis: { type: "log" }, legend: { x: 0.02, y: 0.98 } }`. */
export type LayoutChanges = Partial<Layout> | Fields;

export type Fields = Readonly<Record<string, unknown>>;

export const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

export const isAxisKey = (key: string): boolean => /^[xy]axis\d*$/.test(key);

/** Merges changes into a layout. Objects are merged, and other values are replaced. A title may be a string. */
export function mergeLayout<Base extends object>(base: Base, changes: object): Base {
  const merged: Record<string, unknown> = { ...(base as Fields) };
  for (const [key, given] of Object.entries(changes)) {
    const value: unknown = key === "title" && typeof given === "string" ? { text: given } : given;
    const old = merged[key];
    if (value !== undefined)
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
    "legend\\.(?:[xy]|[xy]anchor|orientation|bgcolor|font\\.size)",
    "[xy]axis\\d*\\.(?:range|type|title(?:\\.text|\\.font\\.size)?|tickfont\\.size|tickvals|ticktext|dtick|tick0|showgrid|showticklabels)",
  ].join("|")})$`,
);

/** Returns true if `staticSvg` can draw all of the changes. Others need a browser. */
export function isStaticLayout(changes: object, prefix = ""): boolean {
  return Object.entries(changes).every(([key, value]) => {
    if (isFields(value)) return isStaticLayout(value, `${prefix}${key}.`);
    const isReversed = key === "range" && Array.isArray(value) && value[0] > value[1];
    const isNamedStep = key === "dtick" && typeof value === "string";
    return value === undefined || (STATIC_PATH.test(prefix + key) && !isReversed && !isNamedStep);
  });
}
