/**
 * Builds Explore's worker as a core and a set of parts, one per system, so that a page loads only the systems
 * that it shows.
 *
 * A published page must work from a `file:` URL, where workers cannot import modules. The parts are therefore
 * plain scripts that are appended to the core. They exchange their exports through one global table.
 */
import { readFileSync } from "node:fs";
import { builtinModules } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { OnLoadResult, PluginBuild } from "esbuild";
import { moduleExtension } from "../../files/package-paths.ts";
import { protocolOf } from "../../scenario/systems.ts";
import type { ExploredSystem } from "../explore/knobs.ts";
import { TOOLS } from "../messages.ts";
import { type Bundled, bundleForPage, libraryFile, precompiled, ROOT, shortPath } from "./page-bundler.ts";
import type { Pages } from "./pages.ts";
import type { WorkerParts } from "./worker-script.ts";

/** A user's protocol file, after it has been loaded. */
export interface OwnSystem {
  readonly system: ExploredSystem;
  /** The absolute path of the file. */
  readonly file: string;
  /** All models that the file exports. */
  readonly models: readonly unknown[];
}

const TABLE = "protolabParts";
/** Matches an import of the core or of another chunk in esbuild's minified output. */
const IMPORT = /import(?:\{([^}]*)\}from|\*as ([\w$]+) from)?"(core:[^"]+|\.\/[\w.-]+\.js)";/g;
/** The name under which the table holds a whole module, for `import * as`. */
const WHOLE = "$module";
const EXPORT = /export\{([^}]*)\};(?=\n)/;
/** Marks nested `resolve` calls, so that the plugin does not recurse. */
const RESOLVED = Symbol("resolved");
/** Packages that the public API imports and that need Node. */
const ONLY_IN_NODE =
  /^(?:node:.*|esbuild|katex|marked|mathjs|piscina|playwright-core|tslab|tsx|typescript|ws)(?:\/.*)?$/;

/**
 * Modules that the core calls only for service graphs, products, faults, or the tools. They load with those
 * parts, and the core has functions that forward to them.
 */
const FOR_SERVICES = [
  "core/services/graph",
  "core/services/paths",
  "core/services/read-graph",
  "protocols/conditions/service-options",
];
const FOR_PRODUCTS = ["products/origin"];
const FOR_FAULTS = ["simulation/timed/faults/fault-engine", "scenario/fault-text"];
const FOR_TOOLS = [...FOR_FAULTS, "simulation/recorder", "study/estimation/control-variates"];
const LOADED_LATE = [...FOR_SERVICES, ...FOR_PRODUCTS, ...FOR_TOOLS];

const from = (name: string): string => JSON.stringify(libraryFile(name));
const lateImport = (module: string, i: number): string =>
  `import * as late${i} from ${from(module)};\n${TABLE}["late ${module}"] = late${i};`;

let loader: { import(specifier: string, parent: string): Promise<object> } | undefined;

/** Loads a module of the library. A compiled program in a checkout has no loader for TypeScript, so add one. */
async function exportsOf(file: string): Promise<object> {
  const url = pathToFileURL(file).href;
  try {
    if (loader === undefined) return await import(url);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_UNKNOWN_FILE_EXTENSION") throw error;
  }
  loader ??= (await import("tsx/esm/api")).register({ namespace: "protolab-pages" });
  return loader.import(url, url);
}

/** A value that one of Protolab's indexes imports. */
interface Indexed {
  readonly value: unknown;
  /** Returns a statement that imports the value under the given name. */
  readonly importAs: (name: string) => string;
}

/** Lists the values that an index module imports from its own folder and subfolders. */
async function indexed(index: string): Promise<Indexed[]> {
  const found: Indexed[] = [];
  const source = readFileSync(libraryFile(index), "utf8");
  for (const [, path] of source.matchAll(/^import \{[^}]+\} from "(\.\/[^"]+)";/gm)) {
    const file = join(dirname(libraryFile(index)), path);
    for (const [key, value] of Object.entries(await exportsOf(file)))
      found.push({ value, importAs: (name) => `import { ${key} as ${name} } from ${JSON.stringify(file)};` });
  }
  return found;
}

