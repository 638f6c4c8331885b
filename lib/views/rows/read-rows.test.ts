import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { readRows } from "./read-rows.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-read-rows-"));
after(() => rmSync(folder, { recursive: true }));

function read(name: string, text: string): ReturnType<typeof readRows> {
  writeFileSync(join(folder, name), text);
  return readRows(join(folder, name));
}

test("addresses, versions, dates, and lists stay text, and do not change the numbers beside them", () => {
  const labels = [
    "10.0.0.1|10.0.0.2",
    "192.168.100.101|192.168.100.102",
    "3.4.27|3.5",
    "04.03.2026|05.03.2026",
    "1,2,3|4,5,6",
    "1 2|3 4",
  ];
  for (const [a, b] of labels.map((pair) => pair.split("|")))
    for (const ms of [1.125, 5.5])
      assert.deepEqual(read("a.csv", `label,nodes,rtt\n"${a}",3,${ms}\n"${b}",5,2.250\n`), [
        { label: a, nodes: 3, rtt: ms },
        { label: b, nodes: 5, rtt: 2.25 },
      ]);
});

test("numbers keep their groups of thousands, signs, and exponents", () => {
  const forms = {
    "1.234.567": 1234567,
    "1,234,567.5": 1234567.5,
    "1.234,5": 1234.5,
    "1 234,5": 1234.5,
    "1'234": 1234,
    "−,5": -0.5,
    "2.E3": 2000,
  };
  for (const [text, value] of Object.entries(forms))
    assert.deepEqual(
      read("b.csv", `name;value\na;${text}\nb;7\n`).map((row) => row.value),
      [value, 7],
      text,
    );
});

test("numerals in JSON strings become numbers, unless distinct ones would merge", () => {
  const text = '[{"version":"1.1","ms":"5"},{"version":"1.10","ms":"5"}]';
  assert.deepEqual(read("c.json", text), [
    { version: "1.1", ms: 5 },
    { version: "1.10", ms: 5 },
  ]);
});

/** Returns the rows of a file as lists, and the notes on them. */
function noted(name: string, text: string, options = {}): [unknown[][], string] {
  const notes: string[] = [];
  writeFileSync(join(folder, name), text);
  const rows = readRows(join(folder, name), { ...options, warn: (line) => notes.push(line) });
  return [rows.map(Object.values), notes.join("\n").replaceAll(`${join(folder, name)}: `, "")];
}

test("a row named total stays among names, and any row that is left out is named", () => {
  assert.deepEqual(noted("d.csv", "order,ms\nfifo,1\ncausal,2\ntotal,5"), [
    [
      ["fifo", 1],
      ["causal", 2],
      ["total", 5],
    ],
    "",
  ]);
  assert.deepEqual(noted("d.csv", "Results\nnodes,ms\n3,1\nnodes,ms\n5,2\nTotal,3"), [
    [
      [3, 1],
      [5, 2],
    ],
    'left out "line 1: Results", "line 4: nodes, ms", "line 6: Total, 3"',
  ]);
  assert.deepEqual(noted("d.csv", "db,ms\na,1\n(1 row)"), [[["a", 1]], 'left out "line 3: (1 row)"']);
  assert.deepEqual(
    noted("d.csv", "52.5,,\n143.5,145.5,\n148.5,145.5,38.5")[0].map(([first]) => first),
    [52.5, 143.5, 148.5],
  );
  assert.equal(noted("d.csv", "0,1\n2,3\n4,5")[1], 'line 1 is read as the header: "0", "1"');
  assert.equal(noted("d.csv", "n,ms\n1,timeout\n2,n/a\n3,4")[1], 'column "ms" has NaN in place of "timeout"');
});

