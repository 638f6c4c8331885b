/**
 * Bundles a user-defined protocol into one string, for workers that cannot access its file or notebook.
 *
 * The bundle contains only the declarations that the protocol needs. Other top-level code, such as running a
 * study or calling `console.log`, is dropped. TypeScript and esbuild take half a second to load, so they are
 * loaded only when the first user-defined protocol runs.
 */
import { SourceMap } from "node:module";
import { basename, dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { PluginBuild } from "esbuild";
import type ts from "typescript";
import { DataError, UsageError } from "../../core/errors.ts";
import type { SourceLocation } from "../../protocols/defined-at.ts";
import { CODE_NAME, FUNCTION_HEADER_LINES } from "../../protocols/handler-error.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { ANEW, loadProtocols } from "../../protocols/load-protocol.ts";
import { type OwnProtocol, ownProtocol } from "../../protocols/registry.ts";
import { enableSourceMaps } from "../builtin.ts";
import { loadCompiler } from "./compiler.ts";
import { leaveLibraryOut, loadEsbuild } from "./esbuild.ts";
import { cellModules, sourceText } from "./notebook-cells.ts";
import { changesOf, DEFAULT, declaredAt, keepsState, parse, pureModule, withValues } from "./pure-module.ts";

/** The bundled code of a user-defined protocol. */
export interface ProtocolCode {
  readonly text: string;
  /** Maps a position in the bundle to its source location, such as `my-store.ts:23`. */
  place(line: number, column: number): string;
}

/**
 * The reason why a protocol cannot be bundled. Such a protocol can run only in the thread that defined it.
 */
export interface NoCode {
  readonly reason: string;
}

const cache = new WeakMap<OwnProtocol, Promise<ProtocolCode | NoCode>>();

/**
 * Bundles a protocol. The result is cached for a file, but not for a notebook, whose variables can change.
 *
 * @throws DomainError if a top-level statement modifies a variable that the protocol needs
 */
export function protocolCode(own: OwnProtocol): Promise<ProtocolCode | NoCode> {
  if (own.place === undefined) return bundleFromNotebook(own);
  const code = cache.get(own) ?? bundleFromFile(own, own.place);
  cache.set(own, code);
  return code;
}

async function bundleFromFile(
  own: OwnProtocol,
  { file: path, line, column, compiled }: SourceLocation,
): Promise<ProtocolCode | NoCode> {
  const file = path.startsWith("file:") ? fileURLToPath(path) : path;
  const compiler = loadCompiler();
  const source = parse(compiler, basename(file), compiled ?? sourceText(file));
  const declared = declaredAt(compiler, source, line, column);
  // The compiler turns `export default` into a variable that it names after the file.
  const name =
    compiled?.includes(`default:()=>${declared}`) && declared?.endsWith("_default") ? DEFAULT : declared;
  const where = compiled === undefined ? `${basename(file)}:${line}` : basename(file);
  if (name === undefined) return { reason: `${where} does not assign the protocol to a top-level constant` };
  const code = await bundled(
    `export { protocol } from ${JSON.stringify(file)};`,
    dirname(file),
    (build) => loadDeclarationsOnly(build, compiler, { file, name }),
    file,
  );
  return verifyBundle(own, code, where);
}

async function bundleFromNotebook(own: OwnProtocol): Promise<ProtocolCode | NoCode> {
  const compiler = loadCompiler();
  const cells = cellModules(compiler, own);
  if (cells === undefined)
    return { reason: "the protocol is not assigned to a top-level constant in a file or a notebook cell" };
  const { entry, variable, literal } = cells;
  const from = `export { ${variable} as protocol } from ${JSON.stringify(entry)};`;
  const code = await bundled(from, process.cwd(), (build) => {
    build.onResolve({ filter: /^cell \d+$/ }, ({ path }) => ({ path, namespace: "notebook" }));
    build.onLoad({ filter: /^cell/, namespace: "notebook" }, ({ path }) => ({
      contents: cells.code(path),
      loader: "ts",
      resolveDir: process.cwd(),
    }));
    loadDeclarationsOnly(build, compiler);
  });
  return verifyBundle(own, { ...code, text: withValues(code.text, literal) }, entry);
}

/** Loads the bundle as a worker would, to verify that it defines the protocol. */
function verifyBundle(own: OwnProtocol, code: ProtocolCode, where: string): ProtocolCode | NoCode {
  enableSourceMaps();
  try {
    if (loadProtocols(code.text).has(own.protocol.name)) return code;
  } catch (error) {
    if (error instanceof UsageError) return { reason: error.message };
    throw error;
  }
  return { reason: `${where} gives the protocol a different name each time it runs` };
}

/**
 * Bundles the user-defined protocols among `names`. For each protocol that cannot be bundled, prints a
 * warning and sets `portable` to false.
 *
 * @throws DataError if a protocol cannot be bundled and a journal is in use, because the journal could not
 *   detect changes to the protocol's code
 */
export async function protocolCodes(
  where: string,
  names: Iterable<string>,
  job: { readonly journal?: string | null; readonly warn?: ((line: string) => void) | undefined } = {},
): Promise<{ readonly codes: ReadonlyMap<string, ProtocolCode>; readonly portable: boolean }> {
  const { journal = null, warn = (line: string) => console.error(line) } = job;
  const codes = new Map<string, ProtocolCode>();
  let portable = true;
  for (const name of new Set(names)) {
    const own = ownProtocol(name);
    if (protocolIndex.has(name) || own === undefined) continue;
    const code = await protocolCode(own);
    if ("text" in code) codes.set(name, code);
    else if (journal !== null)
      throw new DataError(
        `${where}: cannot use a journal, because ${name} cannot be bundled: ${code.reason}`,
      );
    else {
      portable = false;
      warn(`${where}: ${name} cannot be sent to workers and will run on this thread only: ${code.reason}`);
    }
  }
  return { codes, portable };
}

/**
 * Bundles a module and its dependencies.
 *
 * @param entry source text of the entry module, whose relative imports resolve from `folder`
 * @param prepare registers the esbuild hooks that load the imported modules
 * @param file the protocol's file, if it has one
 */
async function bundled(
  entry: string,
  folder: string,
  prepare: (build: PluginBuild) => void,
  file?: string,
): Promise<ProtocolCode> {
  const setup = (build: PluginBuild): void => {
    leaveLibraryOut(build);
    prepare(build);
  };
  const { outputFiles } = await loadEsbuild().build({
    stdin: { contents: entry, resolveDir: folder },
    absWorkingDir: folder,
    outfile: join(folder, "protocol.js"),
    bundle: true,
    write: false,
    format: "cjs",
    platform: "node",
    target: "node20.19",
    sourcemap: "external",
    sourcesContent: false,
    tsconfigRaw: {},
    logLevel: "silent",
    plugins: [{ name: "declarations", setup }],
  });
  const [map, text] = [true, false].map(
    (isMap) => outputFiles.find(({ path }) => path.endsWith(".map") === isMap)?.text ?? "",
  );
  const places = new SourceMap(JSON.parse(map));
  const mapped = file === undefined ? text : text + sourceMapComments(file, map);
  return {
    text: keepsState(loadCompiler(), text) ? mapped + ANEW : mapped,
    place(line, column) {
      const found = places.findEntry(line - 1, column - 1);
      if (!("originalSource" in found)) return "its code";
      return `${found.originalSource.replace("notebook:", "")}:${found.originalLine + 1}`;
    },
  };
}

/** Returns the comments with which stack traces and debuggers find the user's files. */
function sourceMapComments(file: string, map: string): string {
  const { sources, mappings, names } = JSON.parse(map) as SourceMap["payload"];
  const url = pathToFileURL(file);
  const inline = JSON.stringify({
    version: 3,
    sources: sources.map((source) => new URL(source, url).href),
    names,
    mappings: ";".repeat(FUNCTION_HEADER_LINES) + mappings,
  });
  const data = `data:application/json;base64,${Buffer.from(inline).toString("base64")}`;
  return ["", `sourceURL=${url}.${CODE_NAME}`, `sourceMappingURL=${data}`].join("\n//# ");
}

/**
 * Makes esbuild load only the declarations of each file. The `wanted` file exports one constant, as
 * `protocol`.
 */
function loadDeclarationsOnly(
  build: PluginBuild,
  compiler: typeof ts,
  wanted?: { readonly file: string; readonly name: string },
): void {
  build.onLoad({ filter: /\.[cm]?[jt]s$/, namespace: "file" }, ({ path }) => {
    if (/[\\/]node_modules[\\/]/.test(path)) return undefined;
    const source = parse(compiler, basename(path), sourceText(path));
    const isWanted = path === wanted?.file;
    const { code } = pureModule(compiler, source, !isWanted, changesOf(compiler, source));
    const contents = isWanted ? `${code}\nexport { ${wanted.name} as protocol };\n` : code;
    return { contents, loader: /\.[cm]?ts$/.test(path) ? "ts" : "js" };
  });
}
