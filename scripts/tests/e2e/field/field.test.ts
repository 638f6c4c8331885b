import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

test("each simulator takes at most 50 lines", () => {
  for (const name of ["backoff", "collapse", "disciplines", "retries", "throttling"])
    assert.ok(
      readFileSync(`scripts/tests/e2e/field/${name}.fixture.ts`, "utf8").trimEnd().split("\n").length <= 50,
      name,
    );
});
