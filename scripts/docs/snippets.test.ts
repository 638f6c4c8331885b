/** How the manual shows code. That all of it runs, `manual.campaign.test.ts` tries, with every run of `.ci/run`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { snippets } from "./snippets.ts";

/** Characters of code that a page shows side by side. */
const PAGE_WIDTH = 98;

test("every block of the manual names its language, so that it is run, and is seen without scrolling", () => {
  const all = snippets();
  const odd = all.filter(({ language }) => !["sh", "ts", "text", "json", "mermaid"].includes(language));
  assert.deepEqual(odd, []);
  const wide = all.filter(
    ({ language, code }) =>
      !["text", "mermaid"].includes(language) && code.split("\n").some((line) => line.length > PAGE_WIDTH),
  );
  assert.deepEqual(wide, []);
  assert.ok(all.length > 10, `only ${all.length} blocks found`);
});
