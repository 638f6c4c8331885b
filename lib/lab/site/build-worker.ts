/** Builds Explore's worker, which is one script with every system and the models that Explore draws. */
import { join } from "node:path";
import type { AnyDefinition } from "../../formula/model-program.ts";
import { preparedSource } from "../../formula/prepared-source.ts";
import { modelIndex } from "../../models/index.ts";
import { loadEsbuild } from "../../runs/code/esbuild.ts";
import type { ExploredSystem } from "../explore/knobs.ts";
import { measuredRoundTrips } from "../explore/measured-regions.ts";
import {
  bundleForPage,
  cannotBundle,
  importPath,
  libraryFile,
  parsingEquations,
  ROOT,
  workerOptions,
} from "./page-bundler.ts";
import type { Pages } from "./pages.ts";

/** A user's protocol file, after it has been loaded. */
export interface OwnSystem {
  readonly system: ExploredSystem;
  /** The absolute path of the file. */
  readonly file: string;
}

/** The analyses and charts that Explore never uses. */
const UNUSED = [
  "analyses/best/best",
  "analyses/crossover/crossover",
  "analyses/day/simulate-day",
  "analyses/difference/designs",
  "results/measured/measurement-columns",
  "results/measured/measurements",
  "study/calibrate-study",
  "study/closed-study",
  "study/derive-study",
  "study/place-study",
  "views/overview",
  "views/plots/breakdown-plot",
  "views/plots/comparison-figures",
  "views/plots/load-plot",
  "views/plots/replayed-plots",
  "views/plots/timeline-plot",
  "views/replay/samples",
  "views/rows/unsimulated-plot",
  "views/tables/print-table",
  "views/tables/score-table",
  "analyses/sensitivity/sensitivity",
  "analyses/sweep/over-time",
  "analyses/where-it-holds/axis",
  "analyses/where-it-holds/gap",
  "analyses/where-it-holds/holds",
];

/** The modules that `page-views.ts` replaces. */
const UNSHOWN = [
  "analyses/sweep/capacity",
  "upgrade/calibration-settings",
  "views/export/result-json",
  "views/closed-forms",
  "views/plots/main-figure",
  "views/plots/standard-plots",
  "views/plots/study-source",
  "views/plots/sweep-plot",
  "views/tables/detail-tables",
  "views/tables/latex-layout",
  "views/tables/study-table",
];

/** The modules that the scripts of the pages replace. */
export const IN_PAGES: Readonly<Record<string, string>> = {
  "lab/explore/catalog": "lab/explore/page-catalog",
  "scenario/files": "lab/explore/page-files",
  "formula/mathjs": "lab/explore/page-mathjs",
  "products/config/configuration": "lab/explore/page-readers",
  "core/json-lines": "lab/explore/page-readers",
  ...Object.fromEntries(UNUSED.map((name) => [name, "lab/explore/page-analyses"])),
};

/** The modules that Explore's worker replaces. */
const REPLACED: Readonly<Record<string, string>> = {
  ...IN_PAGES,
  ...Object.fromEntries(UNSHOWN.map((name) => [name, "lab/explore/page-views"])),
};

const PREPARED = "formula/prepared-formulas";

/** Pages forbid `eval`, so the shipped models are compiled ahead of time. */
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

/** Returns the code that runs a user's file and adds its system. If the file throws, the other systems still work. */
function ownAdditionOf({ system, file }: OwnSystem): string {
  const { path, protocol, model } = system.file ?? {};
  const exported = (name: string | null | undefined): string =>
    name ? `loaded[${JSON.stringify(name)}]` : "undefined";
  return `try {
    const loaded = require(${JSON.stringify(file)});
    registerProtocol(${exported(protocol)});
    ${additionOf(system, exported(model))}
  } catch (error) {
    addFailure(${JSON.stringify(system.id)}, ${JSON.stringify(path)}, error);
  }`;
}

/** Builds the worker and the list of its systems. Also returns the source files. */
export async function buildWorker(
  shipped: readonly ExploredSystem[],
  own: readonly OwnSystem[] = [],
): Promise<{ readonly pages: Pages; readonly inputs: readonly string[] }> {
  const files = await modelFiles();
  const generated: Record<string, string> = {
    [PREPARED]: precompiled([]),
    ...(own.length > 0 && parsingEquations()),
  };
  const entry = [
    `import ${importPath("lab/explore/worker")};`,
    `import { addFailure, addSystem } from ${importPath("lab/explore/page-catalog")};`,
    `import { registerProtocol } from ${importPath("protocols/registry")};`,
    ...shipped.flatMap((system, i) => [
      importLine(system.model?.id, `model${i}`, files.get(system.model?.id ?? "")),
      additionOf(system, `model${i}`),
    ]),
    ...own.map(ownAdditionOf),
  ];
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
