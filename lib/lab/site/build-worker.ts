/** Builds Explore's worker, which is one script with every system and the models that Explore draws. */
import { join } from "node:path";
import type { AnyDefinition } from "../../formula/model-program.ts";
import { preparedSource } from "../../formula/prepared-source.ts";
import { modelIndex } from "../../models/index.ts";
import { loadEsbuild } from "../../runs/code/esbuild.ts";
import type { ExploredSystem } from "../explore/knobs.ts";
import { measuredRoundTrips } from "../explore/measured-regions.ts";
import { bundleForPage, cannotBundle, importPath, libraryFile, ROOT, workerOptions } from "./page-bundler.ts";
import type { Pages } from "./pages.ts";

/** A user's protocol file, after it has been loaded. */
export interface OwnSystem {
  readonly system: ExploredSystem;
  /** The absolute path of the file. */
  readonly file: string;
  /** All models that the file exports. */
  readonly models: readonly unknown[];
}

/** The analyses and charts in `lib/study` that Explore never uses. */
const UNUSED = [
  "crossover/crossover",
  "derive-study",
  "place-study",
  "plots/breakdown-plot",
  "plots/replayed-plots",
  "plots/timeline-plot",
  "rows/unsimulated-plot",
  "sensitivity/sensitivity",
  "sweep/over-time",
  "where-it-holds/gap",
  "where-it-holds/holds",
];

/** The modules that Explore's page and worker replace. */
export const REPLACED: Readonly<Record<string, string>> = {
  "lab/explore/catalog": "lab/explore/page-catalog",
  "scenario/files": "lab/explore/page-files",
  "formula/mathjs": "lab/explore/page-mathjs",
  "products/config/readers": "lab/explore/page-readers",
  ...Object.fromEntries(UNUSED.map((name) => [`study/${name}`, "lab/explore/page-analyses"])),
};

const PREPARED = "formula/prepared-formulas";

/** Pages forbid `eval`, so their models are compiled ahead of time. */
const precompiled = (models: Iterable<unknown>): string =>
  preparedSource([...models] as AnyDefinition[], false);

/** Returns the file of each shipped model, by its id. Importing the index would add all models to the worker. */
async function modelFiles(): Promise<Map<string, string>> {
  const { metafile } = await loadEsbuild().build({
    entryPoints: [libraryFile("models/*/**/*")],
    absWorkingDir: ROOT,
    outdir: join(ROOT, "out"),
    format: "esm",
    metafile: true,
    write: false,
  });
  return new Map(
    Object.values(metafile.outputs).flatMap(({ exports, entryPoint = "" }) =>
      exports.map((name): [string, string] => [name, join(ROOT, entryPoint)]),
    ),
  );
}

const importLine = (name: string | undefined, alias: string, file: string | undefined): string =>
  name === undefined
    ? `const ${alias} = undefined;`
    : `import { ${name} as ${alias} } from ${JSON.stringify(file)};`;

/** Returns the code that adds a system to the worker. It omits the help texts, which only the page needs. */
function additionOf(system: ExploredSystem, model: string): string {
  const knobs = system.knobs.map(({ meaning: _, ...knob }) => knob);
  return `addSystem(${JSON.stringify({ ...system, knobs })}, ${model});`;
}

/** Builds the worker and the list of its systems. Also returns the source files. */
export async function buildWorker(
  shipped: readonly ExploredSystem[],
  own: readonly OwnSystem[] = [],
): Promise<{ readonly pages: Pages; readonly inputs: readonly string[] }> {
  const files = await modelFiles();
  const generated: Record<string, string> = { [PREPARED]: precompiled([]) };
  const entry = [
    `import ${importPath("lab/explore/worker")};`,
    `import { addSystem } from ${importPath("lab/explore/page-catalog")};`,
    `import { registerProtocol } from ${importPath("protocols/registry")};`,
    ...shipped.flatMap((system, i) => [
      importLine(system.model?.id, `model${i}`, files.get(system.model?.id ?? "")),
      additionOf(system, `model${i}`),
    ]),
  ];
  for (const [i, { system, file, models }] of own.entries()) {
    // A file's models join the table just before the file defines them, because their ids may not be unique.
    generated[`own-table-${i}`] = precompiled(models);
    generated[`own-models-${i}`] = `import { PREPARED } from ${importPath(`own-table-${i}`)};
      import { addPrepared } from ${importPath("lab/explore/page-mathjs")};
      addPrepared(PREPARED);`;
    entry.push(
      `import ${importPath(`own-models-${i}`)};`,
      importLine(system.file?.protocol, `ownProtocol${i}`, file),
      importLine(system.file?.model ?? undefined, `ownModel${i}`, file),
      `registerProtocol(ownProtocol${i});`,
      additionOf(system, `ownModel${i}`),
    );
  }
  const options = workerOptions(entry.join("\n"), ROOT, { ROUND_TRIPS: measuredRoundTrips() });
  const bundle = () => bundleForPage(options, { replaced: REPLACED, generated }).catch(cannotBundle);
  // A first pass shows which models end up in the worker. The others need no compiled form.
  const [{ code }] = (await bundle()).outputs;
  generated[PREPARED] = precompiled(
    [...modelIndex.values()].filter(({ id }) => code.includes(JSON.stringify(id))),
  );
  const { outputs, inputs } = await bundle();
  const systems = [...own.map(({ system }) => system), ...shipped];
  return { pages: { "explore-worker.js": outputs[0].code, "systems.json": JSON.stringify(systems) }, inputs };
}
