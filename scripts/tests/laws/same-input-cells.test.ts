/** The law "same input" for tables: every reader gets the numbers that `readRows` gives, however the file is saved. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { measuredLatency, readRows, rentedMachines, scalingPoints, scenario, study } from "protolab";
import { cases } from "../../../lib/cases.fixture.ts";
import { arrivalsByRow } from "../../../lib/input/load/arrival-file.ts";
import { recordedRates } from "../../../lib/input/load/rate-file.ts";
import { recordsIn } from "../../../lib/input/record-file.ts";
import { readRoundTrips } from "../../../lib/input/rtt/round-trips.ts";
import { assertAlike, type Choices, choices, scratchFolder } from "./laws.fixture.ts";

const result = await study(scenario("raft", { users: 4 }))
  .sweep({ nodes: [3] })
  .run({ seed: 1, runs: 2, operations: 100, warmUp: { rule: "fixed", operations: 20 } });

/** A reader of one column, which has three rising values. */
interface Reader {
  /** The columns that it needs before that one. */
  readonly others: Readonly<Record<string, readonly (string | number)[]>>;
  readonly column: string;
  readonly read: (path: string) => readonly unknown[];
}

const SIZES = {
  kind: "table",
  meaning: "jobs",
  fields: { size: { meaning: "size", dimension: "one", min: 0 } },
} as const;
const sizesIn = (json: string): number[] => JSON.parse(json).map(({ size }: { size: number }) => size);

const inMs = (path: string, levels: readonly number[]): number[] => {
  const { distribution } = measuredLatency(path);
  return levels.map((p) => 1000 * distribution.quantile(p));
};

const READERS: Readonly<Record<string, Reader>> = {
  latencies: {
    others: { op: ["a", "b", "c"] },
    column: "latency_ms",
    read: (path) => inMs(path, [0.2, 0.5, 0.8]),
  },
  histogram: {
    others: { count: [1, 8, 1] },
    column: "latency_ms",
    read: (path) => inMs(path, [0.05, 0.15, 0.95]),
  },
  quantiles: {
    others: { percentile: ["p50", "p90", "p99"] },
    column: "latency_ms",
    read: (path) => inMs(path, [0.5, 0.9, 0.99]),
  },
  "round trips": {
    others: { from: ["a", "a", "b"], to: ["b", "c", "c"] },
    column: "rtt_ms",
    read(path) {
      const trips = readRoundTrips("law", path);
      return trips.pairs.map(([from, to]) => 1000 * trips.from(from, to)[0]);
    },
  },
  schedule: {
    others: { time_s: [0, 60, 120] },
    column: "rps",
    read: (path) => recordedRates(`${path}#rps`).points.map(({ rate }) => rate),
  },
  arrivals: {
    others: { op: ["a", "b", "c"] },
    column: "arrival_s",
    read: (path) => arrivalsByRow(`${path}#arrival_s`, {}).times,
  },
  prices: {
    others: { machine: ["small", "medium", "large"] },
    column: "usd_h",
    read: (path) => rentedMachines(path).map(({ perHour }) => perHour),
  },
  memory: {
    others: { machine: ["small", "medium", "large"], usd_h: [1, 2, 3] },
    column: "memory_gib",
    read: (path) => rentedMachines(path).map(({ memoryGiB }) => memoryGiB),
  },
  trace: {
    others: { op: ["a", "b", "c"] },
    column: "size",
    read: (path) => sizesIn(recordsIn(path, { ...SIZES, columns: { size: ["length"] } }).json),
  },
  records: {
    others: {},
    column: "size",
    read(path) {
      const fields = {
        ...SIZES.fields,
        spare: SIZES.fields.size,
        key: { kind: "text", meaning: "key" } as const,
      };
      return sizesIn(recordsIn(path, { ...SIZES, fields }).json);
    },
  },
  "scaling points": {
    others: { nodes: [1, 2, 4] },
    column: "throughput",
    read: (path) => scalingPoints(path).map(({ throughput }) => throughput),
  },
  measurements: {
    others: { nodes: [3, 5, 7] },
    column: "throughput",
    read: (path) => result.withMeasurements(path).measurements.map(({ mean }) => mean),
  },
};

