/** Finds the manual's Markdown pages and the shipped notebooks, and maps them to the paths of their HTML pages. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { SHIPPED } from "../server/notebook-list.ts";

/** The root of the checkout or of the installed package. */
export const PACKAGE_ROOT = dirname(SHIPPED ?? ".");
/** The page whose headings and links form the navigation. */
export const INDEX = "docs/README.md";
const TOP_LEVEL = ["README.md", "CHANGELOG.md"];

/** Returns the source files of all pages, as paths from the package root. */
export function manualSources(): string[] {
  const under = (folder: string, extension: string): string[] =>
    readdirSync(join(PACKAGE_ROOT, folder), { recursive: true, encoding: "utf8" })
      .map((file) => `${folder}/${file.replaceAll("\\", "/")}`)
      .filter((file) => file.endsWith(extension) && !/\/\.|\.failed\./.test(file))
      .sort((a, b) => (a < b ? -1 : 1));
  return [...under("docs", ".md"), ...under("notebooks", ".ipynb"), ...TOP_LEVEL].filter((file) =>
    existsSync(join(PACKAGE_ROOT, file)),
  );
}

export const readSource = (source: string): string => readFileSync(join(PACKAGE_ROOT, source), "utf8");

/** Returns the path of a source's page within the manual, such as `guides/sizing.html`. */
export function pagePath(source: string): string {
  if (source === INDEX) return "index.html";
  return source
    .replace(/^docs\//, "")
    .replace(/\.\w+$/, ".html")
    .toLowerCase();
}

/** Returns the relative path from a source's page to the manual's folder, such as `../`. */
export const rootFrom = (source: string): string => "../".repeat(pagePath(source).split("/").length - 1);

/**
 * Rewrites the relative links in a page's HTML, and embeds its pictures. A link to a file that has no page,
 * such as a data file, becomes plain text.
 */
export function withLinks(html: string, source: string, sources: readonly string[]): string {
  const resolved = (target: string): string => posix.join(posix.dirname(source), decodeURI(target));
  return html
    .replace(/<a href="(?![a-z]+:|#)([^"#]*)(#[^"]*)?"[^>]*>(.*?)<\/a>/gs, (_, file, anchor = "", text) =>
      sources.includes(resolved(file))
        ? `<a href="${rootFrom(source)}${pagePath(resolved(file))}${anchor}">${text}</a>`
        : text,
    )
    .replace(/(<img [^>]*?src=")(?![a-z]+:)([^"]+\.(?:svg|png))"/g, (_, start: string, file: string) => {
      const bytes = readFileSync(join(PACKAGE_ROOT, resolved(file)), "base64");
      return `${start}data:image/${file.endsWith(".svg") ? "svg+xml" : "png"};base64,${bytes}"`;
    });
}
