import assert from "node:assert/strict";
import { test } from "node:test";
import { choiceText, chooseList } from "./json-lists.ts";
import { readSheet } from "./json-sheet.ts";

const itemsOf = (document: unknown): readonly unknown[] | undefined => chooseList(document)?.items;
const pathOf = (document: unknown): string | undefined => chooseList(document)?.path.join(".");

test("a header and rows form a table, and a square matrix also gets its names down the side", () => {
  assert.deepEqual(itemsOf({ names: ["a", "b"], rows: [[1, 2]] }), [
    ["a", "b"],
    [1, 2],
  ]);
  assert.deepEqual(itemsOf({ names: ["a"], rows: [[1]] }), [
    ["", "a"],
    ["a", 1],
  ]);
  assert.equal(pathOf({ data: { names: ["a"], rows: [[1]] } }), "data.names+rows");
});

test("lists of values become columns, and lists of records are joined under their keys", () => {
  assert.deepEqual(itemsOf({ x: [1, 2], y: [3], none: [] }), [
    ["x", "y"],
    [1, 3],
    [2, undefined],
  ]);
  assert.deepEqual(itemsOf({ x: [1, 2] }), [1, 2]);
  assert.deepEqual(itemsOf({ a: [{ ms: 1 }], b: [{ ms: 2 }] }), [
    { from: "a", ms: 1 },
    { from: "b", ms: 2 },
  ]);
  assert.deepEqual(itemsOf({ a: [{ ms: 1 }] }), [{ ms: 1 }]);
});

test("the first list wins, unless a later one has rows and is shallower or follows mere names", () => {
  const rows = [{ ms: 1 }, { ms: 2 }];
  assert.equal(pathOf({ a: { rows }, b: { runs: rows } }), "a.rows");
  assert.equal(pathOf({ a: { rows }, rows }), "rows");
  assert.equal(pathOf({ a: { rows }, values: [1, 2] }), "a.rows");
  assert.equal(pathOf({ tags: ["x", "y"], rows }), "rows");
  assert.equal(pathOf({ times: ["1 ms", "2 ms"], rows }), "times");
  assert.equal(pathOf([{ rows }]), "rows");
  assert.equal(chooseList({ rows: [] }), undefined);
});

test("a larger list wins over its siblings and over deeper lists, but not over those of another object", () => {
  const results = [
    { nodes: 1, rate: 5 },
    { nodes: 2, rate: 9 },
  ];
  assert.equal(pathOf({ seeds: [1, 2, 3], results }), "results");
  assert.equal(pathOf({ values: [1, 2, 3, 4], results }), "values");
  assert.equal(pathOf({ machines: [{ host: "a" }, { host: "b" }], results }), "results");
  assert.equal(pathOf({ config: { sizes: [64, 512] }, ms: [1, 2, 3] }), "ms");
  assert.equal(pathOf({ config: { sizes: [64, 512] }, x: [1, 2], y: [3, 4] }), "x+y");
  assert.equal(pathOf({ run: { x: [1], y: [3] }, other: { results } }), "run.x+y");
  assert.equal(pathOf({ a: { sizes: [64, 512] }, b: { results } }), "a.sizes");
  assert.equal(pathOf({ context: { sizes: [64, 512] }, runs: [{ ms: [1, 2, 3] }] }), "runs.ms");
});

test("a list of columns is the header, and never labels the rows of a square table", () => {
  const data = [
    [1, 100],
    [2, 190],
  ];
  assert.deepEqual(itemsOf({ tags: ["x", "y"], columns: ["nodes", "rate"], data }), [
    ["nodes", "rate"],
    ...data,
  ]);
});

test("a note names joined lists, other lists, and the values beside a list in a lone record", () => {
  const noteOn = (document: unknown): string | undefined => {
    const chosen = chooseList(document);
    return chosen && choiceText(document, chosen);
  };
  assert.equal(noteOn({ ms: [1, 2], unit: "us", errors: [], host: null }), undefined);
  assert.equal(noteOn({ a: { ms: [1, 2] }, nodes: 0 }), 'read the list "a.ms", and left out "nodes"');
  assert.equal(noteOn({ a: { ms: [1, 2] }, b: { ms: [3, 4] } }), 'read the list "a.ms", and left out "b"');
  assert.match(
    String(noteOn({ warmup: [{ ms: 9 }], samples: [{ ms: 1 }] })),
    /^joined the lists "warmup\+samples"/,
  );
  assert.match(
    String(noteOn({ results: [{ mean: 1.5, times: [1, 2] }] })),
    /"results.times", and left out .*results.mean/,
  );
});

test("joined lists keep their names if the records have a field of that name", () => {
  assert.deepEqual(itemsOf({ a: [{ from: "10:00" }], b: [{ from: "11:00" }] }), [
    { list: "a", from: "10:00" },
    { list: "b", from: "11:00" },
  ]);
  assert.deepEqual(itemsOf({ a: [{ from: "a" }], b: [{ from: "b" }] }), [{ from: "a" }, { from: "b" }]);
});

test("a unit counts for a list unless it belongs to another list or to a single value", () => {
  const unitsOf = (document: object): readonly string[] =>
    readSheet("a.json", JSON.stringify(document)).comments;
  const latency = [1, 2];
  assert.deepEqual(unitsOf({ meta: { unit: "us" }, latency }), ["in us"]);
  assert.deepEqual(unitsOf({ config: { timeout: { value: 5, unit: "s" } }, latency }), []);
  assert.deepEqual(unitsOf({ read: { unit: "us", latency }, write: { unit: "ms", latency } }), ["in us"]);
});
