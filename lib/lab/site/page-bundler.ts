/** Bundles code for the workbench's pages and workers, replacing the modules that cannot work in a browser. */
import { existsSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import type { BuildOptions, PluginBuild } from "esbuild";
import { DataError } from "../../core/errors.ts";
import { codePath, moduleExtension, modulePath } from "../../files/package-paths.ts";
import type { AnyDefinition } from "../../formula/model-program.ts";
import { preparedSource } from "../../formula/prepared-source.ts";
import { modelIndex } from "../../models/index.ts";
import { loadEsbuild } from "../../runs/code/esbuild.ts";
import { measuredRoundTrips } from "../explore/measured-regions.ts";
import { withNotices } from "./license-notices.ts";

export const ROOT = codePath();

/** Returns the absolute path of a module, given its path within `lib` without an extension. */
export const libraryFile = (name: string): string => modulePath(`lib/${name}`);
/** Returns a path relative to the package, with forward slashes, as esbuild's metafile has it. */
export const shortPath = (file: string): string => relative(ROOT, file).replaceAll("\\", "/");

/**
 * Modules that Explore never calls: history checkers, measurements, result tables and figures, config parsers,
 * derivatives, client roles, remote client handlers, the loader of worker threads, and the
 * methods of a study other than `run`.
 */
const UNUSED = [
  "checkers/.+",
  "study/analyses",
  "study/execution/part",
  "study/comparison/(?:stated-model|operational-laws)",
  "study/capacity/saturated-run",
  "study/(?:paired|day|derived|plots|sensitivity|validity)/.+",
  "study/sweep/(?:capacity|capacity-table|replay|fitted-constants|measure-capacities)",
  "study/results/(?:measurements|measurement-.+)",
  "study/tables/(?:text-table|estimate-tables|print-.+|study-table|latex-.+|table-lines|records)",
  "study/planning/text-comparisons",
  "study/export/(?:latex-numbers|result-json)",
  "charts/figures/dots",
  "protocols/load-protocol",
  "products/config/.+",
  "scenario/(?:source|designs|question-defaults|unplaced)",
  "formula/model-slope",
  "simulation/timed/(?:stepped-run|engine-remote-clients|clients/role-source)",
];
const UNUSED_MODULES = new RegExp(`lib/(?:${UNUSED.join("|")})\\.[jt]s$`.replaceAll("/", "[\\\\/]"));

/** Matches the help text of a setting, metric, or symbol. The page gets the texts that it shows with its systems. */
const HELP_TEXT = /\bmeaning:\s*(["'])(?:\\.|(?!\1).)*\1/g;

/** Returns a stub module with the same export names as `source`. Each export throws when called. */
function stubModule(source: string): string {
  const names = source.matchAll(/^export (?:async )?(?:function\*?|class|const) (\w+)/gm);
  const none = 'function none() { throw new Error("this function is not included in the page bundle"); }';
  return [none, ...[...names].map(([, name]) => `export { none as ${name} };`)].join("\n");
}

/** Returns code that adds precompiled models to the table in which `defineModel` looks them up. */
export function precompiled(models: readonly unknown[]): string {
  if (models.length === 0) return "";
  const table = preparedSource(models as AnyDefinition[], "never").replace(
    "export const PREPARED",
    "const own",
  );
  return `import { PREPARED as __prepared } from ${JSON.stringify(libraryFile("formula/prepared-formulas"))};
{
${table}
for (const kind of ["expressions", "models"]) for (const [key, value] of own[kind]) __prepared[kind].set(key, value);
}
`;
}

/**
 * Replaces modules that cannot work in a page. Pages forbid `eval`, so models are precompiled and mathjs is
 * omitted. Pages have no file system, so the measured round-trip times are inlined. The indexes of protocols,
 * conditions, and products start empty, and each system adds its own entries when it loads.
 */
function replaceModules(build: PluginBuild): void {
  const replace = (filter: RegExp, contents: (source: string) => string): void =>
    build.onLoad({ filter }, ({ path }) => ({
      contents: contents(readFileSync(path, "utf8")).replace(HELP_TEXT, 'meaning: "-"'),
      loader: moduleExtension(),
    }));
  build.onResolve({ filter: /^\.\/files\.[jt]s$/ }, ({ resolveDir }) =>
    basename(resolveDir) === "scenario" ? { path: libraryFile("lab/explore/page-files") } : undefined,
  );
  build.onResolve({ filter: /\/catalog\.[jt]s$/ }, ({ path, resolveDir }) =>
    join(resolveDir, path) === libraryFile("lab/explore/catalog")
      ? { path: libraryFile("lab/explore/page-catalog") }
      : undefined,
  );
  replace(
    /explore[\\/]measured-regions\.[jt]s$/,
    () => `export const measuredRoundTrips = () => (${JSON.stringify(measuredRoundTrips())});`,
  );
  replace(/lib[\\/]protocols[\\/]index\.[jt]s$/, (source) =>
    source.replace(/^import \{ \w+ \} from "\.\/[\w-]+\/[^"]+";$|^ +erased\(\w+\),/gm, ""),
  );
  replace(/lib[\\/]protocols[\\/]conditions[\\/]index\.[jt]s$/, (source) =>
    source
      .replace(/^import \{ [A-Z]+ \} from .*|^ +\.\.\.[A-Z]+,/gm, "")
      .replace(/^const BUILT_IN/m, "export $&"),
  );
  replace(/lib[\\/]products[\\/]index\.[jt]s$/, () => "export const productIndex = new Map();");
  replace(UNUSED_MODULES, stubModule);
  // Explore never breaks latency down, but results need the names of the components from the same module.
  replace(/timed[\\/]tracer\.[jt]s$/, (source) =>
    source.replace(/^export class Tracer\b.*?^\}/ms, stubModule),
  );
  replace(/spec[\\/]load-roles\.[jt]s$/, (source) =>
    source.replace(/^export function roleLoad\b.*?^\}/ms, stubModule),
  );
  replaceUnusedSteps(replace);
  replace(
    /lib[\\/](?:scenario[\\/]names|(?:protocols|semantics|study[\\/]metrics)[\\/].+)\.[jt]s$/,
    (source) => source,
  );
  replace(/lib[\\/]models[\\/].+\.[jt]s$/, (source) => {
    const exported = [...source.matchAll(/^export const (\w+)/gm)].flatMap(
      ([, name]) => modelIndex.get(name) ?? [],
    );
    return `${precompiled(exported)}${source}`;
  });
  replace(/formula[\\/]prepared-formulas\.[jt]s$/, () => preparedSource([]));
  replace(
    /formula[\\/]mathjs\.[jt]s$/,
    () =>
      'export const loadMathjs = () => { throw new Error("a page can use only the models that its file exports"); };',
  );
}

/** Replaces the steps of a study that Explore passes through, but does not need. */
function replaceUnusedSteps(replace: (filter: RegExp, contents: (source: string) => string) => void): void {
  // Explore's charts have no custom layout or colors.
  replace(
    /series-colors\.[jt]s$/,
    () => `import { seriesStyles } from ${JSON.stringify(libraryFile("charts/palette"))};
export const namedStyles = (where, names) => seriesStyles(names.length, where);
export const refuseUnusedColors = () => {}, refuseRowColors = () => {};`,
  );
  // Explore's results carry no warnings about bugs in users' protocols.
  replace(/message-guard\.[jt]s$/, (source) =>
    source.replace(/^export const guardFor\b.*/ms, "export const guardFor = () => null;"),
  );
  // Explore's settings and models are never functions, and its settings are never objects.
  replace(
    /function-model\.[jt]s$/,
    () => "export const isMetricFunctions = () => false, functionModel = null, rateOfLoad = null;",
  );
  replace(
    /computed-settings\.[jt]s$/,
    () => `export const resolvedAt = (...given) => given, checkSweptNames = () => {},
settingsOver = ({ settings }) => ({ settings, varied: [] });`,
  );
  replace(/structured-values\.[jt]s$/, () => "export const withTexts = (systems, settings) => settings;");
  replace(/free-payloads\.[jt]s$/, () => "export const freePayloads = () => [];");
  replace(/tag-fractions\.[jt]s$/, () => "export const withTagFractions = (task, run) => run;");
  replace(/hung-request\.[jt]s$/, () => "export const hungRequest = () => ({});");
  // Explore's charts have no custom layout.
  replace(
    /layout-adjust\.[jt]s$/,
    () => "export const drawAdjusted = (where, text, given, draw) => draw(text);",
  );
  replace(/layout-changes\.[jt]s$/, (source) =>
    source
      .replace(/^export function (checkLayout|isStaticLayout)\b.*?^\}/gms, "export const $1 = () => true;")
      .replace(/^const STATIC_PATH.*?\);$/ms, ""),
  );
  // Explore draws no bars or heatmaps.
  replace(/svg[\\/]traces\.[jt]s$/, (source) =>
    source.replace(/if \(trace\.type === "(?:bar|heatmap)"\)\s+return .*/g, ""),
  );
  // Explore's users call no builders, so they cannot pass an option to the wrong one.
  replace(/name-hints\.[jt]s$/, (source) =>
    source.replace(/^export function belongsTo\b.*?^\}/ms, "export const belongsTo = () => undefined;"),
  );
  // Explore sets rates, and names the model of each system.
  replace(/capacity[\\/]saturation\.[jt]s$/, (source) =>
    stubModule(source).replace(
      "export { none as wantsCapacity }",
      "export const wantsCapacity = () => false",
    ),
  );
  replace(/capacity-estimate\.[jt]s$/, () => "export const withCapacity = (row) => row;");
  replace(/default-models\.[jt]s$/, () => "export const defaultModels = () => [], whyNoModel = undefined;");
  replace(
    /model-notes\.[jt]s$/,
    () => "export const finishComparison = (rows, compared) => ({ rows, compared, notes: [] });",
  );
  // Explore simulates one point at a time, and its sliders show the setup.
  replace(/diagnosis[\\/]fairness\.[jt]s$/, () => "export const sweepFairness = () => [];");
  replace(
    /scenario[\\/]fixed-settings\.[jt]s$/,
    () => "export const fixedSettings = () => [], implementationNotes = () => [];",
  );
}

