/** Checks the outputs and pictures that the manual shows, and the code that generates them. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { seriesFigure } from "../../../lib/charts/figures/series.ts";
import { staticSvg } from "../../../lib/charts/svg/svg.ts";
import { codePath } from "../../../lib/files/package-paths.ts";
import { examplesOf, isStale } from "./examples.ts";
import { manualPages, readPage } from "./pages.ts";
import { forScreens, pictureFiles, unusedPictures } from "./pictures.ts";
import { writeExamples } from "./write-examples.ts";

const FLAT = { x: { name: "x" }, y: { name: "y" }, series: [{ simulated: [{ x: 1, y: 1 }] }] };
const root = codePath();
const block = (language: string, code: string): string => `\`\`\`${language}\n${code}\n\`\`\`\n`;
const section = (name: string): string => `<!-- npm run docs: ${name} -->\n<!-- end -->\n`;
const staleIn = (path: string, page: string): string[] =>
  examplesOf(path, page).flatMap((example) => (isStale(path, example) ? [example.where] : []));

test("every output and picture in the manual comes from the present example", () => {
  const stale = manualPages().flatMap((path) => staleIn(path, readPage(path)));
  assert.deepEqual(stale, [], `outdated (npm run docs): ${stale.join(", ")}`);
});

test("every picture is shown, and together they take at most 3 MB", () => {
  assert.deepEqual(unusedPictures(), []);
  const bytes = pictureFiles().reduce((sum, path) => sum + statSync(root + path).size, 0);
  assert.ok(bytes <= 3e6, `the pictures take ${bytes} bytes`);
});

test("the README shows the workbench, in a picture of at most 250 kB", () => {
  assert.ok(readPage("README.md").includes("(docs/pictures/workbench.png)"));
  assert.ok(statSync(`${root}docs/pictures/workbench.png`).size <= 250e3);
});

test("an example is rerun when it or a file that it uses changes, and only then", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-page-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const path = "docs/guides/page.md";
  const file = join(folder, path);
  mkdirSync(join(folder, "docs/guides"), { recursive: true });
  const parts = [
    block("ts", "// mine.ts\nexport const n = 1;"),
    block("sh", "tail -n 1 mine.ts") + section("output"),
    block("sh", `echo '<svg viewBox="0 0 260 100"></svg>' | tee a.svg`) + section("picture a.svg | A chart"),
  ];
  writeFileSync(file, parts.join("\n"));
  await writeExamples(folder, path, false);
  const page = readFileSync(file, "utf8");
  assert.ok(page.includes(block("text", "export const n = 1;")));
  assert.ok(page.includes("![A chart](../pictures/page-a.svg)"));
  const picture = join(folder, "docs/pictures/page-a.svg");
  assert.match(readFileSync(picture, "utf8"), /^<svg width="520" height="200" .*fill="#fff"/);
  assert.deepEqual(staleIn(path, page), []);
  assert.equal(staleIn(path, page.replace("| A chart", "| A plot")).length, 1);

  writeFileSync(file, page.replace("n = 1", "n = 2"));
  writeFileSync(picture, "untouched");
  await writeExamples(folder, path, false);
  assert.ok(readFileSync(file, "utf8").includes(block("text", "export const n = 2;")));
  assert.equal(readFileSync(picture, "utf8"), "untouched");
  await writeExamples(folder, path, true);
  assert.match(readFileSync(picture, "utf8"), /^<svg/);
});

test("an example with a warning fails the build, unless the page says that it is intended", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-page-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const build = (page: string): Promise<void> => {
    writeFileSync(join(folder, "page.md"), page);
    return writeExamples(folder, "page.md", false);
  };
  const warning = block("sh", "echo 'Warning: too short.'");
  await assert.rejects(build(warning + section("output")), /the output shows a warning/);
  await build(`${warning}<!-- warns on purpose -->\n${section("output")}`);
  const drawn = staticSvg(seriesFigure({ ...FLAT, width: 400, warning: "unsafe" })).replaceAll("\n", "");
  const banner = block("sh", `echo '${drawn}' | tee a.svg`) + section("picture a.svg | A chart");
  await assert.rejects(build(banner), /a\.svg shows a warning/);
});

test("a misplaced section, a picture without a description, and a wide picture are rejected", () => {
  assert.throws(() => examplesOf("a.md", section("output")), /a\.md: .* must come after an sh or ts block/);
  assert.throws(() => examplesOf("a.md", block("sh", "ls") + section("picture a.svg")), /alt text/);
  assert.throws(() => forScreens('<svg viewBox="0 0 1200 400">', "a.svg"), /at most 800 px wide/);
});
