/** `protolab model NAME --set key=value`: evaluates an analytical model at one point or over a grid. */

import type { Chart } from "../charts/chart.ts";
import { toDistribution } from "../core/distributions.ts";
import { checkNames, DomainError, show, UsageError } from "../core/errors.ts";
import { rejectDeepJson } from "../core/limits.ts";
import { readParameter } from "../core/settings/parameters.ts";
import { readSettings } from "../core/settings/setting-texts.ts";
import { disk } from "../core/spec/machines.ts";
import { columns, significant } from "../core/terminal-text.ts";
import { logspace, parseQuantity } from "../core/units.ts";
import type { AnyModel, ModelInput, NumberInput } from "../formula/model.ts";
import { measuredLatency } from "../input/latency/file.ts";
import { modelNamed } from "../models/index.ts";
import { readAxis } from "./axis-text.ts";
import { equationLines, limitLines } from "./model-text.ts";
import { isFile } from "./setting-reader.ts";
import { valueText } from "./value-text.ts";

/** Maximum number of grid points. Larger grids belong in a study, not in a terminal. */
const MAX_ROWS = 100_000;

type Output = readonly [data: object, lines: readonly string[]];

export interface ModelQuery {
  readonly set: readonly string[];
  readonly grid: readonly string[];
  readonly over?: readonly string[];
  readonly out?: string;
  readonly plot?: string;
}

/** Evaluates a model, and draws it if `out` is given. Returns the data, and its text for a screen of `width` columns. */
export async function queryModel(name: string, options: ModelQuery, width: number): Promise<Output> {
  const chosen = modelNamed(name);
  const where = chosen.id;
  const texts = readSettings(where, "--set", options.set);
  const lists = readSettings(where, "--over", options.over ?? []);
  const ranges = readSettings(where, "--grid", [...options.grid, ...(options.over ?? [])]);
  checkNames(where, "parameter", [...Object.keys(texts), ...Object.keys(ranges)], Object.keys(chosen.inputs));
  const twice = Object.keys(ranges).find((key) => Object.hasOwn(texts, key));
  if (twice !== undefined) throw new UsageError(`${where}: ${twice} must be either set or swept, got both`);
  const given: Record<string, unknown> = {};
  for (const [key, text] of Object.entries(texts)) given[key] = readInput(where, key, text, chosen.inputs);
  const axes = Object.entries(ranges).map(([key, text]) =>
    (Object.hasOwn(lists, key) ? readList : readRange)(where, key, text, chosen.inputs[key]),
  );
  const { out, plot } = options;
  if (out !== undefined && axes.length === 0)
    throw new UsageError(`${where}: --out needs --over, to choose the input for the chart's x axis`);
  if (plot !== undefined && out === undefined)
    throw new UsageError(`${where}: --plot needs --out, the file to write the chart to`);
  if (axes.length === 0) return showPoint(chosen, given, width);
  const rows = gridOf(chosen, given, axes);
  const file = out && (await (await chartOf(chosen, given, axes, plot)).save(out));
  const [data, lines] = showGrid(chosen, rows);
  return [data, file ? [...lines, "", file] : lines];
}

