import assert from "node:assert/strict";
import { test } from "node:test";
import { settingPaths } from "./read-paths.ts";

const paths = (text: string, ...keys: string[]): string[] =>
  settingPaths({ text, keys }).map((one) => one.text);

test("a setting may name a file, but a label or a plain word does not", () => {
  assert.deepEqual(paths("ping.csv", "rtt"), ["ping.csv"]);
  assert.deepEqual(paths("rate=5 schedule=my day.csv"), ["my day.csv"]);
  assert.deepEqual([paths("tcp", "transport"), paths("a.csv", "labels", "x"), paths("a.csv")], [[], [], []]);
});
