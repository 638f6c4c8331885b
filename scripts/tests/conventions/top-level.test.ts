/** Checks that no stray files are committed at the top level of the project. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { createRequire } from "node:module";
import { test } from "node:test";
import { codePath } from "../../../lib/files/package-paths.ts";

const STATED = [
  "notebooks",
  "lib",
  "data",
  "scripts",
  "package.json",
  "package-lock.json",
  "tsconfig.json",
  "biome.json",
  "README.md",
  "LICENSE",
  "CHANGELOG.md",
  "CONTRIBUTING.md",
  "docs",
];
const tracked = spawnSync("git", ["ls-files"], {
  cwd: codePath(),
  encoding: "utf8",
});

test("the top level contains only the expected entries and dotfiles", {
  skip: tracked.status === 0 ? false : "git is not installed, or this is not a git repository",
}, () => {
  const tops = tracked.stdout.split("\n").map((path) => path.split("/")[0]);
  assert.deepEqual(new Set(tops.filter((name) => name !== "" && !name.startsWith("."))), new Set(STATED));
});

test("a notebook or script in the checkout imports the sources, not the built package", () => {
  assert.equal(createRequire(codePath("notebooks/cell.js")).resolve("protolab"), codePath("lib/entry.js"));
});
