import assert from "node:assert/strict";
import { test } from "node:test";
import { isSpellable } from "./label-text.ts";
import { readSettings } from "./settings/setting-texts.ts";

test("a label may hold parentheses that pair up", () => {
  const roles = ["cache (EU)", "a (b (c)) (d)", "1) leader", "(open"];
  assert.deepEqual(
    roles.map((role) => isSpellable(`utilization(role=${role})`)),
    [true, true, false, false],
  );
  assert.deepEqual(readSettings("fit", "--to", ["utilization(role=cache (EU))=0.5"]), {
    "utilization(role=cache (EU))": "0.5",
  });
});
