import assert from "node:assert/strict";
import { test } from "node:test";
import { builtin, setEngineFlags } from "./builtin.ts";

test("engine flags are skipped in a runtime that rejects them", (t) => {
  const { mock } = t.mock.method(builtin("node:v8")!, "setFlagsFromString", () => {
    throw new Error("not implemented");
  });
  setEngineFlags("--max-lazy");
  assert.equal(mock.callCount(), 1);
});