/** Parses a command-line value according to the type of the model's input. */
function readInput(where: string, key: string, text: string, inputs: AnyModel["inputs"]): unknown {
  const input = inputs[key];
  if (input.kind === "choice") return text;
  if (input.kind !== "structured") rejectDistribution(where, key, text, inputs);
  if (input.kind !== "structured") return readParameter(where, key, text, input as NumberInput, true);
  const { type } = input as { readonly type: string };
  if (/^[[{"]|^null$/.test(text)) return parseJson(where, key, text);
  if (type === "links")
    return text.split(",").map((rtt) => linkOf(parseQuantity(`${where}: ${key}`, rtt, "time")));
  if (type === "distributions") return partsOf(text);
  return type === "disk" ? disk.fsync(text) : text;
}

/**
 * Throws if the user gave a distribution for an input that takes only a mean time. The error suggests passing
 * the distribution's mean, and also its squared coefficient of variation (SCV) if the model accepts one.
 */
function rejectDistribution(where: string, key: string, text: string, inputs: AnyModel["inputs"]): void {
  const { dimension } = inputs[key] as NumberInput;
  const isDistribution = /^\s*[a-z]\w*\(.*\)\s*$/i.test(text);
  if (dimension !== "time" || !(isDistribution || isFile(text))) return;
  const { mean, scv } = isDistribution
    ? toDistribution(`${where}: ${key}`, text)
    : measuredLatency(text).distribution;
  const spread = key.replace(/Time$/, "Scv");
  const takesSpread = spread !== key && Object.hasOwn(inputs, spread);
  const instead = `use ${key}="${significant(1000 * mean, 6)} ms"${takesSpread ? ` and ${spread}=${significant(scv, 6)}` : ""}`;
  const isInfinite = mean === Number.POSITIVE_INFINITY || (takesSpread && scv === Number.POSITIVE_INFINITY);
  throw new UsageError(
    `${where}: ${key} must be a mean, got ${show(text)}; ${isInfinite ? "this distribution has infinite variance, so there is no steady-state mean" : instead}`,
  );
}

/** Splits at commas outside parentheses, so `10 ms, lognormal(p50=1 ms, p99=6 ms)` has two parts. */
function partsOf(text: string): string[] {
  return (text.match(/(?:\([^)]*\)|[^,(])+/g) ?? []).map((part) => part.trim());
}

/** Returns a symmetric link with the given round-trip time. */
function linkOf(rtt: number): { readonly out: number; readonly back: number } {
  return { out: rtt / 2, back: rtt / 2 };
}

function parseJson(where: string, key: string, text: string): unknown {
  rejectDeepJson(`${where}: ${key}`, text);
  try {
    return JSON.parse(text);
  } catch {
    throw new UsageError(`${where}: ${key} starts like JSON and must be valid JSON, got ${show(text)}`);
  }
}

interface Axis {
  readonly key: string;
  readonly values: readonly number[];
}

/** Returns evenly spaced values, including both ends. The range may start at 0. */
function linspace(from: number, to: number, count: number): number[] {
  if (count === 1) return [from];
  return Array.from({ length: count }, (_, i) =>
    Number((from + ((to - from) * i) / (count - 1)).toPrecision(12)),
  );
}

/** Maximum number of values for one `--grid` input. */
const MAX_VALUES = 1_000_000;

/** Parses `from:to:count` (linear spacing) or `from:to:countlog` (logarithmic spacing). */
function readRange(where: string, key: string, text: string, input: ModelInput): Axis {
  const match = /^(.+):(.+):(\d+)(log)?$/.exec(text);
  if (match === null)
    throw new UsageError(
      `${where}: --grid ${key} must be from:to:count or from:to:countlog, got ${show(text)}`,
    );
  if (input.kind === "choice" || input.kind === "structured")
    throw new UsageError(`${where}: --grid ${key} must be a numeric input, got a ${input.kind} input`);
  const [, first, last, count, log] = match;
  const [from, to] = [first, last].map(
    (end) => readParameter(where, key, end, input as NumberInput, true) as number,
  );
  if (Number(count) < 1)
    throw new DomainError(`${where}: --grid ${key} must have a count >= 1, got ${count}`);
  if (Number(count) > MAX_VALUES)
    throw new DomainError(`${where}: --grid ${key} must have a count <= ${MAX_VALUES}, got ${count}`);
  if (from > to) throw new DomainError(`${where}: --grid ${key} must have from <= to, got ${from} and ${to}`);
  if (log !== undefined && from <= 0)
    throw new DomainError(`${where}: --grid ${key} must start above 0 for logarithmic spacing, got ${from}`);
  const values = log === undefined ? linspace(from, to, Number(count)) : logspace(from, to, Number(count));
  if ((input as NumberInput).integer && values.some((value) => !Number.isInteger(value)))
    throw new DomainError(`${where}: --grid ${key} must produce integers, got ${show(values)}`);
  return { key, values };
}

/** Parses the values of `--over`, in the same syntax as for `sweep`. */
function readList(where: string, key: string, text: string, input: ModelInput): Axis {
  if (input.kind === "choice" || input.kind === "structured")
    throw new UsageError(`${where}: --over ${key} must be a numeric input, got a ${input.kind} input`);
  const rule = input as NumberInput;
  const values = readAxis(`${where}: --over ${key}`, text, rule.dimension, rule.integer === true);
  return {
    key,
    values: values.map(
      (value) => readParameter(where, key, value, rule, typeof value === "string") as number,
    ),
  };
}

function shownInputs(
  chosen: AnyModel,
  given: Readonly<Record<string, unknown>>,
): [string, unknown, string, boolean][] {
  return chosen
    .symbols()
    .filter((symbol) => symbol.role === "input")
    .map(({ name, unit, default: fallback }) => {
      const set = Object.hasOwn(given, name);
      return [name, set ? given[name] : (fallback ?? null), unit, set];
    });
}

function unitsOf(chosen: AnyModel, role: "input" | "output"): ReadonlyMap<string, string> {
  return new Map(
    chosen
      .symbols()
      .filter((s) => s.role === role)
      .map((s) => [s.name, s.unit]),
  );
}

function showPoint(chosen: AnyModel, given: Readonly<Record<string, unknown>>, width: number): Output {
  const outputs = chosen(given);
  const units = unitsOf(chosen, "output");
  const inputs = shownInputs(chosen, given).map(([name, value, unit, set]) => [name, { value, unit, set }]);
  const result = {
    model: chosen.id,
    inputs: Object.fromEntries(inputs),
    outputs: Object.fromEntries(
      Object.entries(outputs).map(([name, value]) => [name, { value, unit: units.get(name) }]),
    ),
    equations: chosen.equations,
    assumes: chosen.assumes,
  };
  const inputRows = shownInputs(chosen, given).map(([name, value, unit, set]) => [
    `  ${name}`,
    inputText(value, unit),
    set ? "" : "(default)",
  ]);
  const outputRows = Object.entries(outputs).map(([name, value]) => [
    `  ${name}`,
    quantityText(value, units.get(name) ?? ""),
    chosen.outputs[name].meaning,
  ]);
  const lines = [
    `${chosen.id}: ${chosen.title}`,
    ...columns(inputRows),
    "equations",
    ...equationLines(chosen, "  "),
    "outputs",
    ...columns(outputRows),
    "assumptions and limits",
    ...limitLines(chosen, width),
  ];
  return [result, lines];
}

const READABLE = { s: "time", B: "size", "bit/s": "bandwidth", "1/s": "rate", "s/B": "timePerByte" } as const;

/** Formats a number with a suitable unit prefix. Units that Protolab cannot scale are printed unchanged. */
function quantityText(value: number, unit: string): string {
  if (Object.hasOwn(READABLE, unit)) return valueText(value, READABLE[unit as keyof typeof READABLE]);
  return unit === "1" || unit === "" ? significant(value, 6) : `${significant(value, 6)} ${unit}`;
}

function inputText(value: unknown, unit: string): string {
  if (typeof value === "number") return quantityText(value, unit);
  return typeof value === "string" ? value : JSON.stringify(value);
}

function gridOf(
  chosen: AnyModel,
  given: Readonly<Record<string, unknown>>,
  axes: readonly Axis[],
): ModelRow[] {
  const size = axes.reduce((product, axis) => product * axis.values.length, 1);
  if (size > MAX_ROWS)
    throw new DomainError(`${chosen.id}: grid must have at most ${MAX_ROWS} points, got ${size}`);
  let points: Record<string, number>[] = [{}];
  for (const { key, values } of axes)
    points = points.flatMap((point) => values.map((value) => ({ ...point, [key]: value })));
  return points.map((point) => ({ point, answer: chosen.evaluate({ ...given, ...point }) }));
}

interface ModelRow {
  readonly point: Readonly<Record<string, number>>;
  readonly answer: ReturnType<AnyModel["evaluate"]>;
}

/** Charts an output, by default the first, over the input with the most values. */
async function chartOf(model: AnyModel, given: object, axes: readonly Axis[], y?: string): Promise<Chart> {
  const { sweepModel } = await import("../views/plots/model-sweep.ts");
  const [{ key: x }] = [...axes].sort((a, b) => b.values.length - a.values.length);
  const grid = Object.fromEntries(axes.map(({ key, values }) => [key, [...new Set(values)]]));
  return sweepModel(model, grid, { ...given }).plot({ x, along: "swept", ...(y && { y }) });
}

function showGrid(chosen: AnyModel, rows: readonly ModelRow[]): Output {
  const names = Object.keys(chosen.outputs);
  const units = {
    ...Object.fromEntries(unitsOf(chosen, "input")),
    ...Object.fromEntries(unitsOf(chosen, "output")),
  };
  const list = rows.map(({ point, answer }) =>
    answer.stable
      ? { point, outputs: answer.outputs, stable: true, reason: null }
      : { point, outputs: null, stable: false, reason: answer.reason },
  );
  const keys = Object.keys(rows[0].point);
  const head = [...keys, ...names];
  const body = rows.map(({ point, answer }) => [
    ...keys.map((key) => quantityText(point[key], units[key])),
    ...names.map((name) => (answer.stable ? quantityText(answer.outputs[name], units[name]) : "unstable")),
  ]);
  const reasons = rows.flatMap(({ answer }) => (answer.stable ? [] : [answer.reason]));
  return [{ model: chosen.id, units, rows: list }, [...columns([head, ...body]), ...new Set(reasons)]];
}
