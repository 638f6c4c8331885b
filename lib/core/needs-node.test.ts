import assert from "node:assert/strict";
import { test } from "node:test";
import { orElse, REJECTIONS } from "./errors.ts";
import { needsNode } from "./needs-node.ts";

test("what a browser lacks is never taken for a rejected input, which has fallbacks", () => {
  assert.throws(() => orElse(REJECTIONS, "the default model", needsNode("mathjs")), /mathjs: not available/);
});
