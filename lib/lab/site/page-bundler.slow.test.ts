import assert from "node:assert/strict";
import { test } from "node:test";
import { bundleForPage } from "./page-bundler.ts";

test("a bundle fails if it replaces a module that does not exist, or replaces one with it", async () => {
  const bundle = (replaced: Record<string, string>): Promise<unknown> =>
    bundleForPage({ stdin: { contents: "" } }, { replaced });
  await bundle({ "core/units": "core/words" });
  await assert.rejects(bundle({ "core/moved": "core/words" }), /core\/moved, which is no module/);
  await assert.rejects(bundle({ "core/units": "core/moved" }), /core\/moved, which is no module/);
});