type Records = readonly Readonly<Record<string, string | number>>[];

const recordsOf = (
  { others, column }: Reader,
  values: readonly (string | number)[],
  spare: string | number,
): Records =>
  values.map((value, row) => ({
    ...Object.fromEntries(Object.entries(others).map(([name, cells]) => [name, cells[row]])),
    [column]: value,
    spare,
  }));

function delimited(records: Records, separator: string): string {
  const rows = [Object.keys(records[0]), ...records.map((record) => Object.values(record).map(String))];
  const quoted = (cell: string): string => (cell.includes(separator) ? `"${cell}"` : cell);
  const lines = rows.map((cells) => cells.map(quoted).join(separator));
  if (separator !== "|") return `${lines.join("\n")}\n`;
  return `${lines
    .toSpliced(1, 0, rows[0].map(() => "---").join("|"))
    .map((line) => `|${line}|\n`)
    .join("")}`;
}

const columnsOf = (records: Records, column: (cells: unknown[]) => unknown): object =>
  Object.fromEntries(
    Object.keys(records[0]).map((name) => [name, column(records.map((record) => record[name]))]),
  );

/** The ways in which programs save records as JSON. */
const JSON_SHAPES: Readonly<Record<string, (records: Records) => string>> = {
  list: (records) => JSON.stringify(records),
  lines: (records) => records.map((record) => JSON.stringify(record)).join("\n"),
  "lines of rows": (records) =>
    [Object.keys(records[0]), ...records.map(Object.values)].map((row) => JSON.stringify(row)).join("\n"),
  wrapped: (records) => JSON.stringify({ results: records }),
  columns: (records) => JSON.stringify(columnsOf(records, (cells) => cells)),
  "columns of pandas": (records) => JSON.stringify(columnsOf(records, (cells) => ({ ...cells }))),
  "under keys": (records) =>
    JSON.stringify(Object.fromEntries(records.map((record, i) => [`case${i}`, record]))),
};

/** Three rising numbers of four digits. */
const digitsOf = (pick: Choices): number[] => [1, 3, 6].map((first) => 1000 * first + 1 + pick.below(999));

/** Returns what a function returns, or the word `refused` for an ambiguous decimal mark. */
function outcome(read: () => readonly unknown[]): readonly unknown[] | string {
  try {
    return read();
  } catch (error) {
    if (!/may mean \d+ or/.test((error as Error).message)) throw error;
    return "refused";
  }
}

/** Checks that each reader agrees with `readRows` on the files that `write` makes. */
function law(name: string, seeds: number, write: (pick: Choices, reader: Reader) => string): void {
  for (const [kind, reader] of Object.entries(READERS))
    test(`${name}: ${kind}`, (t) => {
      t.mock.method(console, "error", () => {});
      const path = join(scratchFolder(t), "input.txt");
      for (let seed = 0; seed < cases(seeds); seed++) {
        const text = write(choices(seed), reader);
        writeFileSync(path, text);
        const cells = outcome(() => readRows(path).map((row) => row[reader.column]));
        assert.ok(cells === "refused" || [...cells].filter(Number.isFinite).length === 3, text);
        assertAlike(
          outcome(() => reader.read(path)),
          cells,
          text,
        );
      }
    });
}

law("the decimal mark is that of readRows", 400, (pick, reader) => {
  const mark = pick.of([".", ","]);
  const values = digitsOf(pick).map((digits) => String(digits).replace(/^\d/, `$&${mark}`));
  const spare = pick.of(["0.715", "2,5", "7"]);
  const after = pick.of(["", "\nAll runs used version 1.5 of the server.\n"]);
  return delimited(recordsOf(reader, values, spare), pick.of([",", ";", "\t", "|"])) + after;
});

law("JSON has the cells of readRows", 300, (pick, reader) => {
  const values = digitsOf(pick).map((digits) => digits / 1000);
  return pick.of(Object.values(JSON_SHAPES))(recordsOf(reader, values, 7));
});
