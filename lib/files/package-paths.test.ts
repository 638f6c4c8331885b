import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { sources } from "../../scripts/tests/conventions/sources.ts";
import { cachePath, codePath, modulePath, packagePath } from "./package-paths.ts";

const code = sources("lib", "scripts").filter(
  ({ path }) => !/\.(test|fixture)\.ts$|package-paths/.test(path),
);

test("in a checkout, code, data, and caches are below the project's root", () => {
  assert.deepEqual(
    [codePath("lib"), packagePath("data"), modulePath("lib/index"), cachePath("cells")],
    ["lib", "data", "lib/index.ts", ".protolab/cells"].map((path) => resolve(path)),
  );
});

test("an installed package caches in the nearest node_modules/.cache, which tslab does not watch", () => {
  for (const packages of ["/app/node_modules", "/app/node_modules/.pnpm/protolab@1/node_modules"])
    assert.equal(cachePath("cells", `${packages}/protolab/build/`), join(packages, ".cache/protolab/cells"));
});

test("no other module derives a path from its own location", () => {
  const derived = /(URL|fileURLToPath)\([^()]*import\.meta\.url|import\.meta\.(dir|file)name/;
  assert.deepEqual(
    code.filter(({ text }) => derived.test(text)).map(({ path }) => path),
    [],
  );
});

test("every file that a module locates by name exists, except the pages that only the package has", () => {
  const named = code.flatMap(({ text }) =>
    [...text.matchAll(/\b(code|package|module)Path\("([^"]+)"\)/g)].map(([, kind, path]) =>
      kind === "module" ? `${path}.ts` : path,
    ),
  );
  assert.deepEqual(
    named.filter((path) => !existsSync(path)),
    ["lib/lab/pages.json.gz"],
  );
});
