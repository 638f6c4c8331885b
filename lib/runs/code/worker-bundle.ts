/**
 * Bundles a worker module into one JavaScript file. Bundles are cached until their sources change, and the
 * built package ships with one for all modules (`scripts/tools/pack/workers.ts`).
 *
 * A thread that loads about 60 TypeScript files uses 0.1 s of CPU time before its first task. A bundle loads
 * in a quarter of that. Simulations also run an eighth faster, because imports become plain variables instead
 * of getters.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import writeFileAtomic from "write-file-atomic";
import { DataError } from "../../core/errors.ts";
import { cachePath, codePath } from "../../files/package-paths.ts";
import { loadEsbuild } from "./esbuild.ts";
import { offerLibrary } from "./public-values.ts";

/** Records the sources from which a cached bundle was built. */
interface Manifest {
  readonly file: string;
  /** Hash of each source file, by path. */
  readonly inputs: Readonly<Record<string, string>>;
}

const ROOT = codePath();
const FOLDER = cachePath("worker");
/**
 * Safety margin for file timestamps, in milliseconds. If a source file's modification time is this close to
 * the start of a build, the file may have changed during the build.
 */
const JUST_CHANGED = 2000;
const DAY = 86_400_000;

const bundlePaths = new Map<string, string | null>();

/**
 * Returns the bundle of a worker module, building it if the cache is stale. In the built package, it
 * is the `.cjs` file next to the module, which loads the shared bundle.
 *
 * @param folder the cache directory
 * @returns the path of a CommonJS file, or null if it cannot be built (esbuild is missing or the directory is
 *   not writable). The caller should then load the module directly.
 */
export function workerBundle(source: string, folder = FOLDER): string | null {
  offerLibrary(codePath("lib/runs/code/program.cjs"));
  if (source.endsWith(".js")) {
    const built = `${source.slice(0, -3)}.cjs`;
    return existsSync(built) ? built : null;
  }
  const key = `${folder} ${source}`;
  let file = bundlePaths.get(key);
  if (file === undefined) {
    try {
      file = keptBundle(source, folder) ?? buildAndCache(source, folder);
    } catch {
      file = null;
    }
    bundlePaths.set(key, file);
  }
  return file;
}

/**
 * Returns a name for a module's bundle. The name is derived from the bundle's content, so it is the same on
 * every machine. Returns null if the bundle cannot be built.
 */
export function bundleName(source: string): string | null {
  const bundle = workerBundle(source);
  if (bundle === null) return null;
  return source.endsWith(".js") ? readFileSync(versionPath(bundle), "utf8") : nameOf(readFileSync(bundle));
}

/** Returns the file in which the built package stores the name of a module's bundle. */
export const versionPath = (bundle: string): string => `${bundle}.version`;

/**
 * Loads a module's bundle into this thread, so that benchmarks measure the same code that workers run.
 *
 * @param source the module, whose exports have the type `Code`
 * @throws DataError if the bundle cannot be built
 */
export function bundledCode<Code>(where: string, source: string): Code {
  const bundle = workerBundle(source);
  if (bundle === null)
    throw new DataError(`${where}: could not bundle ${basename(source)} into .protolab/worker`);
  return createRequire(import.meta.url)(bundle) as Code;
}

const hashOf = (content: Uint8Array): string => createHash("sha256").update(content).digest("hex");
export const nameOf = (bundle: Uint8Array): string => `worker-${hashOf(bundle).slice(0, 16)}`;
const manifestPath = (source: string, folder: string): string =>
  join(folder, `${basename(source)}-${hashOf(Buffer.from(source)).slice(0, 8)}.json`);

/** Returns the path of a module's cached bundle, or null if there is none or its sources have changed. */
export function keptBundle(source: string, folder: string): string | null {
  const path = manifestPath(source, folder);
  if (!existsSync(path)) return null;
  const manifest = JSON.parse(readFileSync(path, "utf8")) as Manifest;
  const file = join(folder, manifest.file);
  const same = Object.entries(manifest.inputs).every(
    ([input, hash]) => existsSync(input) && hashOf(readFileSync(input)) === hash,
  );
  return same && existsSync(file) ? file : null;
}

/**
 * Returns whether the sources of a module's cached bundle are all older than `time`, in milliseconds since 1970.
 * The built package has no sources that could change.
 */
export function isUnchangedSince(source: string, time: number, folder = FOLDER): boolean {
  if (source.endsWith(".js")) return true;
  try {
    const { inputs } = JSON.parse(readFileSync(manifestPath(source, folder), "utf8")) as Manifest;
    return Object.keys(inputs).every((input) => statSync(input).mtimeMs < time);
  } catch {
    // A bundle has no manifest if its sources changed just before it was built.
    return false;
  }
}

/**
 * Bundles a TypeScript module and its imports into one CommonJS file.
 *
 * @param contents the module's code, if it has no file
 * @returns the bundle's contents and the paths of its sources
 * @throws DataError if the code cannot be bundled, for example because it uses `import.meta`
 */
export function bundle(
  source: string,
  contents?: string,
): { readonly contents: Uint8Array; readonly inputs: string[] } {
  const { outputFiles, warnings, metafile } = loadEsbuild().buildSync({
    ...(contents === undefined ? { entryPoints: [source] } : { stdin: { contents, resolveDir: ROOT } }),
    absWorkingDir: ROOT,
    bundle: true,
    format: "cjs",
    platform: "node",
    // Always target the oldest supported Node, so that the bundle's hash is the same on every machine.
    target: "node26",
    // A quarter of a bundle would otherwise be whitespace and comments.
    minifyWhitespace: true,
    lineLimit: 200,
    metafile: true,
    write: false,
    logLevel: "silent",
  });
  if (warnings.length > 0) throw new DataError(`study: could not bundle ${source}: ${warnings[0].text}`);
  const inputs = Object.keys(metafile.inputs).map((input) => join(ROOT, input));
  return { contents: outputFiles[0].contents, inputs };
}

function buildAndCache(source: string, folder: string): string {
  const begun = Date.now();
  return keepBundle(source, folder, { ...bundle(source), begun, ending: "cjs" });
}

/** A newly built bundle: its contents, its source paths, the build's start time, and its file extension. */
export interface MadeBundle {
  readonly contents: Uint8Array;
  readonly inputs: readonly string[];
  readonly begun: number;
  readonly ending: string;
}

/** Writes a bundle to the cache, where `keptBundle` finds it until its sources change. */
export function keepBundle(
  source: string,
  folder: string,
  { contents, inputs, begun, ending }: MadeBundle,
): string {
  const file = `${nameOf(contents)}.${ending}`;
  mkdirSync(folder, { recursive: true });
  prune(folder);
  writeFileAtomic.sync(join(folder, file), Buffer.from(contents));
  if (inputs.every((input) => statSync(input).mtimeMs < begun - JUST_CHANGED)) {
    const hashes = Object.fromEntries(inputs.map((input) => [input, hashOf(readFileSync(input))]));
    const manifest: Manifest = { file, inputs: hashes };
    writeFileAtomic.sync(manifestPath(source, folder), Buffer.from(`${JSON.stringify(manifest, null, 1)}\n`));
  }
  return join(folder, file);
}

/** Deletes cached files older than a day. A study that is still running has already loaded its bundle. */
function prune(folder: string): void {
  const before = Date.now() - DAY;
  for (const name of readdirSync(folder)) {
    const path = join(folder, name);
    // Another process may have renamed its temporary file since the listing.
    const status = statSync(path, { throwIfNoEntry: false });
    if (status !== undefined && status.mtimeMs < before) rmSync(path, { force: true, recursive: true });
  }
}
