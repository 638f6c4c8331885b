/** The law "literal": the cells of a file, the rows read, and the points drawn agree, whatever the other rows and columns are. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { formula, plot, readRows, sweepModel } from "protolab";
import { cases } from "../../../lib/cases.fixture.ts";
import { type Dimension, UNITS } from "../../../lib/core/units.ts";
import { assertAlike, type Choices, choices, linesIn, scratchFolder } from "./laws.fixture.ts";

/** A cell's value and its text. */
type Cell = readonly [value: number | string, text: string];
type Table = readonly Readonly<Record<string, Cell>>[];

const X_NAMES = ["threads", "rtt", "payload", "batchSize", "time", "skew", "readShare", "rate"];
const Y_NAMES = ["ops", "commitLatency", "bandwidth", "fsync", "throughput", "failedShare", "p99_ms"];
const SYSTEMS = [
  ["etcd"],
  ["fifo", "total"],
  ["max", "mean", "sum"],
  ["3.4.27", "3.5.9"],
  ["10.0.0.1", "10.0.0.2"],
  ["2PC", "3PC"],
  ["7B", "70B"],
];

const plain = (value: number | string): Cell => [value, String(value)];

/** Columns that must change nothing, as functions of a row's index and its x. */
const BYSTANDERS: Readonly<Record<string, (index: number, x: number) => Cell>> = {
  id: (index) => plain(index + 1),
  errors: (index) => plain(index % 5 === 0 ? 1 : 0),
  machines: (_, x) => plain(Math.ceil(x / 3)),
  host: () => plain("192.168.100.101"),
  date: () => plain("04.03.2026"),
  started: (index) => plain(new Date(1.8e12 + 1000 * index).toISOString()),
};

/** The ways to write a number of milliseconds. The first row decides the column's unit. */
const FORMS: readonly ((value: number, index: number) => string)[] = [
  String,
  String,
  (value) => `${value} ms`,
  (value) => `${value} ± ${value / 4}`,
  (value, index) => (index % 2 === 0 ? `${value}ms` : `${Math.round(value * 1e6)} ns`),
];

const delimited = (table: Table, line: (texts: string[]) => string): string =>
  [Object.keys(table[0]), ...table.map((row) => Object.values(row).map(([, text]) => text))]
    .map(line)
    .join("\n");

const DIALECTS: Readonly<Record<string, (table: Table) => string>> = {
  csv: (table) => delimited(table, (texts) => texts.join()),
  "quoted.csv": (table) => `\ufeff${delimited(table, (texts) => `"${texts.join('","')}"\r`)}`,
  tsv: (table) => delimited(table, (texts) => texts.join("\t")),
  md: (table) => delimited(table, (texts) => `| ${texts.join(" | ")} |`).replace("\n", "\n|---|---|\n"),
  json: (table) => JSON.stringify(table, (key, cell) => (key !== "" && Array.isArray(cell) ? cell[1] : cell)),
};

function tableOf(pick: Choices, x: string, y: string): Table {
  const xScale = pick.of([1000, 1, 1e-3, 1e-9]);
  const yScale = pick.of([1e5, 1000, 1, 1e-3]);
  const form = pick.of(FORMS);
  const repetition = pick.of(["run", "iteration", "seed"]);
  const runs = pick.of([1, 1, 3]);
  const others = pick.shuffled(Object.keys(BYSTANDERS)).slice(pick.below(7));
  const order = pick.shuffled(["system", x, repetition, y, ...others]);
  const points = pick
    .of(SYSTEMS)
    .flatMap((system) =>
      [2, 4, 8].flatMap((at) => Array.from({ length: runs }, (_, run) => ({ system, at, run }))),
    );
  return points.map(({ system, at, run }, index) => {
    const value = Number(((1001 + pick.below(8000)) / yScale).toPrecision(4));
    const cells: Record<string, Cell> = {
      system: plain(system),
      [x]: plain(Number((at / xScale).toPrecision(1))),
      [repetition]: plain(run),
      [y]: [value, form(value, index)],
      ...Object.fromEntries(others.map((name) => [name, BYSTANDERS[name](index, at)])),
    };
    return Object.fromEntries(order.map((name) => [name, cells[name]]));
  });
}

/** Returns a line for each system, with the mean of the cells at each x. */
function expectedLines(table: Table, x: string, y: string): number[][][] {
  const groups = (rows: Table, name: string): Table[] =>
    [...new Set(rows.map((row) => row[name][0]))].map((value) =>
      rows.filter((row) => row[name][0] === value),
    );
  return groups(table, "system").map((line) =>
    groups(line, x).map((rows) => [
      Number(rows[0][x][0]),
      rows.reduce((sum, row) => sum + Number(row[y][0]), 0) / rows.length,
    ]),
  );
}

