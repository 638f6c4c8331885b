import assert from "node:assert/strict";
import { test } from "node:test";
import type { DerivedDefinition } from "./definition.ts";
import { modelFile } from "./model-file.ts";

const DEFINITION: DerivedDefinition = {
  id: "derivedRing",
  title: "Ring",
  cites: [],
  assumes: ["One.", "Two."],
  ignores: ["jitter", "reads"],
  inputs: { rate: { tex: "r", dimension: "rate", meaning: "load", min: 0 } },
  between: {},
  outputs: { "a.b": { tex: "T", dimension: "time", meaning: "time" } },
  equations: ["x = 1"],
  requires: [],
  stable: ["x < 1"],
  scope: { protocol: "ring", inputs: ["rate"], fixed: {} },
};

test("a model's file has one line for each element, and quotes only the keys that need it", () => {
  assert.deepEqual(
    modelFile(DEFINITION)
      .split("\n")
      .slice(4)
      .map((line) => line.trim())
      .join(" "),
    [
      'export const derivedRing = defineModel({ id: "derivedRing", title: "Ring", cites: [],',
      'assumes: [ "One.", "Two.", ], ignores: ["jitter", "reads"],',
      'inputs: { rate: { tex: "r", dimension: "rate", meaning: "load", min: 0 }, }, between: { },',
      'outputs: { "a.b": { tex: "T", dimension: "time", meaning: "time" }, },',
      'equations: [ "x = 1", ], stable: ["x < 1"],',
      'fromSystem: (system, workload) => derivedInputs(system, workload, { protocol: "ring", inputs: ["rate"], fixed: {}, }), }); ',
    ].join(" "),
  );
});

test("conditions and represented features are written only if there are some", () => {
  const text = modelFile({ ...DEFINITION, requires: ["x > 0"], represents: ["shared links"] });
  assert.match(text, /\n {2}represents: \["shared links"\],\n.*\n {2}requires: \["x > 0"\],\n/s);
});
