/**
 * Finds the dependencies of a study or notebook: the user's modules, data files, and packages other than
 * Protolab.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, extname, isAbsolute, resolve } from "node:path";
import { DataError } from "../core/errors.ts";
import { leaveLibraryOut, loadEsbuild } from "../runs/code/esbuild.ts";
import { joined, readNotebook } from "./notebook-file.ts";

export interface Needed {
  /** Absolute paths, sorted. */
  readonly files: readonly string[];
  /** Files that the code refers to by absolute path. These paths will not work on other machines. */
  readonly elsewhere: readonly string[];
  /** The installed version of each imported package, except Protolab. */
  readonly packages: Readonly<Record<string, string>>;
}

const byCodeUnit = (a: string, b: string): number => (a < b ? -1 : 1);

/** Returns the source of a module, or the source of each code cell of a notebook. */
function codeOf(file: string): readonly string[] {
  if (extname(file) !== ".ipynb") return [readFileSync(file, "utf8")];
  return readNotebook(file)
    .cells.filter(({ cell_type }) => cell_type === "code")
    .map(({ source }) => joined(source));
}

/** Returns the user's files and the packages that the code imports, directly or transitively. */
export async function importsOf(
  code: string,
  file: string,
): Promise<{ files: string[]; packages: string[] }> {
  const folder = dirname(file);
  const { metafile } = await loadEsbuild().build({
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
  });
  const inputs = Object.entries(metafile.inputs);
  return {
    files: inputs.map(([path]) => resolve(folder, path)).filter((path) => path !== file && existsSync(path)),
    packages: inputs.flatMap(([, { imports }]) =>
      imports.filter(({ path, external }) => external && !path.startsWith("node:")).map(({ path }) => path),
    ),
  };
}

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;

/** Returns the string literals that look like file names, such as those of latency tables or load traces. */
const fileNamesIn = (code: string): string[] =>
  [...code.matchAll(/(["'`])((?:(?!\1)[^\\\n])+)\1/g)]
    .map(([, , text]) => text.split("#")[0])
    .filter((text) => /\.\w+$/.test(text) && text.length < 200);

/** The LaTeX commands that read a file, with the extensions that each one tries. */
const TEX_COMMANDS: Readonly<Record<string, readonly string[]>> = {
  input: [".tex"],
  include: [".tex"],
  includegraphics: [".pdf", ".png", ".jpg"],
  bibliography: [".bib"],
  addbibresource: [],
  bibliographystyle: [".bst"],
  documentclass: [".cls"],
  usepackage: [".sty"],
};

/** Adds the files that a LaTeX source reads, directly or transitively. Their paths are relative to `folder`. */
function addTexInputs(file: string, folder: string, files: Set<string>): void {
  const source = readFileSync(file, "utf8").replace(/(?<!\\)%.*/g, "");
  for (const [, command, names] of source.matchAll(/\\([a-z]+)\*?(?:\[[^\]]*\])?\{([^{}]+)\}/g)) {
    if (!Object.hasOwn(TEX_COMMANDS, command)) continue;
    for (const name of names.split(",").map((part) => part.trim())) {
      const path = [...TEX_COMMANDS[command], ""].map((end) => resolve(folder, name + end)).find(isFile);
      if (path === undefined || isAbsolute(name) || files.has(path)) continue;
      files.add(path);
      if (extname(path) === ".tex") addTexInputs(path, folder, files);
    }
  }
}

/**
 * Returns the version of a package as resolved from `file`, or undefined for built-in and missing packages.
 */
function versionOf(name: string, file: string): string | undefined {
  const folders = createRequire(file).resolve.paths(name) ?? [];
  const found = folders.map((folder) => resolve(folder, name, "package.json")).find(existsSync);
  return found && (JSON.parse(readFileSync(found, "utf8")) as { version: string }).version;
}

/**
 * Finds the modules and packages that a study, notebook, or protocol imports, and the data files that it
 * mentions. For a LaTeX file among them, it also finds the files that LaTeX reads.
 *
 * @throws DataError if the file does not exist or its imports cannot be resolved
 */
export async function neededBy(file: string): Promise<Needed> {
  const start = resolve(file);
  if (!existsSync(start)) throw new DataError(`${file}: cannot be read (ENOENT: no such file or directory)`);
  const files = new Set([start]);
  const elsewhere = new Set<string>();
  const packages = new Set<string>();
  const collectDataFiles = (code: string, folder: string): void => {
    for (const name of fileNamesIn(code)) {
      if (isAbsolute(name) && isFile(name)) elsewhere.add(name);
      // Like a running study, try the working directory first.
      else
        for (const path of [resolve(name), resolve(folder, name)].filter(isFile).slice(0, 1)) files.add(path);
    }
  };
  for (const code of codeOf(start)) {
    const found = await importsOf(code, start).catch((error: Error) => {
      throw new DataError(
        `${file}: cannot resolve its imports (${error.message.split("\n")[1] ?? error.message})`,
      );
    });
    for (const path of found.packages) packages.add(path.split("/", path.startsWith("@") ? 2 : 1).join("/"));
    collectDataFiles(code, dirname(start));
    for (const path of found.files) {
      files.add(path);
      collectDataFiles(readFileSync(path, "utf8"), dirname(path));
    }
  }
  for (const path of [...files]) if (extname(path) === ".tex") addTexInputs(path, dirname(path), files);
  packages.delete("protolab");
  const versions = [...packages].sort(byCodeUnit).flatMap((name) => {
    const version = versionOf(name, start);
    return version === undefined ? [] : [[name, version] as const];
  });
  return {
    files: [...files].sort(byCodeUnit),
    elsewhere: [...elsewhere],
    packages: Object.fromEntries(versions),
  };
}
