/** Serializes tables as CSV and Parquet, and results as JSON. Every number round-trips exactly. */
import type { ColumnSource } from "hyparquet-writer";
import { DomainError, show } from "../../core/errors.ts";
import { csvField } from "../tables/table-text.ts";
import { type DataColumn, rowBatches } from "./columns.ts";
import { protolabVersion } from "./version.ts";

/**
 * Formats a table as CSV (RFC 4180), with a header and CRLF line endings. Numbers use the shortest decimal
 * that round-trips. Null is an empty field, and an empty string is `""`.
 */
export function csvText(columns: readonly DataColumn[]): string {
  return [...csvParts(columns)].join("");
}

/** Approximate number of characters per chunk of a large file. Small chunks are garbage-collected quickly. */
const CHUNK_LENGTH = 1 << 16;

/** Like `csvText`, but yields the output in chunks. */
export function* csvParts(columns: readonly DataColumn[]): Generator<string> {
  yield `${columns.map((column) => csvField(column.name)).join(",")}\r\n`;
  for (const [, cells] of rowBatches(columns)) {
    let part = "";
    for (let row = 0; row < cells[0].length; row++)
      part += `${cells.map((column) => csvField(column[row])).join(",")}\r\n`;
    yield part;
  }
}

const PARQUET_TYPE = { number: "DOUBLE", text: "STRING", boolean: "BOOLEAN" } as const;

/** Encodes a table as Parquet, with the same columns as the CSV. The output is deterministic. */
export async function parquetBytes(columns: readonly DataColumn[]): Promise<Uint8Array> {
  // Import lazily, so that studies that write no Parquet start faster.
  const { parquetWriteBuffer } = await import("hyparquet-writer");
  const columnData = columns.map(
    (column): ColumnSource => ({
      name: column.name,
      // The writer slices one column at a time, so lazily computed cells work here.
      data: column.values as ColumnSource["data"],
      type: PARQUET_TYPE[column.type],
      nullable: true,
      // Dictionary encoding would merge 0 and -0.
      ...(column.type === "number" ? { encoding: "PLAIN" as const } : {}),
    }),
  );
  return new Uint8Array(
    parquetWriteBuffer({
      columnData,
      rowGroupSize: [1000, 10_000],
      createdBy: `protolab version ${protolabVersion()}`,
    }),
  );
}

/**
 * Returns whether `JSON.stringify` would preserve every number in a value without a replacer function.
 * Serializing without a replacer is several times faster.
 */
function isPlain(value: unknown): boolean {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (value === null || typeof value !== "object") return true;
  if (typeof (value as { toJSON?: unknown }).toJSON === "function") return false;
  if (Array.isArray(value)) return value.every(isPlain);
  for (const key in value) if (!isPlain((value as Record<string, unknown>)[key])) return false;
  return true;
}

const MINUS_ZERO = "\u0000-0\u0000";

/**
 * Formats a value as JSON with one field per line. Unlike `JSON.stringify`, it preserves negative zero.
 *
 * @throws DomainError for NaN and infinities, which `JSON.stringify` would silently turn into null
 */
export function jsonText(value: unknown): string {
  if (isPlain(value)) return `${JSON.stringify(value, null, 1)}\n`;
  const text = JSON.stringify(
    value,
    (key, item: unknown) => {
      if (typeof item !== "number" || (Number.isFinite(item) && !Object.is(item, -0))) return item;
      if (item === 0) return MINUS_ZERO;
      throw new DomainError(`export: ${key} must be finite, got ${show(item)}`);
    },
    1,
  );
  return `${text.replaceAll(JSON.stringify(MINUS_ZERO), "-0")}\n`;
}

/** Like `jsonText`, but yields chunks. The object consists of `head` followed by one long list. */
export function* jsonParts(head: object, name: string, list: readonly unknown[]): Generator<string> {
  const whole = jsonText({ ...head, [name]: [] });
  if (list.length === 0) {
    yield whole;
    return;
  }
  const end = "]\n}\n";
  yield whole.slice(0, -end.length);
  let part = "";
  for (const [i, item] of list.entries()) {
    part += `${i === 0 ? "" : ","}\n  ${jsonText(item).trimEnd().replaceAll("\n", "\n  ")}`;
    if (part.length < CHUNK_LENGTH) continue;
    yield part;
    part = "";
  }
  yield part;
  yield `\n ${end}`;
}
