/** Generates the gallery in `docs/gallery.md` from the summaries that are saved in the notebooks. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { escapeHtml } from "../../../lib/core/html-text.ts";
import { codePath } from "../../../lib/files/package-paths.ts";
import { summarize } from "../../../lib/lab/server/notebook-list.ts";
import { lessonOf, numbered, TOPICS, topicOf } from "../../../lib/lab/server/notebook-topics.ts";
import { readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { keyChartOf } from "../../../lib/notebook/summary-outputs.ts";
import { notebookFiles } from "../test-runner/test-files.ts";

const root = codePath();
const FOLDER = "pictures/gallery";
const CARD_WIDTH = 520;

const pictureOf = (file: string): string => `${FOLDER}/${basename(file, ".ipynb")}.svg`;

function headingOf(file: string): string {
  const heading = topicOf(file);
  if (heading === undefined) throw new Error(`${dirname(file)} must have a heading in notebook-topics.ts`);
  return heading;
}

function card(file: string): string {
  const { title, answer } = summarize(readNotebook(root + file), file);
  return [
    `<td width="50%" valign="top"><a href="../${file}"><b>${escapeHtml(numbered(file, title))}</b></a>`,
    `<p>${escapeHtml(answer)}</p>`,
    `<img src="${pictureOf(file)}" alt="The notebook's key chart"></td>`,
  ].join("\n");
}

/** Returns a table for each topic, with two notebooks per row. */
export function gallery(): string {
  const sections = TOPICS.map((heading) => {
    const cards = notebookFiles()
      .filter((file) => headingOf(file) === heading)
      .sort((a, b) => lessonOf(a) - lessonOf(b))
      .map(card);
    const rows = cards.flatMap((_, i) =>
      i % 2 === 0 ? [`<tr>\n${cards.slice(i, i + 2).join("\n")}\n</tr>`] : [],
    );
    return `## ${heading}\n\n<table>\n${rows.join("\n")}\n</table>`;
  });
  return sections.join("\n\n");
}

/** Shows a chart's narrow layout at the width of the gallery's cards. */
const enlarged = (svg: string): string =>
  svg.replace(
    / width="([\d.]+)" height="([\d.]+)"/,
    (_, width, height) => ` width="${CARD_WIDTH}" height="${Math.round((height * CARD_WIDTH) / width)}"`,
  );

/** Returns the key chart of each notebook as SVG, keyed by its path from the project root. */
export function galleryPictures(): Map<string, string> {
  return new Map(
    notebookFiles().flatMap((file): [string, string][] => {
      const svg = keyChartOf(readNotebook(root + file));
      return svg === undefined ? [] : [[`docs/${pictureOf(file)}`, enlarged(svg)]];
    }),
  );
}

/** Replaces the gallery's pictures. */
export function writeGalleryPictures(): void {
  rmSync(`${root}docs/${FOLDER}`, { recursive: true, force: true });
  mkdirSync(`${root}docs/${FOLDER}`, { recursive: true });
  for (const [path, svg] of galleryPictures()) writeFileSync(root + path, svg);
}
