/**
 * Checks the formatting of the manual's code blocks. `manual.campaign.test.ts` runs them, as part of
 * `.ci/run`.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { snippets } from "./snippets.ts";

/** Maximum line length that a code block can show without scrolling. */
const PAGE_WIDTH = 98;

test("every code block in the manual names its language and fits the page width", () => {
  const all = snippets();
  const odd = all.filter(
    ({ language }) => !["sh", "ts", "text", "json", "latex", "csv", "mermaid"].includes(language),
  );
  assert.deepEqual(odd, []);
  const wide = all.filter(
    ({ language, code }) =>
      !["text", "mermaid"].includes(language) && code.split("\n").some((line) => line.length > PAGE_WIDTH),
  );
  assert.deepEqual(wide, []);
  assert.ok(all.length > 10, `only ${all.length} blocks found`);
});
