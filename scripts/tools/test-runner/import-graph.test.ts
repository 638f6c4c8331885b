import assert from "node:assert/strict";
import { test } from "node:test";
import { distances, importGraph, neededBy } from "./import-graph.ts";

test("imports, workers, and data files count as dependencies, but type imports and comments do not", () => {
  const text = `/** Like \`"./told.ts"\`. */
import type { Shape } from "./types.ts";
import { type Other, run } from "../core/run.ts";
export * from "./again.ts";
const worker = new URL("./worker.ts", import.meta.url);
const table = join(here, "../../data/golden/mutants.csv");
const program = 'import { raft } from "protolab"';
const late = await import("./late.ts");
// Never "./told.ts".
read(join(root, "README.md"), "no-such-file.md");
`;
  assert.deepEqual(neededBy("lib/study/a.test.ts", text), [
    "lib/core/run.ts",
    "lib/study/again.ts",
    "lib/study/worker.ts",
    "data/golden/mutants.csv",
    "lib/study/late.ts",
    "README.md",
    "lib/index.ts",
  ]);
});

test("dependents are ordered by distance, and cycles are visited only once", () => {
  const graph = new Map([
    ["a.ts", ["b.ts"]],
    ["b.ts", ["a.ts", "c.ts"]],
    ["c.ts", []],
    ["far.test.ts", ["a.ts"]],
    ["near.test.ts", ["far.ts", "c.ts"]],
    ["texts.test.ts", ["data/texts/"]],
    ["other.test.ts", ["data/"]],
  ]);
  assert.deepEqual(
    [...distances(graph, ["c.ts"])],
    [
      ["c.ts", 0],
      ["b.ts", 1],
      ["near.test.ts", 1],
      ["a.ts", 2],
      ["far.test.ts", 3],
    ],
  );
  // Code that mentions a folder depends on the data files inside it.
  const readers = [...distances(graph, ["data/texts/one.csv"]).keys()].slice(1);
  assert.deepEqual(new Set(readers), new Set(["texts.test.ts", "other.test.ts"]));
});

test("in this project, a protocol's test depends on it directly, and the CLI test reaches the commands", () => {
  const graph = importGraph();
  const near = distances(graph, ["lib/protocols/consensus/zab/zab.ts"]);
  assert.equal(near.get("lib/protocols/consensus/zab/zab.test.ts"), 1);
  assert.ok(
    (distances(graph, ["scripts/cli/commands/check.ts"]).get("scripts/tests/e2e/cli.slow.test.ts") ?? 9) < 4,
  );
});
