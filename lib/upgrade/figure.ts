/**
 * Upgrades figures written for Plotly 1 and 2, because Plotly 3 silently ignores the attributes that it
 * removed.
 *
 * Source: plotly.js 3.0.0 changelog, "Removed".
 */

import type { Fields } from "../core/collections/records.ts";
import type { PlotlyFigure } from "../notebook/mime.ts";

const isFields = (value: unknown): value is Fields =>
  value !== null && typeof value === "object" && !Array.isArray(value) && !ArrayBuffer.isView(value);

/** Old title attributes and their new names inside the `title` object. */
const TITLE_ATTRIBUTES = {
  titlefont: "font",
  titleside: "side",
  titleposition: "position",
  titleoffset: "offset",
} as const;
/** Attributes that hold user data, which must not be rewritten. */
const USER_DATA = new Set(["meta", "customdata", "geojson", "ids", "text"]);
/** Removed trace types and their replacements. */
const TRACES: Readonly<Record<string, string>> = { heatmapgl: "heatmap", pointcloud: "scattergl" };
/** Renamed color range attributes of surface traces. */
const COLOURS = { zauto: "cauto", zmin: "cmin", zmax: "cmax" } as const;

/** Attributes that were removed with no replacement, and the effect on the chart. */
const UNSUPPORTED = {
  transforms: "transforms, so the data is not filtered or grouped",
  cameraposition: "cameraposition, so the default view is shown",
  "error bars' opacity": "error bar opacity, so error bars are opaque",
} as const;

/** Returns a figure's data and layout in Plotly 3 form. */
export function upgradeFigure({ data, layout = {} }: Pick<PlotlyFigure, "data" | "layout">): {
  readonly data: readonly object[];
  readonly layout: object;
} {
  return {
    data: data.map((trace) => upgradeAttributes(upgradeTrace(trace as Fields))),
    layout: upgradeAttributes(layout),
  };
}

/** Describes the attributes of a figure that Plotly 3 ignores. */
export function ignoredAttributes({ data, layout = {} }: Pick<PlotlyFigure, "data" | "layout">): string[] {
  const found = new Set<keyof typeof UNSUPPORTED>();
  const has = (fields: unknown, name: string): boolean =>
    isFields(fields) && fields[name] !== undefined && fields[name] !== null;
  for (const trace of data as readonly Fields[]) {
    if (Array.isArray(trace["transforms"]) && trace["transforms"].length > 0) found.add("transforms");
    if (["error_x", "error_y", "error_z"].some((name) => has(trace[name], "opacity")))
      found.add("error bars' opacity");
  }
  if (Object.values(layout).some((scene) => has(scene, "cameraposition"))) found.add("cameraposition");
  return [...found].map((name) => UNSUPPORTED[name]);
}

function upgradeTrace(trace: Fields): Fields {
  const type = String(trace["type"] ?? "scatter");
  const renamed = Object.hasOwn(TRACES, type) ? { ...trace, type: TRACES[type] } : trace;
  if (type === "surface") return withNames(renamed, COLOURS);
  if (type !== "pointcloud") return renamed;
  const pairs = Array.from((trace["xy"] ?? []) as ArrayLike<unknown>);
  const own =
    pairs.length === 0 ? {} : { x: pairs.filter((_, i) => i % 2 === 0), y: pairs.filter((_, i) => i % 2) };
  return { ...renamed, mode: "markers", ...own };
}

/** Renames fields. If both names are present, the new one wins. */
function withNames(fields: Fields, names: Readonly<Record<string, string>>): Fields {
  const entries = Object.entries(fields).filter(([name]) => !Object.hasOwn(names, name));
  const moved = Object.entries(names).flatMap(([old, now]) => (old in fields ? [[now, fields[old]]] : []));
  return { ...Object.fromEntries(moved), ...Object.fromEntries(entries) };
}

/** Recursively upgrades old attributes. `within` is the key of the enclosing array or object. */
function upgradeAttributes<T>(part: T, within = ""): T {
  if (Array.isArray(part))
    return part.some(isFields) ? (part.map((one) => upgradeAttributes(one as unknown, within)) as T) : part;
  if (!isFields(part)) return part;
  const fields: Record<string, unknown> = {};
  const title: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(part)) {
    if (Object.hasOwn(TITLE_ATTRIBUTES, name))
      title[TITLE_ATTRIBUTES[name as keyof typeof TITLE_ATTRIBUTES]] = value;
    else if (name === "title" && !isFields(value) && value !== null) title["text"] = String(value);
    else if (name === "bardir") fields["orientation"] ??= value;
    else if (name === "autotick") fields["tickmode"] ??= value === false ? "linear" : "auto";
    else if (name === "ref" && within === "annotations") {
      fields["xref"] ??= value;
      fields["yref"] ??= value;
    } else fields[name] = USER_DATA.has(name) ? value : upgradeAttributes(value, name);
  }
  if (Object.keys(title).length === 0) return fields as T;
  const given = isFields(fields["title"]) ? fields["title"] : {};
  return { ...fields, title: { ...title, ...given } } as T;
}
