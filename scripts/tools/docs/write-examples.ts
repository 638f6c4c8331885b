/** Reruns a page's examples, and stores their outputs and pictures. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { examplesOf, isStale, type Picture, refuseWarning, sectionText, withNeeds } from "./examples.ts";
import { forScreens } from "./pictures.ts";
import { reader, runExample } from "./reader.fixture.ts";

function copyPicture({ source, path }: Picture, from: string, root: string, where: string): void {
  if (!existsSync(join(from, source))) throw new Error(`${where}: the example did not write ${source}`);
  const bytes = readFileSync(join(from, source));
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(
    join(root, path),
    path.endsWith(".svg") ? forScreens(`${bytes}`, `${where}: ${source}`) : bytes,
  );
}

/**
 * Reruns the changed examples of the page at `path` under `root`, or all that have a section. The page is
 * saved after each example, so that a failure loses no earlier result.
 */
export async function writeExamples(root: string, path: string, all: boolean): Promise<void> {
  let page = readFileSync(join(root, path), "utf8");
  const examples = examplesOf(path, page);
  const isMissing = (picture: Picture | null): boolean =>
    picture !== null && !existsSync(join(root, picture.path));
  const due = examples.filter(
    (example) => isStale(path, example) || example.sections.some(({ picture }) => all || isMissing(picture)),
  );
  if (due.length === 0) return;
  const project = reader();
  const originalLength = page.length;
  try {
    for (const example of withNeeds(examples, due)) {
      const printed = await runExample(project, example);
      for (const section of example.sections) {
        if (section.picture !== null) copyPicture(section.picture, project.folder, root, example.where);
        const shown =
          section.picture === null ? printed : readFileSync(join(root, section.picture.path), "utf8");
        refuseWarning(example, section, shown);
        const shift = page.length - originalLength;
        const text = sectionText(path, example, section, printed);
        page = page.slice(0, section.start + shift) + text + page.slice(section.end + shift);
        writeFileSync(join(root, path), page);
      }
    }
  } finally {
    project.leave();
  }
}
