/** Bundles a notebook's cells, and the modules of Protolab that they use, into one web worker script. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { builtinModules } from "node:module";
import { basename, dirname, join } from "node:path";
import type { BuildFailure } from "esbuild";
import type { AnyDefinition } from "../../formula/model-program.ts";
import { preparedSource } from "../../formula/prepared-source.ts";
import { projectFile } from "../../input/project-file.ts";
import { publishedNames } from "../../input/published-table.ts";
import { modelIndex } from "../../models/index.ts";
import { importsOf } from "../../notebook/archive-files.ts";
import { isRelative } from "../../notebook/compiler/imported-files.ts";
import { projectRoot } from "../../notebook/project-root.ts";
import { declaredIn, withValue } from "../cell-parameters.ts";
import type { WrittenCode } from "../messages.ts";
import { bundleForPage, importPath, parsingEquations, workerOptions } from "../site/page-bundler.ts";
import { hasStub } from "./node-in-page.ts";
import { pageCells } from "./page-cells.ts";

/** Modules that a notebook uses instead of their browser stubs. The files that they read are embedded. */
const KEPT = ["scenario/files", "measure/comparison/protocol-formulas", "measure/costs/prices"];

/** Calls that parse equations. Only their pages include mathjs, which is large. */
const NEEDS_MATHJS = /\b(?:defineModel|formula|derive|holds)\(/;
/** Matches the name of a published table, or the start of a name that is computed. */
const PUBLISHED = /\bpublishedTable\(\s*["`]?(\w*)/g;
/** Matches quoted names of data files. Only files smaller than `MAX_FILE_BYTES` are embedded. */
const DATA_FILE = /"([\w./ -]+\.(?:csv|tsv|json|txt))"/g;
const MAX_FILE_BYTES = 2e6;

/** The price tables. Cells use them indirectly, by naming a machine type. */
const PRICES = ["data/prices/machines.csv", "data/prices/traffic.csv"];
const USES_PRICES = /"(?:aws|azure|gcp)\/|\b(?:prices|rentedMachines?)\b/;

/**
 * Reads the data files that the code mentions. Returns their contents, keyed by the name used in the code.
 */
function readDataFiles(code: string, folder: string): Record<string, string> {
  const files: Record<string, string> = {};
  const named = [...code.matchAll(DATA_FILE)].map(([, name]) => name);
  // Scenarios and testbeds name the shipped round-trip tables without a path.
  if (/\b(?:rttMatrix|testbed)\b/.test(code))
    named.push(
      ...readdirSync(projectFile("data/rtt"))
        .sort()
        .map((file) => basename(file, ".csv")),
    );
  for (const [, start] of code.matchAll(PUBLISHED))
    named.push(
      ...publishedNames().flatMap((name) => (name.startsWith(start) ? `data/published/${name}.csv` : [])),
    );
  for (const name of USES_PRICES.test(code) ? [...named, ...PRICES] : named) {
    // Never publish files from outside the project.
    if (name.startsWith("/") || name.includes("..")) continue;
    const path = existsSync(join(folder, name)) ? join(folder, name) : projectFile(name);
    const size = statSync(path, { throwIfNoEntry: false })?.size ?? Number.POSITIVE_INFINITY;
    if (size < MAX_FILE_BYTES) files[name.replace(/^(?:\.\/)+/, "")] = readFileSync(path, "utf8");
  }
  return files;
}

/** A file that a cell imports by a relative path. */
interface OwnImport {
  readonly path: string;
  /** The file and the user's files that it imports, directly or transitively. */
  readonly files: readonly string[];
}

/** Resolves a relative import as the kernel does: from the notebook's folder, and then from the project root. */
async function resolveOwnImport(specifier: string, notebook: string): Promise<OwnImport> {
  const importFrom = async (folder: string): Promise<OwnImport> => {
    const path = join(folder, specifier);
    const { files } = await importsOf(`import ${JSON.stringify(path)};`, notebook);
    return { path, files };
  };
  return importFrom(dirname(notebook))
    .catch(() => importFrom(projectRoot(dirname(notebook))))
    .catch(() =>
      Promise.reject(new Error(`a cell imports ${specifier}, which is missing or does not compile`)),
    );
}

/** A notebook bundled to run in a browser. */
export interface PageNotebook {
  /** The source of the web worker. */
  readonly script: string;
  /** The names of the embedded data files. */
  readonly files: readonly string[];
}

/**
 * Bundles a notebook's cells into a web worker script.
 *
 * @param cells the code cells, in notebook order
 * @param parameters the id of the cell that declares the parameters
 * @param notebook the absolute path of the notebook
 * @throws Error with a one-line reason if the cells require Node
 */
export async function bundleNotebook(
  cells: readonly WrittenCode[],
  parameters: string | undefined,
  notebook: string,
): Promise<PageNotebook> {
  const folder = projectRoot(dirname(notebook));
  const given = cells.map((cell) => (cell.id === parameters ? withParameterOverrides(cell) : cell));
  const { functions, imports } = pageCells(given);
  for (const [module, names] of imports) {
    if (module === "mathjs") throw new Error("a cell imports mathjs");
    // Traces are streamed from files, which are too large to embed.
    if (module === "protolab" && names?.has("importTraces")) throw new Error("a cell imports importTraces");
    const own = module.replace(/^node:/, "");
    const missing = [...(names ?? [])].find((name) => !hasStub(own, name));
    if (builtinModules.includes(own) && (missing !== undefined || !["fs", "path"].includes(own)))
      throw new Error(`a cell imports ${missing ?? "everything"} from ${module}`);
  }
  const own = new Map<string, OwnImport>();
  for (const name of [...imports.keys()].filter(isRelative))
    own.set(name, await resolveOwnImport(name, notebook));
  const sources = [
    ...cells.map(({ source }) => source),
    ...[...own.values()].flatMap(({ files }) => files.map((file) => readFileSync(file, "utf8"))),
  ];
  const code = sources.join("\n");
  const files = readDataFiles(code, folder);
  const modules = [...imports].map(([name, names], i) => {
    const from = JSON.stringify(own.get(name)?.path ?? name);
    const parts =
      names === null ? `m${i}` : `{ ${[...names].map((one) => `${one}: m${i}.${one}`).join(", ")} }`;
    return { line: `import * as m${i} from ${from};`, entry: `${JSON.stringify(name)}: ${parts}` };
  });
  const entry = [
    `import { startCells } from ${importPath("lab/app/cell-runtime")};`,
    ...modules.map(({ line }) => line),
    `startCells({ ${[...functions].map(([id, text]) => `${JSON.stringify(id)}: ${text}`).join(",\n")} },`,
    `{ ${modules.map(({ entry }) => entry).join(", ")} });`,
  ].join("\n");
  return {
    script: await workerScript(entry, folder, files, NEEDS_MATHJS.test(code)),
    files: Object.keys(files),
  };
}

/** The source of all shipped models. Compiling them takes longer than the rest of a bundle. */
let precompiled: string | undefined;

async function workerScript(
  entry: string,
  folder: string,
  files: Record<string, string>,
  hasMathjs: boolean,
): Promise<string> {
  // The page's security policy forbids `eval`, so the shipped models are precompiled, and others are interpreted.
  precompiled ??= preparedSource([...modelIndex.values()] as unknown as AnyDefinition[]);
  const { outputs } = await bundleForPage(workerOptions(entry, folder, { PAGE_FILES: files }), {
    replaced: Object.fromEntries(KEPT.map((name) => [name, name])),
    generated: { "formula/prepared-formulas": precompiled, ...(hasMathjs && parsingEquations()) },
  }).catch(({ errors, message }: BuildFailure) => Promise.reject(new Error(errors?.[0].text ?? message)));
  return outputs[0].code;
}

/** Rewrites the parameters cell so that values from the page override the declared defaults. */
function withParameterOverrides({ id, source }: WrittenCode): WrittenCode {
  const given = declaredIn(source).reduce(
    (code, { name, value }) => withValue(code, name, `__tslab__.given("${name}", ${value})`),
    source,
  );
  return { id, source: given };
}
