import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { neededBy } from "./import-graph.ts";
import { isManual, MANUAL_READERS } from "./manual-readers.ts";
import { titleOf } from "./results.ts";
import { campaignParts } from "./suites.ts";

/** The modules that find the manual's pages for a test. */
const PAGE_FINDERS = [
  "scripts/tools/docs/pages.ts",
  "scripts/tools/docs/snippets.ts",
  "lib/lab/manual/sources.ts",
];

const parts = campaignParts();

test("the manual is its pages and pictures, but not their generators, a notebook, or a template", () => {
  const manual = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "docs/a/b.md", "docs/pictures/a.svg"];
  const others = ["scripts/tools/docs/pages.ts", "notebooks/a.ipynb", "scripts/cli/new-project/README.md"];
  assert.deepEqual([...manual, ...others].filter(isManual), manual);
});

test("every part whose file names a page, or imports the list of pages, is a reader of the manual", () => {
  const namesManual = (file: string): boolean =>
    neededBy(file, readFileSync(file, "utf8")).some((path) => isManual(path) || PAGE_FINDERS.includes(path));
  const found = parts.filter(({ files }) => files.some(namesManual)).map(titleOf);
  assert.ok(found.includes("scripts/tools/docs/manual"));
  assert.deepEqual(
    found.filter((part) => !MANUAL_READERS.includes(part)),
    [],
  );
});

test("every reader of the manual is a part", () => {
  const titles = parts.map(titleOf);
  assert.deepEqual(
    MANUAL_READERS.filter((part) => !titles.includes(part)),
    [],
  );
});