/** Whether a system's sweeps can have faults or retries. Products and protocols may turn retries on by default. */
function mayFail(system: ExploredSystem): boolean {
  const { name, defaults = {} } = protocolOf(system.scenario);
  return (
    name !== system.scenario ||
    typeof defaults === "function" ||
    /"(?:faults|retry)"/.test(JSON.stringify([system, defaults]))
  );
}

/** Returns the source of each shipped system's part, which adds its protocol, conditions, product, and model. */
async function shippedParts(systems: readonly ExploredSystem[]): Promise<[string, string][]> {
  const protocols = await indexed("protocols/index");
  const conditions = await indexed("protocols/conditions/index");
  const models = await indexed("models/index");
  const products = await indexed("products/index");
  const importOf = (
    list: readonly Indexed[],
    name: string,
    is: (value: Record<string, unknown>) => boolean,
  ) => list.find(({ value }) => is(Object(value)))?.importAs(name) ?? `const ${name} = undefined;`;
  return systems.map((system) => {
    const { name } = protocolOf(system.scenario);
    const lines = [
      `import { addSystem } from ${from("lab/explore/page-catalog")};`,
      `import { addProtocol } from ${from("lab/explore/worker-parts")};`,
      `import { BUILT_IN } from ${from("protocols/conditions/index")};`,
      importOf(protocols, "protocol", (value) => value["name"] === name && "boot" in value),
      importOf(conditions, "conditions", (value) => typeof value[name] === "object"),
      importOf(models, "model", (value) => "evaluate" in value && value["id"] === system.model?.id),
      `import { productIndex } from ${from("products/index")};`,
      importOf(products, "product", (value) => value["name"] === system.scenario && "costs" in value),
      "if (product !== undefined) productIndex.set(product.name, product);",
      ...[
        ...(name === "services" ? FOR_SERVICES : []),
        ...(mayFail(system) ? FOR_FAULTS : []),
        ...(name === system.scenario ? [] : FOR_PRODUCTS),
      ].map(lateImport),
      "addProtocol(protocol);",
      "Object.assign(BUILT_IN, conditions);",
      `addSystem(${JSON.stringify(withoutHelp(system))}, model);`,
    ];
    return [system.id, lines.join("\n")];
  });
}

/** Removes the sliders' help texts, which only the page needs. */
const withoutHelp = (system: ExploredSystem): ExploredSystem => ({
  ...system,
  knobs: system.knobs.map(({ meaning: _, ...knob }) => knob),
});

/** Returns the sources of a user's part. Its models must be precompiled before its file defines them. */
function ownParts({ system, file, models }: OwnSystem): [string, string][] {
  const { protocol, model } = system.file ?? {};
  const names = [`${protocol} as protocol`, ...(model == null ? [] : [`${model} as model`])];
  const lines = [
    `import "part:${system.id}.models";`,
    `import { ${names.join(", ")} } from ${JSON.stringify(file)};`,
    `import { addSystem } from ${from("lab/explore/page-catalog")};`,
    `import { registerProtocol } from ${from("protocols/registry")};`,
    ...FOR_FAULTS.map(lateImport),
    "registerProtocol(protocol);",
    `addSystem(${JSON.stringify(withoutHelp(system))}${model == null ? "" : ", model"});`,
  ];
  return [
    [system.id, lines.join("\n")],
    [`${system.id}.models`, precompiled(models)],
  ];
}

/**
 * Spells out the names behind each `export *` of a module. esbuild cannot look into the core, so it would
 * otherwise keep every export of the public API.
 */
async function withNamedExports(file: string): Promise<OnLoadResult> {
  let contents = readFileSync(file, "utf8");
  // A name that the module exports explicitly takes precedence.
  const explicit = [...contents.matchAll(/^export (?:\{([^}]*)\}|(?:const|function|class) (\w+))/gm)];
  const taken = new Set(explicit.flatMap(([, list, name]) => name ?? list.match(/\w+(?=\s*(?:,|$))/g) ?? []));
  for (const [line, path] of [...contents.matchAll(/^export \* from "([^"]+)";/gm)]) {
    const all = Object.keys(await exportsOf(join(dirname(file), path)));
    const names = all.filter((name) => !taken.has(name));
    for (const name of names) taken.add(name);
    contents = contents.replace(line, `export { ${names.join(", ")} } from "${path}";`);
  }
  return { contents, loader: moduleExtension() };
}