test("a file's cells are the rows that are read and the points that are drawn", (t) => {
  const folder = scratchFolder(t);
  for (let seed = 0; seed < cases(200); seed++) {
    const pick = choices(seed);
    const x = pick.of(X_NAMES);
    const y = pick.of(Y_NAMES);
    const dialect = pick.of(Object.keys(DIALECTS));
    const table = tableOf(pick, x, y);
    const path = join(folder, `${seed}.${dialect}`);
    const text = DIALECTS[dialect](table);
    writeFileSync(path, text);
    const rows = readRows(path, { warn() {} });
    const names = Object.keys(table[0]);
    assertAlike(
      rows.map((row) => names.map((name) => row[name])),
      table.map((row) => names.map((name) => row[name][0])),
      text,
    );
    const labels = pick.of([{}, { yLabel: "Latency (ms)" }, { xLabel: "Size (kB)" }, { xLabel: "RTT (ms)" }]);
    const from = pick.below(2);
    const given = pick.of([rows, rows.map((row) => ({ ...row, added: 1 }))]).slice(from);
    assertAlike(
      linesIn(plot(given, { x, y, ...labels })),
      expectedLines(table.slice(from), x, y),
      `${text}\n${JSON.stringify(labels)}`,
    );
  }
});

const RATES = { "1/s": 1, "/s": 1, kHz: 1e3, "ops/s": 1, "Mop/s": 1e6, "req/min": 1 / 60, "1/h": 1 / 3600 };
/** Each unit with its size, by dimension. A heading may also have a plain multiple. */
const UNIT_LISTS = Object.values({ ...UNITS, rate: RATES, one: { "1": 1, "%": 0.01, k: 1e3, M: 1e6 } }).map(
  Object.entries,
);
/** The units with which a cell stays text. `7B`, `3d`, and `4k` may be names. */
const NO_CELL = ["B", "d", "h", "1", "k", "M", "1/h"];
/** In a heading, `min` is a minimum. */
const NO_HEADING = ["min"];

/** A percentage and thousands are both plain numbers, but do not convert. */
const areAlike = (a: string, b: string): boolean => !/^(?:%[kM]|[kM]%)$/.test(a + b);

/** Writes a column in one unit. Its label names no unit, that one, or another one of its dimension. */
function columnWithUnit(
  pick: Choices,
  words: string,
  [unit, size]: [string, number],
  list: [string, number][],
) {
  const forms = [
    ...(NO_HEADING.includes(unit) ? [] : [`${words} (${unit})`, `${words} [${unit}]`]),
    ...(NO_CELL.includes(unit) ? [] : [words]),
  ];
  const heading = pick.of(forms);
  const scale = pick.of([0.001, 1, 1000]);
  const values = [1.5, 2.5, 4.5].map((value) => value * scale);
  const [shown, shownSize] = pick.of([
    ["", size],
    [unit, size],
    pick.of(list.filter(([other]) => areAlike(unit, other))),
  ] as const);
  return {
    heading,
    cells: values.map((value) => (heading === words ? `${value} ${unit}` : `${value}`)),
    label: shown === "" ? undefined : `Mine (${shown})`,
    drawn: values.map((value) => (value * size) / shownSize),
  };
}

test("a column in any unit is drawn in that unit, or in the one of its label, on both axes", (t) => {
  const path = join(scratchFolder(t), "units.csv");
  const { mock } = t.mock.method(console, "error", () => {});
  const all = UNIT_LISTS.flatMap((list) => list.map((unit) => [unit, list] as const));
  for (let seed = 0; seed < Math.max(2 * all.length, cases(1000)); seed++) {
    const pick = choices(seed);
    // Each unit gets its turn on each axis.
    const [x, y] = [seed, seed + 7 * Math.floor(seed / all.length) + 20].map((turn, i) =>
      columnWithUnit(pick, pick.of([X_NAMES, Y_NAMES.slice(0, -1)][i]), ...all[turn % all.length]),
    );
    const text = [`${x.heading},${y.heading}`, ...x.cells.map((cell, i) => `${cell},${y.cells[i]}`)].join(
      "\n",
    );
    writeFileSync(path, text);
    const rows = readRows(path, { warn() {} });
    const [xName, yName] = Object.keys(rows[0]);
    const options = {
      x: xName,
      y: yName,
      ...(x.label && { xLabel: x.label }),
      ...(y.label && { yLabel: y.label }),
    };
    const chart = plot(pick.of([rows, rows.map((row) => ({ ...row, added: 1 }))]), options);
    assertAlike(
      linesIn(chart),
      [x.drawn.map((at, i) => [at, y.drawn[i]])],
      `${text}\n${JSON.stringify(options)}`,
    );
  }
  assert.equal(mock.callCount(), 0);
});

