/** Summarizes the files that a command wrote: reports first, then tables, charts, and data. */
import { readdirSync, statSync } from "node:fs";
import { dirname, extname, join, relative, sep } from "node:path";
import { columns } from "../../../lib/core/terminal-text.ts";
import { WRITTEN_FILES } from "../../../lib/files/written-files.ts";

const KINDS: readonly (readonly [string, readonly string[]])[] = [
  ["report", [".html"]],
  ["table", [".csv", ".parquet"]],
  ["chart", [".svg", ".png", ".pdf"]],
  ["data", [".json", ".ipynb"]],
];
/**
 * Maximum number of files of one kind to list for a folder. If there are more, only their count is shown.
 * Data files are counted across all folders.
 */
const MAX_LISTED = 4;

/**
 * Returns one line per file, such as `report  report/x/x.html`. A folder with many files gets a single line
 * instead. Shallower paths come first.
 */
export function fileLines(files: readonly string[]): string[] {
  const depth = (file: string): number => file.split(/[\\/]/).length;
  const sorted = [...files].sort((a, b) => depth(a) - depth(b) || (a < b ? -1 : 1));
  const rows = KINDS.flatMap(([kind, endings]) => {
    const ofKind = sorted.filter((file) => endings.includes(extname(file)));
    const folders = [...new Set(ofKind.map((file) => dirname(file)))];
    const groups =
      kind === "data" && ofKind.length > MAX_LISTED
        ? [{ folder: commonFolder(folders), inside: ofKind }]
        : folders.map((folder) => ({ folder, inside: ofKind.filter((file) => dirname(file) === folder) }));
    return groups.flatMap(({ folder, inside }) =>
      inside.length <= MAX_LISTED
        ? inside.map((file) => [kind, displayPath(file)])
        : [[kind, `${folderText(folder)} (${countText(inside)})`]],
    );
  });
  return columns(rows);
}

/** Returns the deepest folder that contains all the given folders. */
function commonFolder(folders: readonly string[]): string {
  let common = folders[0];
  const holdsAll = (): boolean =>
    folders.every((folder) => folder === common || folder.startsWith(common + sep));
  while (!holdsAll() && dirname(common) !== common) common = dirname(common);
  return common;
}

/**
 * Formats the common parent folder of some files for display. If that folder is the file system root, returns
 * "in several folders" instead.
 */
function folderText(folder: string): string {
  return dirname(folder) === folder ? "in several folders" : `${displayPath(folder)}/`;
}

/** Returns a relative path if the file is under the working directory, and otherwise the path as given. */
function displayPath(path: string): string {
  const near = relative("", path);
  return near === "" || near.startsWith("..") ? path : near;
}

function countText(files: readonly string[]): string {
  const endings = [...new Set(files.map((file) => extname(file)))];
  return endings.map((e) => `${files.filter((file) => extname(file) === e).length} ${e.slice(1)}`).join(", ");
}

/**
 * Lists the files under a folder that were modified since the given time (epoch milliseconds), sorted by
 * path.
 */
export function filesSince(folder: string, since: number): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name !== WRITTEN_FILES)
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((file) => statSync(file).mtimeMs >= since)
    .sort((a, b) => (a < b ? -1 : 1));
}
