/**
 * Enforces the dependency rules between the library's modules, and other conventions for source files.
 *
 * `models` and `simulation` must not import each other. If a model and a simulator shared a helper, they
 * could share its bugs, and their agreement would prove nothing.
 */
import assert from "node:assert/strict";
import { dirname, posix } from "node:path";
import { test } from "node:test";
import { codeOnly, type Source, sources } from "./sources.ts";

/** The modules that `measure` may import. None of them draws. */
const BELOW_MEASURE = [
  "core",
  "simulation",
  "protocols",
  "products",
  "formula",
  "models",
  "statistics",
  "checkers",
  "runs",
  "input",
];
/** The modules between a question and its figure. Each imports only those before it. */
const STUDY_PATH = ["measure", "results", "views", "analyses", "study"];

/**
 * The other modules that each module may import. All but the `BROWSER_SAFE` ones may import `files`. The
 * reader of a stored file imports its upgrade, which in turn uses the types and helpers of that file.
 */
const ALLOWED_IMPORTS: Readonly<Record<string, readonly string[]>> = {
  core: [],
  files: ["core"],
  formula: ["core"],
  semantics: ["core"],
  simulation: ["core", "semantics"],
  protocols: ["core", "semantics", "simulation"],
  models: ["core", "formula"],
  statistics: ["core"],
  checkers: ["core", "semantics"],
  charts: ["core"],
  runs: ["core", "simulation", "statistics", "protocols"],
  input: ["core", "models", "runs"],
  products: ["core", "protocols"],
  fuzzing: ["core", "simulation", "protocols", "checkers", "runs"],
  derive: ["core", "formula", "simulation", "protocols", "statistics"],
  measure: BELOW_MEASURE,
  results: [...BELOW_MEASURE, "fuzzing", "measure"],
  views: [...BELOW_MEASURE, "charts", "measure", "results"],
  analyses: [...BELOW_MEASURE, "charts", "derive", "measure", "results", "views"],
  study: [...BELOW_MEASURE, "semantics", "charts", "derive", "measure", "results", "views", "analyses"],
  scenario: [
    "core",
    "formula",
    "simulation",
    "protocols",
    "products",
    "models",
    "statistics",
    "charts",
    "runs",
    "input",
    "fuzzing",
    ...STUDY_PATH,
  ],
  catalog: ["core", "formula", "simulation", "protocols", "products", "models", "scenario"],
  evidence: [
    "core",
    "simulation",
    "protocols",
    "products",
    "models",
    "statistics",
    "runs",
    "input",
    ...STUDY_PATH,
  ],
  api: [
    "fuzzing",
    "charts",
    "checkers",
    "core",
    "derive",
    "evidence",
    "formula",
    "input",
    "models",
    "notebook",
    "products",
    "protocols",
    "runs",
    "scenario",
    "semantics",
    "simulation",
    "statistics",
    ...STUDY_PATH,
  ],
  upgrade: ["core", "protocols", "products", "derive", "measure", "results", "views", "notebook"],
  notebook: ["core", "formula", "runs", "input", ...STUDY_PATH, "charts"],
  lab: [
    "core",
    "formula",
    "models",
    "simulation",
    "protocols",
    "products",
    "statistics",
    "charts",
    "runs",
    ...STUDY_PATH,
    "input",
    "scenario",
    "notebook",
    "browser-stubs.ts",
  ],
};

/** The folders of `lib/measure` by layer, lowest first. A file may import from its own layer and from lower ones. */
const MEASURE_LAYERS: Readonly<Record<string, readonly string[]>> = {
  planning: ["planning", "metrics", "costs"],
  estimation: ["estimation", "capacity"],
  diagnosis: ["diagnosis", "comparison"],
  execution: ["execution", "progress"],
};

/** The same for `lib/derive`, whose folders are the steps of a derivation. `causal` is the formula for any geography. */
const DERIVE_LAYERS: Readonly<Record<string, readonly string[]>> = {
  algebra: ["algebra"],
  trace: ["trace", "causal"],
  laws: ["laws"],
  terms: ["terms"],
  waits: ["waits"],
  print: ["print"],
};

/** The modules that may import each upgrade of stored data. */
const READERS: Readonly<Record<string, readonly string[]>> = {
  "lib/upgrade/calibration.ts": ["results", "scenario"],
  "lib/upgrade/calibration-presets.ts": ["scenario"],
  "lib/upgrade/derived-model.ts": ["derive"],
  "lib/upgrade/drafts.ts": ["lab"],
  "lib/upgrade/explore-link.ts": ["lab"],
  "lib/upgrade/figure.ts": ["notebook"],
  "lib/upgrade/journal.ts": ["runs"],
  "lib/upgrade/notebook.ts": ["notebook"],
  "lib/upgrade/result.ts": ["study"],
  "lib/upgrade/result-wording.ts": ["study"],
};

const MAX_CYCLE_FILES = 20;
const MAX_FOLDER_FILES = 35;
/** Folders of like items, which may have any number of files. */
const CATALOGS = ["lib/evidence/published", "lib/models/queueing", "scripts/cli/commands"];