test("a row with a cell in any unit is the same input as that cell's text, and its bounds may have other units", (t) => {
  const path = join(scratchFolder(t), "inputs.csv");
  const dimensions = Object.keys(UNITS) as Dimension[];
  for (const [i, list] of UNIT_LISTS.entries()) {
    const units = list.filter(([unit]) => !NO_CELL.includes(unit));
    const model = formula("Same", "out = given * 1", { units: { given: dimensions[i] } });
    for (const [j, [unit, size]] of units.entries()) {
      const [other, otherSize] = units[(j + 1) % units.length];
      const bound = (value: number): string => `${(value * size) / otherSize} ${other}`;
      writeFileSync(
        path,
        `n,given,given_low,given_high\n1,2 ${unit},${bound(1)},${bound(4)}\n2,2 ${unit},${bound(1)},${bound(4)}`,
      );
      const rows = readRows(path, { warn() {} });
      const { n: _, given_low: __, given_high: ___, ...inputs } = rows[0];
      const expected = model({ given: 2 * size }).out;
      assertAlike(
        [model(inputs).out, sweepModel(model, {}, inputs).rows[0].outputs?.out],
        [expected, expected],
        unit,
      );
      const bars = (plot(rows, { x: "n", y: "given" }).data.at(-1) as { error_y?: Record<string, number[]> })
        .error_y;
      assertAlike(
        [bars?.arrayminus, bars?.array],
        [
          [1, 1],
          [2, 2],
        ],
        `${unit} and ${other}`,
      );
    }
  }
});

test("columns on one axis keep their numbers, unless their units convert", () => {
  const all = UNIT_LISTS.flatMap((list, kind) =>
    list.map(([unit, size]) => ({ unit, size, kind: unit === "%" ? -1 : kind })),
  );
  const units = all.filter(({ unit }) => ![...NO_HEADING, "1"].includes(unit));
  const plain = units.filter(({ unit }) => "% k M".includes(unit));
  for (let seed = 0; seed < cases(300); seed++) {
    const pick = choices(seed);
    const [a, b] = pick.shuffled(seed % 2 === 0 ? plain : units);
    const y = [`first (${a.unit})`, `second (${b.unit})`];
    const factor = a.kind === b.kind ? b.size / a.size : 1;
    const drawn = linesIn(plot({ n: [1, 2], [y[0]]: [12, 50], [y[1]]: [3, 5] }, { x: "n", y }));
    assertAlike(
      drawn.map((line) => line.map(([, value]) => value)),
      [
        [12, 50],
        [3 * factor, 5 * factor],
      ],
      String(y),
    );
  }
});

test("every line of a file is a row, or is named as left out", (t) => {
  const path = join(scratchFolder(t), "lines.csv");
  const { mock } = t.mock.method(console, "error", () => {});
  for (let seed = 0; seed < cases(200); seed++) {
    const pick = choices(seed);
    const top = pick.of([[], ["size,ms"]]);
    const first = pick.of(["1,2.5", "52.5,"]);
    const lines = [
      ...top,
      first,
      "3,4.5",
      pick.of(["#ops,5", "4,", "7,8"]),
      "9,1.5",
      pick.of(["Total,9", "(4 rows)", "10,2"]),
    ];
    writeFileSync(path, lines.join("\n"));
    mock.resetCalls();
    const { length } = readRows(path);
    const named = mock.calls.flatMap((call) => String(call.arguments[0]).match(/line \d+:/g) ?? []);
    assert.equal(length + named.length, lines.length - top.length, lines.join("\n"));
  }
});

test("rows of several files are drawn in one unit, or are refused", (t) => {
  const path = join(scratchFolder(t), "overwritten.csv");
  const seconds = { us: 1e-6, ms: 1e-3, s: 1 };
  for (let seed = 0; seed < cases(300); seed++) {
    const pick = choices(seed);
    const units = pick.shuffled(["us", "ms", "s"] as const).slice(pick.below(3));
    const values = units.map((_, i) => [1 + pick.below(3), 5 + i]);
    // The series differ only in the unit of their column.
    const rows = units.flatMap((unit, i) => {
      writeFileSync(
        path,
        ["n,gap,wait", ...values[i].map((value, n) => `${n},1 ${unit},${value} ${unit}`)].join("\n"),
      );
      return readRows(path, { warn() {} }).map((row) => ({ ...row, copied: true }));
    });
    const added = pick.of([[], [], [{ n: 2, wait: 77 }]]);
    const options = pick.of([{ yUnit: "ms" }, { yLabel: "Wait (ns)" }]);
    const draw = () => linesIn(plot([...rows, ...added], { x: "n", y: "wait", ...options }));
    const perSecond = "yUnit" in options ? 1e3 : 1e9;
    const expected = values.map((line, i) =>
      line.map((value, n) => [n, perSecond * value * seconds[units[i]]]),
    );
    // A number of unknown unit is read in seconds, if yUnit declares that.
    if (added.length === 0) assertAlike(draw(), expected, `${units} ${values}`);
    else if (String(units) !== "s" || "yLabel" in options) assert.throws(draw, /has no known unit/);
  }
});
