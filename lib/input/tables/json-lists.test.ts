import assert from "node:assert/strict";
import { test } from "node:test";
import { chooseList } from "./json-lists.ts";

const itemsOf = (document: unknown): readonly unknown[] | undefined => chooseList(document)?.list.items;
const pathOf = (document: unknown): string | undefined => chooseList(document)?.list.path.join(".");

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
  assert.equal(pathOf({ a: { rows }, b: { rows } }), "a.rows");
  assert.equal(pathOf({ a: { rows }, rows }), "rows");
  assert.equal(pathOf({ a: { rows }, values: [1, 2] }), "a.rows");
  assert.equal(pathOf({ tags: ["x", "y"], rows }), "rows");
  assert.equal(pathOf({ times: ["1 ms", "2 ms"], rows }), "times");
  assert.deepEqual(
    chooseList({ a: { rows }, rows })?.others.map(({ path }) => path),
    [["a", "rows"]],
  );
  assert.equal(pathOf([{ rows }]), "rows");
  assert.equal(chooseList({ rows: [] }), undefined);
});
