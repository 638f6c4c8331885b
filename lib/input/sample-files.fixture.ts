/** Writes small input files for tests, and rewrites tables as spreadsheets and editors save them. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const root = mkdtempSync(join(tmpdir(), "protolab-input-"));
process.once("exit", () => rmSync(root, { recursive: true }));

/** Returns a function that writes a file into a temporary folder and returns its path. */
export function sampleFiles(): (content: string | Uint8Array, name?: string) => string {
  const folder = mkdtempSync(join(root, "files-"));
  return (content, name = "table.csv") => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
}

/** Returns a comma-separated table, whose cells have no commas, in each common format. */
export const formatsOf = (csv: string): Readonly<Record<string, string | Uint8Array>> => ({
  plain: csv,
  "byte order mark": `\ufeff${csv}`,
  CRLF: csv.replaceAll("\n", "\r\n"),
  semicolons: csv.replaceAll(",", ";").replace(/(\d)\.(\d)/g, "$1,$2"),
  tabs: csv.replaceAll(",", "\t"),
  quotes: csv.replace(/[^,\n]+/g, '"$&"'),
  "UTF-16": Buffer.from(`\ufeff${csv.replaceAll(",", "\t")}`, "utf16le"),
  "blank lines": `${csv}\n\n,,\n`,
  "no final newline": csv.trimEnd(),
  title: `Exported from the dashboard\n\n${csv}`,
  capitals: csv.replace(/^.*/, (header) => header.toUpperCase()),
});
