import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { test } from "node:test";
import { titleOf } from "./results.ts";
import { campaignParts, ciParts } from "./suites.ts";
import { ALONE, batchesOf, CAMPAIGN, isSlow, shuffled, testFiles } from "./test-files.ts";

const parts = campaignParts();
const tests = testFiles().filter((file) => !file.endsWith(CAMPAIGN));

test("parts have unique names and include protocol campaigns and notebooks", () => {
  const names = parts.map(titleOf);
  assert.equal(new Set(names).size, names.length);
  assert.ok(names.includes("lib/protocols/consensus/raft/raft"));
  assert.ok(names.includes("lib/core/random/random.test"));
  assert.ok(names.includes("notebooks/start-here.ipynb"));
});

test("CI runs every notebook, the installed package, and the fuzzing of every protocol", () => {
  const fuzzing = testFiles()
    .filter((file) => file.endsWith(CAMPAIGN) && readFileSync(file, "utf8").includes("campaign.fixture.ts"))
    .map((file) => file.replace(CAMPAIGN, ""));
  assert.ok(fuzzing.length >= 40);
  const inCi = ciParts(parts).map(titleOf);
  const notebooks = ["notebooks/start-here.ipynb", "scripts/tests/e2e/small-notebooks"];
  const wanted = ["scripts/tools/pack/installed", ...notebooks, ...fuzzing];
  assert.deepEqual(
    wanted.filter((name) => !inCi.includes(name)),
    [],
  );
});

test("an entry of the list for CI that matches no test is an error", () => {
  assert.throws(
    () => ciParts(parts, ["lib/charts/", "pack/installed"]),
    /pack\/installed .* matches no test/,
  );
});

test("every module of the library, and every folder with slow tests, has a quick test", () => {
  const quick = tests.filter((file) => !isSlow(file) && /\btest\(["`\w\n]/.test(readFileSync(file, "utf8")));
  // `api` only lists the public names.
  const modules = readdirSync("lib", { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !/^(api|node_modules|\..*)$/.test(entry.name))
    .map(({ name }) => `lib/${name}`);
  const folders = [...modules, ...tests.map((file) => dirname(file))];
  assert.deepEqual(
    folders.filter((folder) => !quick.some((file) => file.startsWith(`${folder}/`))),
    [],
  );
});

test("batches hold each file once, and a test that starts a kernel has a process to itself", () => {
  const batches = batchesOf(tests, 5).map(({ files }) => files);
  assert.deepEqual(
    batches.flat().sort((a, b) => (a < b ? -1 : 1)),
    tests,
  );
  assert.equal(Math.max(...batches.map((files) => files.length)), 5);
  assert.equal(batches.find((files) => files.includes("lib/notebook/kernel/kernel.slow.test.ts"))?.length, 1);
});

test("a seed gives one order of all files, and another seed another", () => {
  const [first, again, second] = ["1", "1", "2"].map((seed) => shuffled(tests, seed));
  assert.deepEqual(first, again);
  assert.notDeepEqual(first, second);
  assert.deepEqual(new Set(first), new Set(tests));
});

test("a fixture that defines protocols is not loaded beside files that do not import it", () => {
  const files = ["lib/protocols/batch-server.test.ts", "lib/protocols/client-handlers.test.ts"];
  assert.equal(batchesOf(files, 5).length, 2);
});

test("each pattern of the tests that need their own process matches a test", () => {
  const files = testFiles();
  assert.deepEqual(
    ALONE.filter((pattern) => !files.some((file) => pattern.test(file))),
    [],
  );
});