/** Modules that also run in browsers, and so must not use Node APIs. */
const BROWSER_SAFE = [
  "core",
  "derive",
  "formula",
  "semantics",
  "simulation",
  "protocols",
  "models",
  "statistics",
  "checkers",
];
const FORBIDDEN_APIS = [
  [/\bMath\.random\b/, "Math.random (use a named random stream)"],
  [/\bnew Date\b|\bDate\.now\b|\bperformance\b/, "the wall clock (time is virtual here)"],
  [/\bsetTimeout\b|\bsetInterval\b|\bsetImmediate\b/, "timers (use the event queue)"],
  [/\bprocess\.|\bglobalThis\b/, "the process"],
] as const;

function importsOf(source: Source): string[] {
  return [...source.text.matchAll(/(?:from|import)\s*\(?\s*"([^"]+)"/g)].map((match) => match[1]);
}

const moduleOf = (path: string): string => path.split("/")[1];

/** Maps each source file to the files that it imports, types included. Tests and fixtures are left out. */
function importGraph(...folders: readonly string[]): Map<string, string[]> {
  const files = sources(...folders).filter(({ path }) => !/\.(?:test|fixture)\.ts$/.test(path));
  const targetsOf = (source: Source): string[] =>
    importsOf(source)
      .filter((specifier) => specifier.startsWith("."))
      .map((specifier) => posix.join(dirname(source.path), specifier));
  return new Map(files.map((source) => [source.path, targetsOf(source)]));
}

/** Returns the strongly connected components of a graph, by Tarjan's algorithm. */
function componentsOf(graph: ReadonlyMap<string, readonly string[]>): string[][] {
  const components: string[][] = [];
  const stack: string[] = [];
  const positions = new Map<string, number>();
  // Returns the lowest stack position that a file reaches.
  const visit = (path: string): number => {
    const known = positions.get(path);
    if (known !== undefined) return known;
    const position = stack.push(path) - 1;
    positions.set(path, position);
    const lowest = Math.min(position, ...(graph.get(path) ?? []).map(visit));
    if (lowest < position) return lowest;
    const component = stack.splice(position);
    for (const member of component) positions.set(member, Number.POSITIVE_INFINITY);
    components.push(component);
    return position;
  };
  for (const path of graph.keys()) visit(path);
  return components;
}

test("every entry of the tables is a module or a folder with sources", () => {
  const folders = new Set(
    sources("lib", "scripts").flatMap(({ path }) => [dirname(path), `lib/${moduleOf(path)}`]),
  );
  const modules = [...Object.entries(ALLOWED_IMPORTS).flat(2), ...BROWSER_SAFE].map((name) => `lib/${name}`);
  const layers = Object.values(MEASURE_LAYERS).flatMap((names) => names.map((name) => `lib/measure/${name}`));
  assert.deepEqual(
    [...modules, ...layers, ...CATALOGS].filter((folder) => !folders.has(folder)),
    [],
  );
});

test("imports between modules follow the dependency table", () => {
  for (const source of sources("lib")) {
    if (source.path.endsWith(".test.ts") || source.path.split("/").length < 3) continue;
    assert.ok(
      source.path.endsWith(".fixture.ts") ||
        !/^(?:import|export) [\w\s{},*]+ from "protolab";/m.test(source.text),
      `${source.path} must not import the whole package`,
    );
    for (const specifier of importsOf(source)) {
      if (!specifier.startsWith(".")) continue;
      const target = posix.normalize(`${dirname(source.path)}/${specifier}`);
      assert.ok(
        target.startsWith("lib/"),
        `${source.path} imports ${specifier}: nothing outside lib may be imported`,
      );
      assert.ok(
        target.endsWith(".ts") || target.endsWith(".cjs"),
        `${source.path}: write the extension in ${specifier}`,
      );
      // The sizes of tests belong to no module.
      if (source.path.endsWith(".fixture.ts") && target === "lib/cases.fixture.ts") continue;
      const from = moduleOf(source.path);
      const to = moduleOf(target);
      assert.ok(from in ALLOWED_IMPORTS, `${source.path}: module ${from} is not in the dependency table`);
      // A fixture builds its inputs with a whole study.
      const isStudyFixture =
        source.path.endsWith(".fixture.ts") && STUDY_PATH.includes(from) && STUDY_PATH.includes(to);
      const allowed =
        from === to ||
        isStudyFixture ||
        READERS[target]?.includes(from) ||
        (to === "files" && !BROWSER_SAFE.includes(from)) ||
        ALLOWED_IMPORTS[from].includes(to);
      assert.ok(allowed, `${source.path} imports ${specifier}: ${from} may not import ${to}`);
    }
  }
});

for (const [module, layers] of Object.entries({ measure: MEASURE_LAYERS, derive: DERIVE_LAYERS }))
  test(`imports within lib/${module} follow its layers, types included`, () => {
    const names = Object.keys(layers);
    const layerOf = (path: string): number => {
      const folder = dirname(path).split("/")[2] ?? ".";
      const layer = names.findIndex((name) => layers[name].includes(folder));
      assert.ok(layer >= 0, `${path}: folder ${folder} is not in the table of layers`);
      return layer;
    };
    const violations = [...importGraph(`lib/${module}`)].flatMap(([path, targets]) => {
      const own = layerOf(path);
      return targets
        .filter((target) => moduleOf(target) === module && layerOf(target) > own)
        .map((target) => `${path} (${names[own]}) imports ${target} (${names[layerOf(target)]})`);
    });
    assert.deepEqual(violations, []);
  });

test("overlapping cycles count as one, without the files that only lead into or out of them", () => {
  const graph = new Map(Object.entries({ a: ["b"], b: ["e", "c", "d"], c: ["b"], d: ["c", "e"] }));
  assert.deepEqual(componentsOf(graph), [["e"], ["b", "c", "d"], ["a"]]);
});

test(`an import cycle that is closed by types has at most ${MAX_CYCLE_FILES} files`, () => {
  for (const files of componentsOf(importGraph("lib", "scripts")))
    assert.ok(files.length <= MAX_CYCLE_FILES, `cycle of ${files.length} files: ${files.join(", ")}`);
});

test(`a folder has at most ${MAX_FOLDER_FILES} source files, unless it is a catalog`, () => {
  const folders = [...importGraph("lib", "scripts").keys()].map((path) => dirname(path));
  for (const folder of new Set(folders)) {
    const count = folders.filter((other) => other === folder).length;
    assert.ok(count <= MAX_FOLDER_FILES || CATALOGS.includes(folder), `${folder} has ${count} source files`);
  }
});

test("there are no import cycles between files", () => {
  const graph = new Map<string, string[]>();
  for (const source of sources("lib")) {
    const targets = [...source.text.matchAll(/^(?:import|export) (?!type )[^;]*?from "(\.[^"]+)"/gm)].map(
      (match) => posix.normalize(`${dirname(source.path)}/${match[1]}`),
    );
    graph.set(source.path, targets);
  }
  const done = new Set<string>();
  const visit = (path: string, trail: readonly string[]): void => {
    assert.ok(!trail.includes(path), `cycle: ${[...trail, path].join(" -> ")}`);
    if (done.has(path)) return;
    for (const next of graph.get(path) ?? []) visit(next, [...trail, path]);
    done.add(path);
  };
  for (const path of graph.keys()) visit(path, []);
});

