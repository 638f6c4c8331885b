/** Checks the paths that lists and pages spell as text. The type checker does not notice if such a path is stale. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { filesIn } from "../../tools/test-runner/test-files.ts";

/** Paths within other packages, within the built package, and those that tests make up. */
const ELSEWHERE = [
  "lib/browser/math",
  "lib/lab/pages.json.gz",
  "lib/lab/report-script",
  "lib/cells.ts",
  "lib/package.json",
  "lib/node_modules",
  "lib/notebook/made-up.ts",
  "lib/twice.ts",
  "lib/value.ts",
];
/** The files in which every path is made up. */
const MADE_UP = ["scripts/tools/test-runner/import-graph.test.ts", "scripts/tests/conventions/paths.test.ts"];

/** Lists the paths from the project's root in a text, also those in parts, as in `join(root, "lib", "core")`. */
function pathsIn(text: string): string[] {
  const joined = text.replace(/(?<=\w, )"(?:lib|scripts)"(?:, "[\w./-]+")+/g, (parts) =>
    parts.replaceAll('", "', "/"),
  );
  const found = joined.match(/(?<![\w./-])(?:lib|scripts)\/[\w./-]*[\w/]/g) ?? [];
  // A placeholder such as `TOPIC` ends a path. The built package has the same modules with other extensions.
  return [...new Set(found.map((path) => path.replace(/[A-Z]{4}.*|\.(?:d\.ts|js)$/, "")))];
}

test("a path is found in a string, in parts, and in prose", () => {
  assert.deepEqual(
    pathsIn('read("lib/a.ts"); join(root, "scripts", "b", "c.js"); see `lib/d/TOPIC/NAME.ts`, not x/lib/e.'),
    ["lib/a.ts", "scripts/b/c", "lib/d/"],
  );
});

test("every path in the code, the configuration, and the manual matches a file", () => {
  const code = filesIn(["lib", "scripts"]).filter((path) => /\.\w+$/.test(path));
  const starts = new Set(
    code.flatMap((path) => [...path.matchAll(/[/.-]|$/g)].map(({ index }) => path.slice(0, index))),
  );
  const pages = [
    ...filesIn(["docs"], ".md"),
    "README.md",
    "CONTRIBUTING.md",
    "package.json",
    ".gitignore",
    ".ci/run",
  ];
  const read = [...code.filter((path) => /\.[cm]?[jt]s$/.test(path) && !MADE_UP.includes(path)), ...pages];
  const named = read.flatMap((file) => pathsIn(readFileSync(file, "utf8")).map((path) => ({ file, path })));
  const isKnown = (path: string): boolean =>
    starts.has(path.replace(/\/$/, "")) || ELSEWHERE.some((other) => path.startsWith(other));
  assert.deepEqual(
    named.flatMap(({ file, path }) => (isKnown(path) ? [] : `${file}: ${path}`)),
    [],
  );
  const unused = ELSEWHERE.filter((other) => !named.some(({ path }) => path.startsWith(other)));
  assert.deepEqual([...unused, ...MADE_UP.filter((path) => !code.includes(path))], []);
});
