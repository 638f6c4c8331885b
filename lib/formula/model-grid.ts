/** Evaluates a model over columns of inputs, using a generated loop if code generation is allowed. */
import { withUnitTexts } from "../core/cell-units.ts";
import { checkNames, DomainError, orElse, show, UnstableError, UsageError } from "../core/errors.ts";
import { buildWherePossible } from "./model-code.ts";
import { type GridFunction, gridSource } from "./model-loop.ts";
import {
  checkInputNames,
  evaluateValues,
  type Given,
  missingInputError,
  readInput,
  unstableError,
  type Values,
  type Workings,
} from "./model-point.ts";
import { checkKnownNames, isNumberInput } from "./model-program.ts";
import type { AnyModel, ModelTable } from "./model-types.ts";

function isColumn(value: unknown): value is ArrayLike<number> {
  return Array.isArray(value) || (ArrayBuffer.isView(value) && !(value instanceof DataView));
}

function toColumn(where: string, values: ArrayLike<number>): Float64Array {
  if (values instanceof Float64Array) return values;
  const column = new Float64Array(values.length);
  for (let i = 0; i < values.length; i++) {
    if (typeof values[i] !== "number") {
      throw new DomainError(`${where} at row ${i} must be a number, got ${show(values[i])}`);
    }
    column[i] = values[i];
  }
  return column;
}

/**
 * Builds a model's `table` method. The method generates and caches one loop for each combination of input
 * columns and requested outputs.
 */
export function tableOf(workings: () => Workings): AnyModel["table"] {
  const compiled = new Map<string, GridFunction>();
  return (given, options = {}) => {
    const w = workings();
    const { id } = w.definition;
    checkNames(id, "option of table", Object.keys(options), ["outputs", "unstable"]);
    const wanted = options.outputs ?? w.program.outputs;
    checkKnownNames(id, "output", wanted, w.program.outputs);
    const { values, columns, length } = readGrid(w, given);
    const skip = options.unstable === "skip";
    const key = `${[...columns].join(" ")}|${wanted.join(" ")}|${skip}`;
    let grid = compiled.get(key);
    if (grid === undefined) {
      const source = gridSource(w.program, columns, wanted, skip);
      grid = buildWherePossible<GridFunction>(source, w.program) ?? rowByRow(w, columns, wanted, skip);
      compiled.set(key, grid);
    }
    // One extra entry at the end receives the number of rows kept.
    const rows = skip ? new Uint32Array(length + 1) : null;
    const out = wanted.map(() => new Float64Array(length));
    const stopped = grid(length, rows, values, out);
    if (stopped < 0)
      throw rowError(w, values, columns, length + stopped) ?? unexplained(id, length + stopped);
    if (Number.isNaN(stopped)) rejectNonFiniteRow(w, values, columns, length, skip);
    const kept = rows === null ? length : rows[length];
    const entries = wanted.map((name, i) => [name, out[i].subarray(0, kept)] as const);
    const table: ModelTable<string> = {
      length: kept,
      rows: rows === null ? null : rows.subarray(0, kept),
      columns: Object.fromEntries(entries),
    };
    return table;
  };
}

function readGrid(
  w: Workings,
  row: Given,
): { readonly values: unknown[]; readonly columns: Set<string>; readonly length: number } {
  const { id, inputs } = w.definition;
  const given = withUnitTexts(row);
  checkInputNames(w, Object.getOwnPropertyNames(given));
  const columns = new Set<string>();
  let length = -1;
  const values = w.names.map((name) => {
    const input = inputs[name];
    const value = Object.hasOwn(given, name) ? given[name] : undefined;
    if (value === undefined) {
      if (input.default === undefined) throw missingInputError(id, name, input);
      return input.default;
    }
    if (!isNumberInput(input) || !isColumn(value)) return readInput(id, name, value, input);
    const column = toColumn(`${id}: ${name}`, value);
    if (length >= 0 && column.length !== length) {
      throw new DomainError(`${id}: ${name} has ${column.length} rows, other columns have ${length}`);
    }
    length = column.length;
    columns.add(name);
    return column;
  });
  if (columns.size === 0) throw new UsageError(`${id}: table needs at least one column of numbers`);
  return { values, columns, length };
}

function rowOf(w: Workings, values: readonly unknown[], columns: ReadonlySet<string>, row: number): Values {
  return w.names.map((name, i) => (columns.has(name) ? (values[i] as Float64Array)[row] : values[i]));
}

/**
 * Fallback for the generated loop. It evaluates one row at a time, more slowly but with identical results.
 */
function rowByRow(
  w: Workings,
  columns: ReadonlySet<string>,
  wanted: readonly string[],
  skip: boolean,
): GridFunction {
  const { id, inputs } = w.definition;
  const places = wanted.map((name) => w.program.outputs.indexOf(name));
  const isInside = (point: Values): boolean => {
    return orElse([DomainError], false, () => {
      for (const [i, name] of w.names.entries())
        if (columns.has(name)) readInput(id, name, point[i], inputs[name]);
      return true;
    });
  };
  return (length, rows, values, out) => {
    let kept = 0;
    let finite = 0;
    for (let row = 0; row < length; row++) {
      const point = rowOf(w, values, columns, row);
      if (!isInside(point)) return row - length;
      const code = w.point(w.out, ...point);
      if (code !== 0) {
        if (skip && w.program.statements[code - 1].does === "stabilise") continue;
        return row - length;
      }
      for (const [i, place] of places.entries()) {
        out[i][kept] = w.out[place];
        finite += w.out[place] - w.out[place];
      }
      if (rows !== null) rows[kept] = row;
      kept++;
    }
    if (rows !== null) rows[length] = kept;
    return finite;
  };
}

/** Evaluates one row by itself and returns its error, or null if it has none. */
function rowError(
  w: Workings,
  values: readonly unknown[],
  columns: ReadonlySet<string>,
  row: number,
): DomainError | null {
  const { id, inputs } = w.definition;
  const point = rowOf(w, values, columns, row);
  try {
    for (const [i, name] of w.names.entries()) {
      if (columns.has(name)) readInput(id, name, point[i], inputs[name]);
    }
    const answer = evaluateValues(w, point);
    return answer.stable ? null : unstableError(id, `${answer.reason} (row ${row})`);
  } catch (error) {
    if (error instanceof DomainError) return new DomainError(`${error.message} (row ${row})`);
    throw error;
  }
}

function unexplained(id: string, row: number): DomainError {
  return new DomainError(`${id}: evaluation stopped at row ${row} for an unknown reason`);
}

/**
 * Throws an error for the first row that has a non-finite value. The generated loop detects such values by
 * checking whether a sum over all rows is finite. If the sum merely overflowed, all rows are finite and this
 * function returns normally.
 */
function rejectNonFiniteRow(
  w: Workings,
  values: readonly unknown[],
  columns: ReadonlySet<string>,
  length: number,
  skip: boolean,
): void {
  for (let row = 0; row < length; row++) {
    const error = rowError(w, values, columns, row);
    if (error !== null && !(skip && error instanceof UnstableError)) throw error;
  }
}
