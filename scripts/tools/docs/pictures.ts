/** Prepares the manual's pictures, and finds the ones that no page shows. */
import { existsSync, readdirSync } from "node:fs";
import { posix } from "node:path";
import { codePath } from "../../../lib/files/package-paths.ts";
import { PICTURES } from "./examples.ts";
import { manualPages, readPage } from "./pages.ts";

const root = codePath();

/** A phone shrinks a picture to about 360 px. Beyond this width, its text becomes too small to read. */
const MAX_WIDTH = 800;
/** A figure for a paper's column is enlarged to this width, so that its text matches the page's. */
const MIN_WIDTH = 520;

/** Returns the SVG at a readable size and on a white background, which dark themes need. */
export function forScreens(svg: string, where: string): string {
  return svg.replace(/<svg\s[^>]*>/, (tag) => {
    const [width, height] = (/viewBox="0 0 ([\d.]+) ([\d.]+)"/.exec(tag) ?? []).slice(1).map(Number);
    if (!(width <= MAX_WIDTH))
      throw new Error(
        `${where}: must be at most ${MAX_WIDTH} px wide to be legible on a phone, got ${width}`,
      );
    const shown = Math.max(width, MIN_WIDTH);
    const size = `width="${shown}" height="${Math.round((height * shown) / width)}"`;
    const resized = tag.replace(/ (width|height)="[^"]*"/g, "").replace("<svg", `<svg ${size}`);
    return `${resized}<rect width="100%" height="100%" fill="#fff"/>`;
  });
}

/** Returns the paths of all pictures, from the project root. */
export function pictureFiles(): string[] {
  if (!existsSync(root + PICTURES)) return [];
  return readdirSync(root + PICTURES, { recursive: true })
    .map((file) => `${PICTURES}/${file}`.replaceAll("\\", "/"))
    .filter((path) => /\.\w+$/.test(path));
}

/** Returns the pictures that no page shows. */
export function unusedPictures(): string[] {
  const used = manualPages().flatMap((path) =>
    [...readPage(path).matchAll(/(?:\]\(|src=")([^)"\s]+)/g)].map(([, target]) =>
      posix.join(posix.dirname(path), target),
    ),
  );
  return pictureFiles().filter((path) => !used.includes(path));
}
