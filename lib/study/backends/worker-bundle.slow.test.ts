import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import { codePath } from "../../files/package-paths.ts";
import { longRuns, runTask, studyRuns } from "../../measure/estimation/single-run.ts";
import type { StudyTask } from "../../measure/estimation/task.ts";
import { bundledCode, workerBundle } from "../../runs/code/worker-bundle.ts";
import { type Executor, inThisThread } from "../../runs/executor.ts";
import { closeWorkers, onThreads } from "../../runs/threads.ts";
import { raftSystem } from "../study.fixture.ts";
import { study } from "../study.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-bundle-"));
after(() => rmSync(folder, { recursive: true, force: true }));
after(closeWorkers);
const require = createRequire(import.meta.url);
const WORKER = codePath("lib/study/backends/worker.ts");

const TASK: StudyTask = {
  kind: "measure",
  system: raftSystem(),
  workload: workload.poisson(200, { payload: 1000 }),
  point: "{}",
  first: 0,
  seeds: [1, 2],
  warmUp: 50,
  operations: 300,
  attribution: true,
  histories: true,
  maxEvents: 1e6,
  maxSeconds: null,
};

test("a bundle gives exactly the same results as its sources", async () => {
  const file = workerBundle(WORKER, join(folder, "whole"));
  assert.ok(file !== null);
  const bundle = require(file) as { runTask: typeof runTask };
  assert.notEqual(bundle.runTask, runTask);
  const expected = runTask(TASK);
  assert.deepEqual(
    expected.map((outcome) => outcome.is),
    ["done", "done"],
  );
  assert.deepEqual(bundle.runTask(TASK), expected);
  assert.deepEqual(bundledCode<typeof bundle>("test", WORKER).runTask(TASK), expected);
  assert.deepEqual(await onThreads(1).run(studyRuns, TASK), expected);
  assert.deepEqual(await inThisThread.run(studyRuns, TASK), expected);
});

test("a large study is compiled for long runs and gives the same results", async () => {
  const file = workerBundle(WORKER, join(folder, "long"));
  assert.ok(file !== null);
  const bundle = require(file) as { runTask: typeof runTask; runLongTask: typeof runTask };
  const expected = runTask(TASK);
  assert.deepEqual(bundle.runLongTask(TASK), expected);
  assert.deepEqual(bundle.runTask(TASK), expected);
  assert.deepEqual(await onThreads(1).run(longRuns, TASK), expected);
  const names: string[] = [];
  for (const operations of [599_000, 600_000]) {
    const stop = new AbortController();
    const noting: Executor = {
      workers: 1,
      async run({ name }) {
        names.push(name);
        stop.abort();
        throw stop.signal.reason;
      },
    };
    const warmUp = { rule: "fixed", operations: 0 } as const;
    const options = { seed: 1, operations, warmUp, signal: stop.signal, progress: false };
    await study({ system: TASK.system, workload: TASK.workload }).runWith(options, noting);
  }
  assert.deepEqual([...new Set(names)], ["runTask", "runLongTask"]);
});

/** Writes a module that imports another one. Both are backdated, so that their bundle can be cached. */
function sources(name: string, value: number): string {
  const [outer, inner] = [`${name}.ts`, `${name}-inner.ts`].map((file) => join(folder, file));
  writeFileSync(
    outer,
    `import { value } from "./${name}-inner.ts";\nexport const twice: number = 2 * value;\n`,
  );
  change(inner, value);
  age(outer);
  return outer;
}

function age(path: string): void {
  utimesSync(path, new Date(Date.now() - 60_000), new Date(Date.now() - 60_000));
}

function change(path: string, value: number): void {
  writeFileSync(path, `export const value: number = ${value};\n`);
  age(path);
}

/**
 * Loads the bundle's `twice` export. Spelling the cache folder differently bypasses the in-memory cache, as a
 * new process would.
 */
function twice(source: string, kept: string): number {
  const file = workerBundle(source, kept);
  assert.ok(file !== null);
  delete require.cache[file];
  return (require(file) as { twice: number }).twice;
}

test("a bundle is cached until one of its sources changes", () => {
  const source = sources("kept", 21);
  const kept = join(folder, "kept");
  assert.equal(twice(source, kept), 42);
  const files = (): string[] => readdirSync(kept).sort((a, b) => a.localeCompare(b));
  const [manifest] = files().filter((name) => name.endsWith(".json"));
  const text = readFileSync(join(kept, manifest), "utf8");
  assert.match(text, /kept-inner\.ts/);
  // The manifest is trusted, so a modified bundle with the same name is still used.
  const bundle = join(kept, JSON.parse(text).file as string);
  writeFileSync(bundle, "exports.twice = 7;\n");
  assert.equal(twice(source, `${kept}/.`), 7);
  change(join(folder, "kept-inner.ts"), 100);
  assert.equal(twice(source, `${kept}/./.`), 200);
});

test("a source that was just modified is bundled but not cached", () => {
  const source = sources("fresh", 1);
  writeFileSync(join(folder, "fresh-inner.ts"), "export const value: number = 3;\n");
  const kept = join(folder, "fresh");
  assert.equal(twice(source, kept), 6);
  assert.deepEqual(
    readdirSync(kept).filter((name) => name.endsWith(".json")),
    [],
  );
});

test("workerBundle returns null if bundling is impossible", () => {
  const source = sources("none", 1);
  writeFileSync(join(folder, "a-file"), "");
  assert.equal(workerBundle(source, join(folder, "a-file", "inside")), null);
  writeFileSync(source, "export const where = import.meta.url;\n");
  assert.equal(workerBundle(source, join(folder, "meta")), null);
  assert.throws(() => bundledCode("bench", source), {
    name: "DataError",
    message: "bench: could not bundle none.ts into .protolab/worker",
  });
  assert.equal(workerBundle(join(folder, "nowhere.ts"), join(folder, "nowhere")), null);
});

test("a bundle is kept although another process's file vanishes while the cache is pruned", () => {
  const cache = join(folder, "shared");
  mkdirSync(cache);
  // Like a file that has just been renamed, a broken link is listed but has no status.
  symlinkSync(join(cache, "gone"), join(cache, "renamed"));
  const source = join(folder, "tiny.ts");
  writeFileSync(source, "export const one = 1;");
  assert.notEqual(workerBundle(source, cache), null);
});
