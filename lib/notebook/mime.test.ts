/** Tests how a cell shows a list of rows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { asMimeBundle, type MimeBundle } from "./mime.ts";

function shown(length: number): string[] {
  const bundle = asMimeBundle(Array.from({ length }, (_, step) => ({ step }))) as MimeBundle;
  return [String(bundle["text/html"]), String(bundle["text/plain"])];
}

test("a page has every row of a list, and plain text has its start and its end", () => {
  const [html, text] = shown(150);
  assert.equal(html.match(/<td/g)?.length, 150);
  assert.match(text, /40 of 150 rows/);
});

test("a page states the limit that a list exceeds, and adds no row for the gap", () => {
  const [html] = shown(2001);
  assert.equal(html.match(/<td/g)?.length, 2000);
  assert.match(html, /first 2000 of 2001 rows/);
  assert.doesNotMatch(html, /…/);
});
