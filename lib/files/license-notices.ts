/** Collects the license notices of bundled packages. Their licenses require them in every copy of the code. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Metafile } from "esbuild";

/** Matches the folder of the innermost package in a path. */
const PACKAGE_FOLDER = /^.*node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/;
const NOTICE_FILE = /^(?:licen[cs]e|copying|notice)\b/i;

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
}

/** Returns a package's heading and its license and notice files, or undefined for Protolab itself. */
function noticeOf(folder: string): string | undefined {
  const read = (file: string): string => readFileSync(join(folder, file), "utf8").trim();
  const { name, version, license = "see below" } = JSON.parse(read("package.json")) as Manifest;
  if (name === "protolab") return undefined;
  const files = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && NOTICE_FILE.test(entry.name))
    .map((entry) => entry.name)
    .sort((a, b) => (a < b ? -1 : 1));
  return [`== ${name} ${version} (${license}) ==`, ...files.map(read)].join("\n\n");
}

/**
 * Returns the notices of the packages that contain the given files, sorted by package name.
 *
 * @param files absolute paths of bundled files. Those outside `node_modules` are ignored.
 */
export function licenseNotices(files: Iterable<string>): string {
  const folders = new Set([...files].flatMap((file) => PACKAGE_FOLDER.exec(file)?.[0] ?? []));
  const notices = new Set([...folders].flatMap((folder) => noticeOf(folder) ?? []));
  return [...notices].sort((a, b) => (a < b ? -1 : 1)).join("\n\n");
}

/**
 * Appends the notices of a script's packages as a comment. A published page is a single file, so the notices
 * must be inside it.
 *
 * @param folder esbuild's working directory, to which the paths in `output` are relative
 */
export function withNotices(
  script: string,
  output: Pick<Metafile["outputs"][string], "inputs">,
  folder: string,
): string {
  const used = Object.entries(output.inputs).filter(([, { bytesInOutput }]) => bytesInOutput > 0);
  const notices = licenseNotices(used.map(([path]) => join(folder, path)));
  if (notices === "") return script;
  return `${script}/*! Licenses of the packages in this script\n\n${notices.replaceAll("*/", "* /")}\n*/\n`;
}
