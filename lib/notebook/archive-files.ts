/** What a study or notebook needs beside this package: the user's files that it imports, those that it reads, and other packages. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, extname, isAbsolute, resolve } from "node:path";
import { DataError } from "../core/errors.ts";
import { leaveLibraryOut, loadEsbuild } from "../runs/code/esbuild.ts";
import { joined, readNotebook } from "./notebook-file.ts";

export interface Needed {
  /** Absolute paths, in alphabetical order. */
  readonly files: readonly string[];
  /** Files that the code names by a whole path, as it does: nobody else has them there. */
  readonly elsewhere: readonly string[];
  /** Other packages than this one, with the versions that are installed. */
  readonly packages: Readonly<Record<string, string>>;
}

const inOrder = (a: string, b: string): number => (a < b ? -1 : 1);

interface Imported {
  readonly inputs: Readonly<
    Record<string, { readonly imports: readonly { readonly path: string; readonly external?: boolean }[] }>
  >;
}

/** The code of a file: itself, or a notebook's cells one by one. */
function codeOf(file: string): readonly string[] {
  if (extname(file) !== ".ipynb") return [readFileSync(file, "utf8")];
  return readNotebook(file)
    .cells.filter(({ cell_type }) => cell_type === "code")
    .map(({ source }) => joined(source));
}

/** What some code imports, however far: the user's files and the names of packages. */
async function importsOf(code: string, file: string): Promise<{ files: string[]; packages: string[] }> {
  const folder = dirname(file);
  const { metafile } = (await loadEsbuild().build({
    stdin: { contents: code, resolveDir: folder, loader: "ts", sourcefile: file },
    absWorkingDir: folder,
    bundle: true,
    format: "esm",
    platform: "node",
    packages: "external",
    metafile: true,
    write: false,
    logLevel: "silent",
    plugins: [{ name: "library", setup: leaveLibraryOut }],
  })) as unknown as { readonly metafile: Imported };
  const inputs = Object.entries(metafile.inputs);
  return {
    files: inputs.map(([path]) => resolve(folder, path)).filter((path) => path !== file && existsSync(path)),
    packages: inputs.flatMap(([, { imports }]) =>
      imports.filter(({ path, external }) => external && !path.startsWith("node:")).map(({ path }) => path),
    ),
  };
}

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;

/** Texts of a program that may name files: tables of round trips, measured latencies, recorded load. */
const namesIn = (code: string): string[] =>
  [...code.matchAll(/(["'`])((?:(?!\1)[^\\\n])+)\1/g)]
    .map(([, , text]) => text.split("#")[0])
    .filter((text) => /\.\w+$/.test(text) && text.length < 200);

/** The version of a package as the file finds it; a part of Node has none. */
function versionOf(name: string, file: string): string | undefined {
  const folders = createRequire(file).resolve.paths(name) ?? [];
  const found = folders.map((folder) => resolve(folder, name, "package.json")).find(existsSync);
  return found && (JSON.parse(readFileSync(found, "utf8")) as { version: string }).version;
}

/**
 * Follows the imports of a study, a notebook or a protocol, and the files that the code names.
 *
 * @throws DataError for a file that is not there, or code that cannot be read
 */
export async function neededBy(file: string): Promise<Needed> {
  const start = resolve(file);
  if (!existsSync(start)) throw new DataError(`${file}: cannot be read (ENOENT: no such file or directory)`);
  const files = new Set([start]);
  const elsewhere = new Set<string>();
  const packages = new Set<string>();
  const note = (code: string, folder: string): void => {
    for (const name of namesIn(code)) {
      if (isAbsolute(name) && isFile(name)) elsewhere.add(name);
      // As the study finds it: from where it is run.
      else
        for (const path of [resolve(name), resolve(folder, name)].filter(isFile).slice(0, 1)) files.add(path);
    }
  };
  for (const code of codeOf(start)) {
    const found = await importsOf(code, start).catch((error: Error) => {
      throw new DataError(
        `${file}: its imports cannot be read (${error.message.split("\n")[1] ?? error.message})`,
      );
    });
    for (const path of found.packages) packages.add(path.split("/", path.startsWith("@") ? 2 : 1).join("/"));
    note(code, dirname(start));
    for (const path of found.files) {
      files.add(path);
      note(readFileSync(path, "utf8"), dirname(path));
    }
  }
  packages.delete("protolab");
  const versions = [...packages].sort(inOrder).flatMap((name) => {
    const version = versionOf(name, start);
    return version === undefined ? [] : [[name, version] as const];
  });
  return {
    files: [...files].sort(inOrder),
    elsewhere: [...elsewhere],
    packages: Object.fromEntries(versions),
  };
}
