/**
 * `npm run docs -- [--all] [PAGE…]`: regenerates the protocol builders and the manual's generated sections,
 * and prints the changed files. Only changed examples are rerun, unless `--all` is given.
 */
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { messageOf } from "../../../lib/core/errors.ts";
import { codePath } from "../../../lib/files/package-paths.ts";
import { PICTURES } from "./examples.ts";
import { writeGalleryPictures } from "./gallery.ts";
import { formulaTopics, newFormulaPage } from "./models.ts";
import { manualPages, readPage, regenerate } from "./pages.ts";
import { unusedPictures } from "./pictures.ts";
import { writeExamples } from "./write-examples.ts";
import { writeSources } from "./write-sources.ts";

const root = codePath();
const names = process.argv.slice(2).filter((word) => word !== "--all");

/** Returns the pages that match a path or its end, such as `docs/start/tutorial.md` or `tutorial`. */
function pagesNamed(name: string): string[] {
  if (manualPages().includes(name)) return [name];
  const found = manualPages().filter((path) => `/${path}`.endsWith(`/${name.replace(/\.md$/, "")}.md`));
  if (found.length === 0) throw new Error(`the manual has no page "${name}"`);
  return found;
}

for (const topic of formulaTopics()) {
  const page = `${root}docs/reference/models/${topic}.md`;
  if (!existsSync(page)) writeFileSync(page, newFormulaPage(topic));
}
const changed = writeSources().written;
writeGalleryPictures();
try {
  for (const path of names.length === 0 ? manualPages() : names.flatMap(pagesNamed)) {
    const before = readPage(path);
    const after = regenerate(before);
    if (after !== before) writeFileSync(root + path, after);
    await writeExamples(root, path, process.argv.includes("--all"));
    if (readPage(path) !== before) changed.push(path);
  }
  // Pictures in subfolders do not come from examples.
  for (const path of unusedPictures()) if (dirname(path) === PICTURES) rmSync(root + path);
  console.log(changed.length === 0 ? "docs: already up to date" : `docs: wrote ${changed.join(", ")}`);
} catch (error) {
  console.error(`docs: ${messageOf(error)}`);
  process.exitCode = 1;
}
