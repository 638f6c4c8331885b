/** Tests streaming JSON parsing. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { jsonRecords } from "./json-records.ts";

const VALUES = [{ a: '[,"}\\', b: [1, 2] }, 2.5, null, "x\ny", [], { c: { d: {} } }];
const LIST = JSON.stringify(VALUES, null, 1);
const LINES = VALUES.map((value) => JSON.stringify(value)).join("\n\n");

function* cut(text: string, size: number): Generator<string> {
  for (let at = 0; at < text.length; at += size) yield text.slice(at, at + size);
}

test("values and line numbers do not depend on chunk boundaries", () => {
  const last = LIST.split("\n").findIndex((line) => line.includes('"c"'));
  for (const size of [1, 2, 3, 7, 1000]) {
    const list = [...jsonRecords("x.json", cut(LIST, size), true)];
    assert.deepEqual(
      list.map(({ value }) => value),
      VALUES,
    );
    assert.deepEqual([list[0].line, list[5].line], [2, last]);
    const lines = [...jsonRecords("x.json", cut(LINES, size), false)];
    assert.deepEqual(
      lines.map(({ value }) => value),
      VALUES,
    );
    assert.deepEqual(
      lines.map(({ line }) => line),
      [1, 3, 5, 7, 9, 11],
    );
  }
});

test("invalid JSON is rejected with its line number, and Python's NaN is read as null", () => {
  const read = (text: string, isList: boolean): unknown[] =>
    [...jsonRecords("x.json", [text], isList)].map(({ value }) => value);
  assert.deepEqual(read('[{"a": NaN}, -Infinity, 3,]', true), [{ a: null }, null, 3]);
  assert.throws(() => read('[{"a": 1},\n {"b":\n 2, c: 3}]', true), {
    message: "x.json:3: must be JSON (Expected double-quoted property name)",
  });
  const long = `{"name": "a text that is longer than V8 shows"}\n{"b": tru, "name": "another long text"}\n`;
  assert.throws(() => read(long, false), { message: "x.json:2: must be JSON (Unexpected token ',')" });
});