test("browser-safe modules use no wall clock, process state, unseeded randomness, or Node APIs", () => {
  for (const source of sources(...BROWSER_SAFE.map((name) => `lib/${name}`))) {
    if (source.path.endsWith(".test.ts")) continue;
    // The registry's one global lets two copies of the library know the same protocols.
    const isRegistry = source.path === "lib/protocols/registry.ts";
    const code = codeOnly(isRegistry ? source.text.replace("shared = globalThis", "shared") : source.text);
    for (const [pattern, what] of FORBIDDEN_APIS)
      assert.doesNotMatch(code, pattern, `${source.path} uses ${what}`);
    for (const specifier of importsOf(source)) {
      assert.ok(!specifier.startsWith("node:"), `${source.path} imports ${specifier}`);
    }
  }
});

test("the code has no sort without a comparator, default export, any, or enum", () => {
  for (const source of sources("lib", "scripts")) {
    const code = codeOnly(source.text);
    assert.doesNotMatch(
      code,
      /\.sort\(\s*\)/,
      `${source.path}: sort() without a comparator orders numbers as strings`,
    );
    assert.doesNotMatch(code, /\bexport default\b/, `${source.path}: default export`);
    assert.doesNotMatch(code, /(?::|\bas|<)\s*any\b/, `${source.path}: any`);
    assert.doesNotMatch(code, /^\s*(?:export\s+)?(?:const\s+)?enum\s/m, `${source.path}: enum`);
  }
});

test("file names are kebab-case", () => {
  for (const source of sources("lib", "scripts")) {
    const name = source.path.split("/").at(-1) ?? "";
    assert.match(
      name,
      /^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.(?:campaign\.test|slow\.test|mutants\.test|test|fixture|mutants|d))?\.ts$/,
      `${source.path}: not kebab-case`,
    );
  }
});

test("every protocol has a builder, and every mutants file is in the mutants index", () => {
  const files = sources("lib/protocols");
  const imported = (index: string): string[] => {
    const { text } = files.find(({ path }) => path === `lib/protocols/${index}.ts`) as (typeof files)[number];
    return [...text.matchAll(/from "\.\/(\w+\/[^"]+)"/g)]
      .map(([, file]) => `lib/protocols/${file}`)
      .sort(byName);
  };
  assert.deepEqual(imported("builders"), imported("index"));
  const bugs = files.map(({ path }) => path).filter((path) => path.endsWith(".mutants.ts"));
  assert.deepEqual(imported("mutants"), bugs.sort(byName));
});

const byName = (a: string, b: string): number => (a < b ? -1 : 1);
