/** Tests that readers lose no part of a file without saying so, and mistake no text for data. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { markdownText } from "../../core/markdown-text.ts";
import { measuredLatency } from "../latency/file.ts";
import { priceList } from "../price-list.ts";
import { readRoundTrips } from "../rtt/round-trips.ts";
import { sampleFiles } from "../sample-files.fixture.ts";
import { scalingOfOne } from "../scaling-file.ts";
import { readHeadedTable } from "./headed-table.ts";
import { readLiteralTable } from "./literal-table.ts";

const write = sampleFiles();
const json = (value: unknown): string => write(JSON.stringify(value), "results.json");

function columnsOf(path: string): Record<string, readonly unknown[]> {
  return Object.fromEntries(readLiteralTable(path).columns.map(({ heading, values }) => [heading, values]));
}
const notesOf = (path: string): string => readLiteralTable(path).notes.join("\n");

test("records under keys are rows, with their keys in the first columns", () => {
  assert.deepEqual(columnsOf(json({ 2: { ops: 70, ms: 1.5 }, 4: { ops: 50, ms: 2 }, unit: "ms" })), {
    key: [2, 4],
    ops: [70, 50],
    ms: [1.5, 2],
  });
  assert.deepEqual(columnsOf(json({ zab: { 3: { ops: 7 }, 5: { ops: 6 } }, chain: { 9: { ops: 8 } } })), {
    key: ["zab", "zab", "chain"],
    "key 2": [3, 5, 9],
    ops: [7, 6, 8],
  });
  assert.deepEqual(columnsOf(json({ a: { key: 1 }, b: { key: 2 } })), { "key 2": ["a", "b"], key: [1, 2] });
});

test("lists of records under the same keys of several objects are one table", () => {
  const runs = (...ops: number[]) => ({ runs: ops.map((one) => ({ ops: one })) });
  assert.deepEqual(columnsOf(json({ zab: runs(7, 6), chain: runs(8, 9) })), {
    from: ["zab", "zab", "chain", "chain"],
    ops: [7, 6, 8, 9],
  });
  const bySize = (ops: number) => ({ 3: runs(ops, 1), 5: runs(ops + 1, 1) });
  const nested = columnsOf(json({ zab: bySize(10), chain: bySize(20) }));
  assert.deepEqual(nested["list"], [...new Array(4).fill("zab"), ...new Array(4).fill("chain")]);
  assert.deepEqual(nested["ops"], [10, 1, 11, 1, 20, 1, 21, 1]);
  const withUnits = { zab: { unit: "ms", ...runs(7, 6) }, chain: { unit: "us", ...runs(8, 9) } };
  assert.match(notesOf(json(withUnits)), /left out "chain"/);
});

test("an object with values of its own is one record", () => {
  for (const record of [
    { nodes: 5, ops: 70, ms: { mean: 2, p99: 6 } },
    { nodes: 5, ops: 70 },
    { setup: { nodes: 5 }, result: { ops: 70 } },
  ])
    assert.deepEqual(columnsOf(json(record)), columnsOf(json([record])));
  assert.equal(
    measuredLatency(json({ puts: { count: 900, ops_per_second: 40, avg_latency_ms: 2.5 } })).distribution
      .mean,
    0.0025,
  );
});

test("columns with numbered rows keep their numbers unless those only count from 0", () => {
  assert.deepEqual(columnsOf(json({ n: { 0: 2, 1: 4 }, ops: { 0: 70, 1: 50 } })), {
    n: [2, 4],
    ops: [70, 50],
  });
  assert.deepEqual(columnsOf(json({ zab: { 3: 70, 5: 50 }, chain: { 3: 90 } })), {
    key: [3, 5],
    zab: [70, 50],
    chain: [90, Number.NaN],
  });
});

test("a missing record is a row of gaps, and a list of labels is a field", () => {
  assert.deepEqual(columnsOf(json({ 2: null, 4: { ops: 50 } })), { key: [2, 4], ops: [Number.NaN, 50] });
  assert.deepEqual(columnsOf(json({ tags: ["ssd", "lan"], ops: 70 })).ops, [70]);
});

test("a field has the unit of the record around it", () => {
  const path = json([{ nodes: 3, latency_us: { avg: 700, max: 900 } }]);
  assert.equal(measuredLatency(path, { column: "avg" }).distribution.mean, 0.0007);
});

test("JSON that is no table is refused", () => {
  assert.throws(() => columnsOf(write('[{"ops": 1}]\n7 more\n')), /:2: must be JSON .unexpected text/);
  assert.throws(() => columnsOf(json([{ ops: 1 }, 7])), /:1: list must hold only records, got 7/);
  for (const value of [{}, 7]) assert.throws(() => columnsOf(json(value)), /JSON must be a list of records/);
});

test("a field counts even if only a late record has it", () => {
  const records = [...Array.from({ length: 1500 }, () => ({ ops: 1 })), { ops: 2, p99: 3 }];
  assert.deepEqual(readHeadedTable(json(records), () => false).header.cells, ["ops", "p99"]);
});

test("every reader names the parts of JSON that it leaves out", () => {
  const quantiles = [
    { percentile: 50, ms: 1 },
    { percentile: 99, ms: 4 },
  ];
  assert.match(
    measuredLatency(json({ a: { quantiles }, b: { tail: quantiles } })).notes.join(),
    /left out "b"/,
  );
  assert.throws(
    () => measuredLatency(json({ a: { quantiles }, b: { quantiles } })),
    /one row must be chosen/,
  );
  const sites = { Oslo: { Lima: 180 }, Lima: { Oslo: 182 } };
  assert.match(readRoundTrips("", json({ may: sites, june: sites })).notes.join(), /left out "june"/);
  assert.throws(
    () => readRoundTrips("", json({ Oslo: { Lima: { avg: 180 } }, Lima: { Oslo: 182 } })),
    /"Lima.Oslo" must be a record/,
  );
  const machines = [
    { machine: "a", price: 730 },
    { machine: "b", price: 1460 },
  ];
  assert.equal(priceList(json({ eu: { machines }, us: { machines } })).length, 4);
  assert.throws(
    () => priceList(json({ eu: { machines }, us: { spot: machines } })),
    /one list of prices.*got also "us"/,
  );
  assert.throws(() => priceList(json({ currency: "EUR", machines })), /got also "currency"/);
  assert.equal(priceList(json({ date: "2026-05-01", unit: "USD/month", machines }))[1].machine().perHour, 2);
});

test("text below a table is left out, with a note", () => {
  const markdown = "| rate | ms |\n|---|---|\n| 10 | 2.5 |\n| 20 | 3.5 |\n";
  const csv = "rate,ms\n10,2.5\n20,3.5\n";
  const files = [
    `${markdown}\nWe used one disk.\n`,
    `${markdown}\nDone\n`,
    `${csv}Measured on Monday\n`,
    `${csv}We used one disk, and no cache.\n`,
    `${markdown}Disks: a | b\n`,
    `${csv}\nWe used one disk, one core, and no cache.\n`,
  ];
  for (const text of files) {
    assert.deepEqual(columnsOf(write(text)), { rate: [10, 20], ms: [2.5, 3.5] }, text);
    assert.match(notesOf(write(text)), /^left out "line \d: [WDM]/);
    assert.match(measuredLatency(write(text), { column: "ms" }).notes.join(), /left out "line \d/);
  }
  assert.deepEqual(columnsOf(write("ms\n2.5\n3.5\nWe used one disk.\n")), { ms: [2.5, 3.5] });
  assert.equal(measuredLatency(write(`${csv}Total,6\n\nWe used one disk.\n`), { column: "ms" }).count, 2);
  for (const text of ["day,ms\n2026-05-01,2\nFrom our lab\n", "system,ms\nzab,2\nSource: our lab\n"])
    assert.deepEqual(columnsOf(write(text)).ms, [2]);
  assert.deepEqual(columnsOf(write("system,ms\nzab,2\nMulti Paxos,\n")).system, ["zab", "Multi Paxos"]);
});

test("a Markdown table is found below any amount of text", () => {
  const text = `${'Start it with mode="quick" | tee, twice.\n'.repeat(150)}\n| rate | ms |\n|--|--:|\n| 10 | 2 |\n`;
  assert.deepEqual(columnsOf(write(text)), { rate: [10], ms: [2] });
});

test("a second table with other columns does not continue the first", () => {
  const path = write("rate,latency_ms\n10,2\n20,3\n\nnodes,latency_us\n3,700\n5,900\n");
  assert.throws(
    () => columnsOf(path),
    /:5: file must have one table, got a second header "nodes", "latency_us"/,
  );
  assert.match(measuredLatency(path).notes.join(), /left out "line 2: 10, 2", "line 3: 20, 3"/);
});

test("a short first block is read like a long one", () => {
  const { count, notes } = measuredLatency(
    write("# cold\nid,latency_ms\n1,2\n\n# warm\nid,latency_ms\n1,4\n2,6\n"),
  );
  assert.equal(count, 3);
  assert.match(notes.join(), /left out "line 5: # warm"/);
});

test("Markdown cells come back as they were written", () => {
  const names = [
    "fast_path",
    "$7 <i>",
    "get|put",
    "*all*",
    "a\\|b",
    "c:\\",
    "[x](y)",
    '"quoted"',
    "&amp;",
    "`id`",
  ];
  const rows = names.map((name) => `| ${markdownText(name)} | 1 |\n`);
  assert.deepEqual(columnsOf(write(`| name | n |\n|---|---|\n${rows.join("")}`)).name, names);
});

test("labeled statistics may have decimal commas or thousands", () => {
  const tail = (text: string): number => measuredLatency(write(text)).distribution.quantile(0.99);
  assert.equal(tail("p50: 2,5 ms\np99: 7,25 ms\n"), 0.00725);
  assert.equal(tail("p50: 812.5 ms, p99: 1,250 ms\n"), 1.25);
  assert.throws(() => tail("p50: 812 ms\np99: 1,250 ms\n"), /:2: column "p99" may mean 1250 or 1.250/);
});

test("a factor and a borrowed decimal comma count in a table of scalability and in a histogram", () => {
  assert.deepEqual(
    scalingOfOne(write("nodes,throughput\n1,900\n2,1.7K\n")).points.map(({ throughput }) => throughput),
    [900, 1700],
  );
  const { points, notes } = scalingOfOne(write("nodes\tthroughput\tp99\n1\t1.400\t0,5\n"));
  assert.equal(points[0].throughput, 1400);
  assert.match(notes.join(), /"1.400" in column "throughput" is read with a decimal comma/);
  assert.equal(measuredLatency(write("latency_ms;count\n0,5;1.500\n1,5;500\n")).count, 2000);
});

test("a unit beside the records of JSON is named", () => {
  const { notes } = readLiteralTable(json({ unit: "us", results: [{ nodes: 3, latency: 560 }] }));
  assert.match(notes.join(), /values are in us, which no column states/);
});
