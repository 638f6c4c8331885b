/** Tests that the manual's HTML pages link to each other and that the search covers them. */
import assert from "node:assert/strict";
import { posix } from "node:path";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import type { ManualSection } from "../messages.ts";
import { manualFiles } from "./manual.ts";
import { manualSources, withLinks } from "./sources.ts";

const assets = { "lab.css": "", "manual.css": "", "manual.js": "" };
const files = manualFiles(assets, { home: "index.html", explore: "explore.html" });
// One notebook stands for all, because rendering them takes seconds.
const pages = new Map(
  [...files]
    .filter(([name]) => name.endsWith(".html") && !/^notebooks\/.*\//.test(name))
    .map(([name, render]) => [name, render()]),
);

function assertExists(from: string, target: string): void {
  const [file, anchor] = target.split("#");
  const path = file === "" ? from : posix.join(posix.dirname(from), file);
  if (["../index.html", "../explore.html"].includes(path)) return;
  assert.ok(files.has(path), `${from}: ${target} does not exist`);
  if (anchor !== undefined) assert.ok(pages.get(path)?.includes(` id="${anchor}"`), `${from}: no ${target}`);
}

test("every link and picture in the manual's pages resolves", () => {
  assert.ok(pages.size > 50, `only ${pages.size} pages`);
  for (const [name, html] of pages)
    for (const [, target] of html.matchAll(/<\w+ [^>]*?\b(?:href|src)="(?!https?:|data:)([^"]*)"/g))
      assertExists(name, target);
});

test("the navigation lists every hand-written page", () => {
  const navigation = /<nav class="contents".*<\/nav>/s.exec(pages.get("index.html") ?? "")?.[0] ?? "";
  const wanted = [...pages.keys()].filter((name) => /^(start|guides|systems|reference)\/[^/]+$/.test(name));
  assert.deepEqual(
    wanted.filter((name) => !navigation.includes(`href="${name}"`)),
    [],
  );
});

slow("the search index has every page, and its anchors exist", () => {
  const script = files.get("sections.js")?.() ?? "";
  const sections = JSON.parse(script.slice(script.indexOf("["), -1)) as ManualSection[];
  for (const { path } of sections)
    assertExists("index.html", pages.has(path.split("#")[0]) ? path : path.split("#")[0]);
  assert.equal(sections.filter(({ path }) => !path.includes("#")).length, manualSources().length);
  assert.ok(sections.some(({ title, text }) => title === "raft" && text.includes("electionTimeout")));
});

test("a link to a file without a page becomes text", () => {
  const html = '<a href="../../data/x.csv">data</a> <a href="../speed.md#a">speed</a>';
  assert.equal(
    withLinks(html, "docs/guides/a.md", ["docs/speed.md"]),
    'data <a href="../speed.html#a">speed</a>',
  );
});
