import assert from "node:assert/strict";
import { test } from "node:test";
import { termOf } from "../algebra/read-term.ts";
import { textOf } from "../algebra/terms.ts";
import { headersAndFields } from "./fixed-bytes.ts";

const split = (bytes: string): string[] =>
  Object.values(headersAndFields(termOf(bytes), { header: 64, field: 4 })).map(textOf);

test("fixed bytes are whole headers, and fields for the rest", () => {
  assert.deepEqual(split("0"), ["0", "0"]);
  assert.deepEqual(split("128"), ["2", "0"]);
  assert.deepEqual(split("112"), ["1", "12"]);
  assert.deepEqual(split("236"), ["1", "43"]);
  assert.deepEqual(split("64 * (nodes - 1)"), ["nodes - 1", "0"]);
});

test("a list with a field for each node, or for each other node, follows one header", () => {
  assert.deepEqual(split("4 * nodes + 64"), ["1", "nodes"]);
  assert.deepEqual(split("4 * nodes + 60"), ["1", "nodes - 1"]);
});
