/**
 * `protolab archive FILE [FOLDER…]`: builds a zip file from which others can reproduce the results byte for
 * byte.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, extname, join, relative, resolve, sep } from "node:path";
import { type Zippable, zipSync } from "fflate";
import { DataError, UsageError } from "../../../lib/core/errors.ts";
import { quoted } from "../../../lib/core/shell-word.ts";
import { isFile } from "../../../lib/files/is-file.ts";
import { BACKUPS, saveFile } from "../../../lib/files/output-folder.ts";
import { STAGING_PREFIX } from "../../../lib/files/staging.ts";
import { neededBy } from "../../../lib/notebook/archive-files.ts";
import { projectRoot } from "../../../lib/notebook/project-root.ts";
import { reasonOf } from "../../../lib/runs/file-error.ts";
import { PROVENANCE } from "../../../lib/views/export/earlier-files.ts";
import { protolabVersion } from "../../../lib/views/export/version.ts";
import { checkOutputFile } from "./output-paths.ts";
import { packProtolab } from "./package-tarball.ts";
import type { Terminal } from "./terminal.ts";

/** Fixed timestamp for all zip entries, so that the same contents always produce the same archive. */
const MTIME = new Date(1980, 0, 1);
/** Marks the entries as plain files from Unix. Info-ZIP would read the names of others in a code page of DOS. */
const UNIX_FILE = { os: 3, attrs: 0o100644 << 16 };

const isLeftOver = (name: string): boolean => name === BACKUPS || name.startsWith(STAGING_PREFIX);

/** Lists the files in a result folder, without the copies of replaced ones and the remains of interrupted exports. */
function filesIn(folder: string): string[] {
  if (!existsSync(join(folder, PROVENANCE)))
    throw new DataError(
      `${folder}: must be a folder written by sweep or result.export, but it has no ${PROVENANCE}`,
    );
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => !name.split(sep).some(isLeftOver))
    .map((name) => resolve(folder, name))
    .filter(isFile)
    .sort((a, b) => (a < b ? -1 : 1));
}

/** Returns the deepest folder that contains all the paths. */
function commonFolder(paths: readonly string[]): string {
  let common = dirname(paths[0]);
  while (!paths.every((path) => path.startsWith(common.endsWith(sep) ? common : common + sep)))
    common = dirname(common);
  return common;
}

const slashed = (path: string): string => path.split(sep).join("/");

/** How a file is run. A script runs its studies itself, whereas `sweep` needs an exported study. */
type Kind = "notebook" | "study" | "script";

/** Returns the shell commands that run a file again and compare its results with the archived ones. */
function commandsFor(
  kind: Kind,
  path: string,
  results: readonly string[],
  seeds: readonly number[],
): string[] {
  const file = quoted(path);
  const rows = (folder: string): string => quoted(`${folder}/rows.csv`);
  if (kind === "notebook") return [`npx protolab notebook ${file} --report again`];
  if (kind === "script")
    return [
      ...results.map((folder, i) => `cp ${rows(folder)} archived-${i + 1}.csv`),
      `npx tsx ${file}`,
      ...results.map((folder, i) => `diff archived-${i + 1}.csv ${rows(folder)}`),
    ];
  if (results.length === 0) return [`npx protolab sweep ${file} --out again`];
  return results.flatMap((folder, i) => {
    const again = `again/${basename(folder)}`;
    return [
      `npx protolab sweep ${file} --seed ${seeds[i]} --out ${quoted(again)}`,
      `diff ${rows(folder)} ${rows(again)}`,
    ];
  });
}

/**
 * Generates the archive's README. `workingFolder` is the folder within the archive to run the commands in.
 */
function readme(workingFolder: string, file: string, runs: readonly string[]): string {
  return [
    `# Reproduce ${basename(file)}`,
    "",
    `Created with Protolab ${protolabVersion()} and Node ${process.version.slice(1)}. Install Node 26 or later, unpack this archive, and run these commands in its folder:`,
    "",
    "```sh",
    "npm install",
    ...(workingFolder === "" ? [] : [`cd ${quoted(workingFolder)}`]),
    ...runs,
    "```",
    "",
    ...(!runs.some((line) => line.startsWith("diff "))
      ? []
      : [
          "`diff` should print nothing, because the same seed produces identical output on any number of cores.",
          "",
        ]),
  ].join("\n");
}

export interface ArchiveFlags {
  readonly out?: string;
}

/**
 * Writes the archive.
 *
 * @param others result folders, and further files
 * @param packed produces Protolab's tarball. Tests replace it.
 */
export async function archive(
  terminal: Terminal,
  file: string,
  others: readonly string[],
  flags: ArchiveFlags,
  packed: typeof packProtolab = packProtolab,
): Promise<number> {
  const out = flags.out ?? `${basename(file, extname(file))}.zip`;
  if (extname(out) !== ".zip") throw new UsageError(`archive: --out must end with .zip, got ${out}`);
  checkOutputFile(out);
  const named = others.filter(isFile).map((path) => resolve(path));
  const { files, elsewhere, doubts, hasExports, packages } = await neededBy(file, named);
  for (const path of elsewhere)
    terminal.err(`archive: skipping ${path}; refer to it by a relative path to include it\n`);
  for (const doubt of doubts)
    terminal.err(`archive: ${doubt}; to include a file, name it after ${quoted(file)}\n`);
  const results = others.filter((path) => !isFile(path));
  const all = [...new Set([...files, ...results.flatMap(filesIn)])];
  const kind = extname(file) === ".ipynb" ? "notebook" : hasExports ? "study" : "script";
  // A notebook runs in its project's root. A study runs in the working directory, or in its own folder if it is
  // outside that directory.
  const folder = resolve(file).startsWith(process.cwd() + sep) ? process.cwd() : dirname(resolve(file));
  const here = kind === "notebook" ? projectRoot(dirname(resolve(file))) : folder;
  const root = commonFolder([...all, join(here, "study")]);
  const inside = (path: string): string => slashed(relative(root, path));
  const fromHere = (path: string): string => slashed(relative(here, resolve(path)));
  const seeds = results.map(
    (folder) => (JSON.parse(readFileSync(join(folder, PROVENANCE), "utf8")) as { seed: number }).seed,
  );
  terminal.err("archive: packing Protolab, which takes about a minute if it must be built first\n");
  const [name, bytes] = packed();
  const project = {
    name: "repeat",
    private: true,
    type: "module",
    dependencies: { protolab: `file:./${name}`, ...packages },
  };
  const runs = commandsFor(kind, fromHere(file), results.map(fromHere), seeds);
  const contents: Zippable = {
    "README.md": Buffer.from(readme(inside(here), file, runs)),
    "package.json": Buffer.from(`${JSON.stringify(project, null, 2)}\n`),
    // The tarball is already compressed.
    [name]: [bytes, { level: 0 }],
    ...Object.fromEntries(all.map((path) => [inside(path), read(path)])),
  };
  saveFile(out, zipSync(contents, { mtime: MTIME, ...UNIX_FILE }));
  terminal.out(
    `${out}: contains ${all.length} of your files and Protolab itself; its README.md explains how to reproduce the study\n`,
  );
  for (const path of all) terminal.out(`  ${inside(path)}\n`);
  return 0;
}

function read(path: string): Uint8Array {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new DataError(`${path}: cannot be read (${reasonOf(error)})`);
  }
}
