/** Sweep files: a TypeScript module that exports a study, and perhaps how to run it. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { register } from "node:module";
import { extname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { DataError, show, UsageError } from "../core/errors.ts";
import { modulePath } from "../runs/thread-code.ts";
import type { RunOptions } from "./options.ts";
import type { PointShape } from "./points.ts";
import type { Study } from "./study.ts";

/** What a sweep file holds. */
export interface StudyFile {
  readonly path: string;
  readonly study: Study<PointShape>;
  /** Its `run` export: options for `study.run`; a command line may add the seed. */
  readonly run: Partial<RunOptions>;
}

export function isStudy(value: unknown): value is Study<PointShape> {
  const parts = value as Partial<Study<PointShape>> | null | undefined;
  return (
    typeof parts?.run === "function" && typeof parts.points === "function" && typeof parts.name === "string"
  );
}

/**
 * How a user's file is found and read wherever it stands. Without a package.json of `"type": "module"` above it, a `.ts`
 * file, or a `.js` file that imports, would be taken for CommonJS, which cannot import this package; and without a
 * node_modules above it the name "protolab" would lead nowhere: it is this package then. A file named `.cts` stays what it
 * says. Where the command runs as one file, the library in it is the one that such a file gets (`running`).
 */
const HOOKS = `
  import { readFileSync } from "node:fs";
  let door, running;
  export const initialize = (data) => { ({ door, running } = data); };
  const imports = (url) => !url.includes("/node_modules/") && /^(import|export)\\b/m.test(readFileSync(new URL(url), "utf8"));
  export async function resolve(specifier, context, next) {
    const found = await next(specifier, context).catch((error) => {
      if (specifier === "protolab") return next(door, context);
      throw error;
    });
    // What such a file imports, the loader would read as CommonJS too, and marks so.
    const url = found.url.replace(/(%3F|[?])tsx-commonjs.*/, "");
    if (running !== undefined && url === door) return { url: running, format: "module", shortCircuit: true };
    const [, ending] = /^file:.*[.]([tj]s)([?]|$)/.exec(url) ?? [];
    const isModule = ending === "ts" || (ending === "js" && found.format === "commonjs" && imports(url));
    return isModule ? { ...found, url, format: "module" } : found;
  }`;
let hooked = false;

async function readAnywhere(): Promise<void> {
  if (hooked) return;
  hooked = true;
  const door = pathToFileURL(modulePath("lib/index")).href;
  const running = await runningLibrary();
  // Whoever runs the sources has a loader of TypeScript already; all others need one for the user's file.
  if (door.endsWith(".js") || running !== undefined) (await import("tsx/esm/api")).register();
  register(`data:text/javascript,${encodeURIComponent(HOOKS)}`, { data: { door, running } });
}

/** A module that gives the library of this very process, where all of it is one file (`runs/program.cjs`). */
async function runningLibrary(): Promise<string | undefined> {
  const key = "protolab.library";
  const load = (globalThis as Record<symbol, unknown>)[Symbol.for(key)] as
    | (() => Promise<object>)
    | undefined;
  if (load === undefined) return undefined;
  const library = await load();
  const text = `export const { ${Object.keys(library).join(", ")} } = await globalThis[Symbol.for("${key}")]();`;
  return `data:text/javascript,${encodeURIComponent(text)}`;
}

/** `export` at the beginning of a line, as formatters put it; what comments say does not count. */
const EXPORT = /^[ \t]*(?:export\b|(?:module\.)?exports\b)/m;

const CODE = [".ts", ".mts", ".cts", ".tsx", ".js", ".mjs", ".cjs", ""];

/** Refuses a file that exports nothing before a line of it has run: it may hold a study of an hour. */
function refuseWithoutExport(path: string, file: string): void {
  if (!CODE.includes(extname(file).toLowerCase()))
    throw new UsageError(`${path}: must be a study in TypeScript or JavaScript, got a ${extname(file)} file`);
  const text = readFileSync(file, "utf8").replace(/\/\*.*?\*\//gs, "");
  if (EXPORT.test(text) || /;\s*export\b/.test(text)) return;
  const named = /\b(?:const|let|var)\s+([\w$]+)[^=;]*=\s*(?:await\s+)?study\s*[(<]/.exec(text)?.[1] ?? "load";
  throw new UsageError(
    `${path}: must export its study, got no export: write "export const ${named} = study(…)", or run the file itself with npx tsx ${path}`,
  );
}

/**
 * Loads a module of a user's, which may stand in any folder.
 *
 * @param check looks at the file before a line of it has run
 * @param copied gives the path of a copy to load in its place
 * @throws DataError when it is not there or does not load
 */
export async function loadUserModule(
  path: string,
  check: (path: string, file: string) => void = () => {},
  copied: (file: string) => Promise<string> = async (file) => file,
): Promise<Readonly<Record<string, unknown>>> {
  const file = resolve(path);
  if (!existsSync(file)) throw new DataError(`${path}: cannot be read (ENOENT: no such file or directory)`);
  if (statSync(file).isDirectory()) throw new DataError(`${path}: must be a file, got a folder`);
  check(path, file);
  const loaded = await copied(file);
  await readAnywhere();
  try {
    return (await import(pathToFileURL(loaded).href)) as Readonly<Record<string, unknown>>;
  } catch (error) {
    const reason = error instanceof Error ? error.message : `it throws ${show(error)}`;
    throw new DataError(`${path}: cannot be loaded (${reason})`, { cause: error });
  }
}

/**
 * Loads a sweep file: a module with a study under the name `study`, or with a single study under any name, and
 * perhaps `export const run = { seed: 7, precision: 0.02 }`. It may stand in any folder.
 *
 * @param copied gives the path of a copy to load in its place
 * @throws DataError when the file is not there or does not load; UsageError when it exports no study: before anything of
 * it runs, where it exports nothing at all
 */
export async function loadStudyFile(
  path: string,
  copied?: (file: string) => Promise<string>,
): Promise<StudyFile> {
  const module = await loadUserModule(path, refuseWithoutExport, copied);
  const studies = Object.values(module).filter(isStudy);
  const study = isStudy(module["study"]) ? module["study"] : studies.length === 1 ? studies[0] : undefined;
  if (study === undefined) {
    const exported = Object.keys(module).join(", ") || "nothing";
    throw new UsageError(`${path}: must export one study, or one named study, got ${exported}`);
  }
  const run = module["run"] ?? {};
  if (run === null || typeof run !== "object" || Array.isArray(run))
    throw new UsageError(`${path}: run must be the options of a run, got ${show(run)}`);
  const seed = study.statedSeed;
  return { path, study, run: seed === undefined ? run : { seed, ...run } };
}
