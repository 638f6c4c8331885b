/**
 * Finds the dependencies of a study or notebook: the user's modules, data files, and packages other than
 * Protolab.
 */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { extname, resolve } from "node:path";
import { DataError } from "../core/errors.ts";
import { type CodeInputs, cellInputs, scriptInputs } from "./inputs/code-inputs.ts";
import { texInputs } from "./inputs/tex-inputs.ts";
import { joined, readNotebook } from "./notebook-file.ts";
import { filesOf, isOutOfDate } from "./out-of-date.ts";

export interface Needed {
  /** Absolute paths, sorted. */
  readonly files: readonly string[];
  /** Files that the code refers to by absolute path. These paths will not work on other machines. */
  readonly elsewhere: readonly string[];
  /** A sentence about each file that may be read, but is not among `files`. */
  readonly doubts: readonly string[];
  /** Whether the file is a module with exports. */
  readonly hasExports: boolean;
  /** The installed version of each imported package, except Protolab. */
  readonly packages: Readonly<Record<string, string>>;
}

const byCodeUnit = (a: string, b: string): number => (a < b ? -1 : 1);

function inputsOf(file: string): Promise<CodeInputs> {
  if (extname(file) !== ".ipynb") return scriptInputs(file);
  const cells = readNotebook(file).cells.flatMap((cell) =>
    cell.cell_type === "code"
      ? {
          source: joined(cell.source),
          files: filesOf(cell),
          hasRun: cell.execution_count !== null,
          outOfDate: isOutOfDate(cell),
        }
      : [],
  );
  return cellInputs(cells, file);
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
 * reads. For a LaTeX file among them, it also finds the files that LaTeX reads.
 *
 * @param named the absolute paths of files that the user adds
 * @throws DataError if the file does not exist or its imports cannot be resolved
 */
export async function neededBy(file: string, named: readonly string[] = []): Promise<Needed> {
  const start = resolve(file);
  if (!existsSync(start)) throw new DataError(`${file}: cannot be read (ENOENT: no such file or directory)`);
  const inputs = await inputsOf(start).catch((error: unknown) => {
    if (!(error instanceof DataError)) throw error;
    throw new DataError(`${file}: cannot resolve its imports (${error.message})`);
  });
  const files = new Set([start, ...inputs.imports.modules.keys(), ...inputs.files, ...named]);
  const packages = new Set(
    [...inputs.imports.packages].map((path) => path.split("/", path.startsWith("@") ? 2 : 1).join("/")),
  );
  const documents = [...files].filter((path) => extname(path) === ".tex").map(texInputs);
  for (const path of documents.flatMap((one) => [...one.files])) files.add(path);
  const suspects = new Map([inputs, ...documents].flatMap((one) => [...one.suspects]));
  const settled = new Set([...files].flatMap((path) => suspects.get(path) ?? []));
  packages.delete("protolab");
  const versions = [...packages].sort(byCodeUnit).flatMap((name) => {
    const version = versionOf(name, start);
    return version === undefined ? [] : [[name, version] as const];
  });
  return {
    files: [...files].sort(byCodeUnit),
    elsewhere: [...inputs.elsewhere],
    doubts: [...new Set([...inputs.doubts, ...suspects.values()]).difference(settled)],
    hasExports: inputs.hasExports,
    packages: Object.fromEntries(versions),
  };
}