test("cells with units and intervals become numbers in one unit", () => {
  const forms: [string, string[], unknown[]][] = [
    ["p99", ["12.5 ms", "1.2 s", "800µs", "0"], [12.5, 1200, 0.8, 0]],
    ["p99 (us)", ["12.5 ms", "7"], [12_500, 7]],
    ["size", ["64B", "1 KiB"], [64, 1024]],
    ["size", ["1.5 KB", "2 KB"], [1.5, 2]],
    ["rate", ["500", "1K", "2.3k", "1.1 M"], [500, 1000, 2300, 1_100_000]],
    ["rate", ["2K ± 100", "2 ± 0.1K"], [2000, 1900, 2100, 2000, 1900, 2100]],
    ["block (B)", ["4k", "8k"], ["4k", "8k"]],
    ["lost", ["1.5%", "+2%"], [1.5, 2]],
    ["mean", ["8.9 ± 0.6", "6 (5 to 9)", "200 ± 2%"], [8.9, 8.3, 9.5, 6, 5, 9, 200, 196, 204]],
    ["mean", ["9 ms ± 500 us", "2 ± 0.1 s"], [9, 8.5, 9.5, 2000, 1900, 2100]],
    ...[
      ["1 KB", "2 MB"],
      ["5 ms", "7"],
      ["5 ms", "1 kB"],
      ["4k", "8k", "7B"],
      ["3 nodes", "5 nodes"],
    ].map((cells): [string, string[], string[]] => ["text", cells, cells]),
  ];
  for (const [heading, cells, expected] of forms)
    assert.deepEqual(
      noted("e.csv", `id,${heading}\n${cells.map((cell) => `a,${cell}`).join("\n")}`)[0].flatMap((row) =>
        row.slice(1),
      ),
      expected,
    );
});

test("distinct strings stay distinct, and a decimal mark is the column's own or is stated", () => {
  assert.deepEqual(noted("f.csv", 'v,ms\n"1.1","5"\n"1.10","6"'), [
    [
      ["1.1", 5],
      ["1.10", 6],
    ],
    "",
  ]);
  assert.match(noted("f.csv", "v,ms\n1.1,5\n1.10,6")[1], /^"1.1", "1.10" in column "v" are one number/);
  assert.deepEqual(noted("f.csv", "id,ms\n9007199254740993,5\n9007199254740992,6")[0][0], [
    "9007199254740993",
    5,
  ]);
  assert.deepEqual(noted("f.csv", 'a,b,c\n"1,5",2.5,1.125'), [[[1.5, 2.5, 1.125]], ""]);
  assert.deepEqual(noted("f.csv", "a;b\n1,5;1.125"), [[[1.5, 1125]], ""]);
  assert.match(noted("f.tsv", "a\tb\n1,5\t1.125")[1], /"1.125" in column "b" is read with a decimal comma/);
  assert.throws(() => noted("f.tsv", "a\tb\n3\t1,125"), /may mean 1125 or 1.125.*decimal: "\."/);
  assert.deepEqual(
    [".", ","].map((decimal) => noted("f.tsv", "a\tb\n3\t1,125", { decimal })[0][0][1]),
    [1125, 1.125],
  );
});

test("of several lists in a JSON file, the outermost table is read, and a note names the others", () => {
  const benchmarks = [
    { threads: 1, time: 4.5 },
    { threads: 2, time: 2.4 },
  ];
  const rows = benchmarks.map(Object.values);
  const caches = [{ level: 1 }, { level: 2 }];
  const cases: [object, unknown[][], string][] = [
    [{ context: { caches }, benchmarks }, rows, 'read the list "benchmarks", and left out "context"'],
    [{ tags: ["a", "b"], run: { benchmarks } }, rows, 'read the list "run.benchmarks", and left out "tags"'],
    [{ run: { benchmarks }, shape: [2, 2] }, rows, 'read the list "run.benchmarks", and left out "shape"'],
    [{ x: [1, 2], y: [4.5, 2.4], host: { caches } }, rows, 'read the list "x+y", and left out "host"'],
    [{ samples: [3, 4], caches }, [[3], [4]], 'read the list "samples", and left out "caches"'],
    [{ errors: [], benchmarks }, rows, ""],
  ];
  for (const [value, expected, note] of cases)
    assert.deepEqual(noted("lists.json", JSON.stringify(value)), [expected, note]);
});