/** Supplies the parts' sources, and leaves the modules of the core out of them. */
function linkToCore(
  build: PluginBuild,
  sources: ReadonlyMap<string, string>,
  core: ReadonlySet<string>,
): void {
  build.onResolve({ filter: /^part:/ }, ({ path }) => ({
    path: path.slice("part:".length),
    namespace: "part",
  }));
  build.onLoad({ filter: /.*/, namespace: "part" }, ({ path }) => ({
    contents: sources.get(path) as string,
    resolveDir: ROOT,
  }));
  build.onLoad({ filter: /.*/, namespace: "node" }, ({ path }) => ({
    contents: `module.exports = require(${from("lab/app/node-in-page")}).nodeModule(${JSON.stringify(path)});`,
    resolveDir: ROOT,
  }));
  build.onLoad({ filter: /lib[\\/]api[\\/][\w-]+\.[jt]s$/ }, ({ path }) => withNamedExports(path));
  // Each call of `resolve` reads the folders again, so resolve every file only once.
  const resolved = new Map<string, Promise<{ readonly path: string }>>();
  build.onResolve({ filter: /.*/ }, async ({ path, ...place }) => {
    if (place.pluginData === RESOLVED) return undefined;
    if (builtinModules.includes(path) || ONLY_IN_NODE.test(path))
      return { path: path.replace(/^node:/, ""), namespace: "node", sideEffects: false };
    const wanted =
      { protolab: libraryFile("index"), "csv-parse/sync": "csv-parse/browser/esm/sync" }[path] ?? path;
    const key = wanted.startsWith(".") ? join(place.resolveDir, wanted) : `${place.resolveDir} ${wanted}`;
    const pending = resolved.get(key) ?? build.resolve(wanted, { ...place, pluginData: RESOLVED });
    resolved.set(key, pending);
    const found = await pending;
    if (core.has(found.path))
      return { path: `core:${shortPath(found.path)}`, external: true, sideEffects: false };
    // A user's file imports the whole public API. Declaring it free of side effects drops the unused modules.
    return shortPath(found.path).startsWith("lib/") ? { ...found, sideEffects: false } : found;
  });
}

const forwarder = (kind: string, name: string, module: string): string =>
  kind === "class"
    ? `export class ${name} { constructor(...all) { return new ${module}.${name}(...all); }
       static [Symbol.hasInstance](one) { return ${module} !== undefined && one instanceof ${module}.${name}; } }`
    : `export function ${name}(...all) { return ${module}.${name}(...all); }`;

/** Replaces the core's imports of `LOADED_LATE` with forwarding functions. Numbers are copied. */
function forwardLateModules(build: PluginBuild): void {
  build.onResolve(
    { filter: /^\.\.?\/.*(?:service|products|recorder|variates|fault-engine|fault-text)/ },
    ({ path, resolveDir }) => {
      const module = LOADED_LATE.find((name) => libraryFile(name) === join(resolveDir, path));
      return module === undefined ? undefined : { path: module, namespace: "late" };
    },
  );
  build.onLoad({ filter: /.*/, namespace: "late" }, ({ path }) => {
    const names = readFileSync(libraryFile(path), "utf8").matchAll(
      /^export (function|const|class) (\w+)( = [\d.]+;)?/gm,
    );
    const lines = [...names].map(([line, kind, name, number]) =>
      number !== undefined ? line : forwarder(kind, name, `${TABLE}["late ${path}"]`),
    );
    return { contents: lines.join("\n") };
  });
}

/** Parses a list such as `a as b,c` into pairs of names. */
const pairsIn = (list = ""): string[][] =>
  list
    .split(",")
    .filter((item) => item !== "")
    .map((item) => [item.split(" as ")[0], item.split(" as ").at(-1) as string]);