/** One output of the bundler. */
export interface Bundled {
  readonly name: string;
  readonly code: string;
}

/**
 * Runs esbuild. Returns the outputs, with the licenses of their packages, and the source files.
 *
 * @param options esbuild options, in addition to the usual ones
 * @param setUp a plugin that runs before the usual replacements
 * @throws DataError if bundling fails, for example because a development dependency is missing
 */
export async function bundleForPage(
  options: Omit<BuildOptions, "write" | "metafile">,
  setUp: (build: PluginBuild) => void = () => {},
): Promise<{ readonly outputs: readonly Bundled[]; readonly inputs: readonly string[] }> {
  const built = await loadEsbuild()
    .build({
      absWorkingDir: ROOT,
      outdir: join(ROOT, "out"),
      bundle: true,
      minify: true,
      format: "esm",
      platform: "browser",
      target: "es2022",
      metafile: true,
      write: false,
      logLevel: "silent",
      legalComments: "none",
      plugins: [
        { name: "given", setup: setUp },
        { name: "for-page", setup: replaceModules },
      ],
      ...options,
    })
    .catch((error: Error) => {
      const [, reason = error.message] = error.message.split("\n");
      const advice = /^lib\/.*Could not resolve/.test(reason)
        ? " (run npm ci to install their dependencies)"
        : "";
      throw new DataError(`lab: cannot bundle the pages: ${reason.trim()}${advice}`);
    });
  const outputs = built.outputFiles.map(({ path, text }) => ({
    name: basename(path),
    code: withNotices(text, built.metafile.outputs[shortPath(path)], ROOT),
  }));
  const inputs = Object.keys(built.metafile.inputs).map((input) => join(ROOT, input));
  return { outputs, inputs: inputs.filter((input) => existsSync(input)) };
}
