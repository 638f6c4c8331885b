/** Tests the size of the code that Explore loads when it opens. CI runs this test. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { FIRST_SYSTEM } from "../../../lib/lab/explore/table.ts";
import { SYSTEM_LIST } from "../../../lib/lab/messages.ts";
import { systemScripts } from "../../../lib/lab/site/system-scripts.ts";
import { madePages } from "../../cli/commands/site.ts";

/** Limit on the compressed size, in kB. */
const MAX_KB = 1250;

test("Explore's code is within its size limit", async (t) => {
  const pages = await madePages();
  const described = systemScripts(pages);
  const scripts = [
    pages["explore.js"],
    ...[SYSTEM_LIST, FIRST_SYSTEM].map((name) => described[`systems/${name}.js`]),
    pages["explore-worker.js"],
  ];
  const size = Math.round(scripts.reduce((sum, script) => sum + gzipSync(script).length / 1000, 0));
  t.diagnostic(`${size} kB compressed`);
  assert.ok(size < MAX_KB, `${size} kB`);
});