const importsOf = ({ code }: Bundled): { readonly module: string; readonly names: string[][] }[] =>
  [...code.matchAll(IMPORT)].map(([, list, whole, path]) => ({
    module: path.replace(/^\.\//, ""),
    names: whole === undefined ? pairsIn(list) : [[WHOLE, whole]],
  }));

/** Converts a chunk from a module to a script that reads its imports from the table and adds its exports. */
function asScript(chunk: Bundled): string {
  const imports = importsOf(chunk)
    .filter(({ names }) => names.length > 0)
    .map(
      ({ module, names }) =>
        `const{${names.map((pair) => pair.join(":"))}}=${TABLE}[${JSON.stringify(module)}];`,
    );
  const exported = pairsIn(EXPORT.exec(chunk.code)?.[1]).map(([local, name]) => `${name}:${local}`);
  const body = chunk.code.replace(IMPORT, "").replace(EXPORT, "");
  return `${TABLE}[${JSON.stringify(chunk.name)}]=(()=>{${imports.join("")}${body};return{${exported}}})();\n`;
}

/** Returns the source of the core's entry point, which also exports everything that the parts import. */
function coreEntry(chunks: readonly Bundled[]): string {
  const wanted = new Map<string, Set<string>>();
  for (const { module, names } of chunks.flatMap(importsOf))
    if (module.startsWith("core:"))
      wanted.set(module, new Set([...(wanted.get(module) ?? []), ...names.map(([name]) => name)]));
  const modules = [...wanted].map(([module, names], i) => ({
    line: `import * as m${i} from ${JSON.stringify(join(ROOT, module.slice("core:".length)))};`,
    entry: `${JSON.stringify(module)}: { ${[...names].map((name) => `${name}: m${i}${name === WHOLE ? "" : `.${name}`}`).join(", ")} }`,
  }));
  return [
    `import ${from("lab/explore/worker")};`,
    ...modules.map(({ line }) => line),
    `globalThis.${TABLE} = { ${modules.map(({ entry }) => entry).join(",\n")} };`,
  ].join("\n");
}

/** Lists the chunks that a part needs, each after the chunks that it imports. */
function inOrder(name: string, chunks: readonly Bundled[], found = new Set<string>()): Set<string> {
  const chunk = chunks.find((one) => one.name === name);
  if (chunk === undefined || found.has(name)) return found;
  for (const { module } of importsOf(chunk)) inOrder(module, chunks, found);
  return found.add(name);
}

/** Builds the worker's core, and a part for each system. Also returns the source files. */
export async function buildWorker(
  shipped: readonly ExploredSystem[],
  own: readonly OwnSystem[] = [],
): Promise<{ readonly pages: Pages; readonly inputs: readonly string[] }> {
  const coreOf = (chunks: readonly Bundled[]) =>
    bundleForPage(
      {
        stdin: { contents: coreEntry(chunks), resolveDir: ROOT },
        format: "iife",
        // Workers load a third faster as classic scripts than as modules, so strict mode must be explicit.
        banner: { js: '"use strict";' },
      },
      forwardLateModules,
    );
  const inCore = new Set((await coreOf([])).inputs);
  const sources = new Map([...(await shippedParts(shipped)), ...own.flatMap(ownParts)]);
  sources.set(
    TOOLS,
    [
      `import { handleTool } from ${from("lab/explore/tools")};`,
      `import { tools } from ${from("lab/explore/worker-parts")};`,
      "tools.handle = handleTool;",
      ...FOR_TOOLS.map(lateImport),
    ].join("\n"),
  );
  const systems = [...own.map(({ system }) => system), ...shipped];
  const entryPoints = {
    ...Object.fromEntries(systems.map(({ id }) => [id, `part:${id}`])),
    [TOOLS]: `part:${TOOLS}`,
  };
  const define = { [["import", "meta", "url"].join(".")]: '"file:///page"', PAGE_FILES: "{}" };
  const { outputs: chunks, inputs } = await bundleForPage({ entryPoints, splitting: true, define }, (build) =>
    linkToCore(build, sources, inCore),
  );
  const core = await coreOf(chunks);
  const parts: WorkerParts = {
    systems,
    chunks: Object.fromEntries(chunks.map((chunk) => [chunk.name, asScript(chunk)])),
    needs: Object.fromEntries(Object.keys(entryPoints).map((id) => [id, [...inOrder(`${id}.js`, chunks)]])),
  };
  return {
    pages: { "explore-worker.js": core.outputs[0].code, "parts.json": JSON.stringify(parts) },
    inputs: [...core.inputs, ...inputs],
  };
}
