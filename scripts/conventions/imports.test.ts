/**
 * Enforces the dependency rules between the library's modules, and other conventions for source files.
 *
 * `models` and `simulation` must not import each other. If a model and a simulator shared a helper, they
 * could share its bugs, and their agreement would prove nothing.
 */
import assert from "node:assert/strict";
import { dirname, posix } from "node:path";
import { test } from "node:test";
import { codeLines, codeOnly, type Source, sources } from "./sources.ts";

/** The other modules that each module may import. All but the `PURE` ones may also import `files`. */
const DOORS: Readonly<Record<string, readonly string[]>> = {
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
  study: [
    "core",
    "derive",
    "semantics",
    "simulation",
    "protocols",
    "formula",
    "models",
    "statistics",
    "checkers",
    "charts",
    "runs",
    "input",
    "fuzzing",
  ],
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
    "study",
  ],
  catalog: ["core", "formula", "simulation", "protocols", "products", "models", "scenario"],
  evidence: ["core", "simulation", "protocols", "products", "models", "statistics", "runs", "input", "study"],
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
    "study",
  ],
  notebook: ["core", "formula", "runs", "input", "study", "charts"],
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
    "study",
    "input",
    "scenario",
    "notebook",
    "browser-stubs.ts",
  ],
};

/** Modules that also run in browsers, and so must not use Node APIs. */
const PURE = [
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
const OUTSIDE = [
  [/\bMath\.random\b/, "Math.random (use a named random stream)"],
  [/\bnew Date\b|\bDate\.now\b|\bperformance\b/, "the wall clock (time is virtual here)"],
  [/\bsetTimeout\b|\bsetInterval\b|\bsetImmediate\b/, "timers (use the event queue)"],
  [/\bprocess\.|\bglobalThis\b/, "the process"],
] as const;

function importsOf(source: Source): string[] {
  return [...source.text.matchAll(/(?:from|import)\s*\(?\s*"([^"]+)"/g)].map((match) => match[1]);
}

const roomOf = (path: string): string => path.split("/")[1];

test("imports between modules follow the dependency table", () => {
  for (const source of sources("lib")) {
    if (source.path.endsWith(".test.ts") || source.path.split("/").length < 3) continue;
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
      const [from, to] = [roomOf(source.path), roomOf(target)];
      assert.ok(from in DOORS, `${source.path}: module ${from} is not in the dependency table`);
      const allowed = from === to || (to === "files" && !PURE.includes(from)) || DOORS[from].includes(to);
      assert.ok(allowed, `${source.path} imports ${specifier}: ${from} may not import ${to}`);
    }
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
  for (const source of sources(...PURE.map((room) => `lib/${room}`))) {
    if (source.path.endsWith(".test.ts")) continue;
    // The registry's one global lets two copies of the library know the same protocols.
    const isRegistry = source.path === "lib/protocols/registry.ts";
    const code = codeOnly(isRegistry ? source.text.replace("shared = globalThis", "shared") : source.text);
    for (const [pattern, what] of OUTSIDE) assert.doesNotMatch(code, pattern, `${source.path} uses ${what}`);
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

test("file names are kebab-case, and files have at most 420 lines of code", () => {
  for (const source of sources("lib", "scripts")) {
    const name = source.path.split("/").at(-1) ?? "";
    assert.match(
      name,
      /^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.(?:campaign\.test|mutants\.test|test|fixture|mutants|d))?\.ts$/,
      `${source.path}: not kebab-case`,
    );
    // Tests and generated files are exempt from the length limit.
    if (source.path.endsWith(".test.ts") || source.text.includes("Generated by `npm run docs`. Do not edit."))
      continue;
    const lines = codeLines(source.text);
    assert.ok(lines <= 420, `${source.path} has ${lines} lines of code, more than 420: split it`);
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
  // The balancer's mutants are slow rather than incorrect, so a separate test compares their latencies.
  assert.deepEqual(
    imported("mutants"),
    bugs.filter((path) => !path.endsWith("/balancer.mutants.ts")).sort(byName),
  );
});

const byName = (a: string, b: string): number => (a < b ? -1 : 1);
