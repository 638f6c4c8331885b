/** Runs test files through the real runner. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import type { BatchResult } from "./results.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-runner-"));
after(() => rmSync(folder, { recursive: true }));

function testFile(name: string, code: string): string {
  const file = join(folder, `${name}.test.ts`);
  writeFileSync(
    file,
    `import assert from "node:assert";\nimport { after, before, mock, test } from "node:test";\n${code}\n`,
  );
  return file;
}

function run(lists: readonly string[][]): { printed: string; results: BatchResult[] } {
  const script = `import { compileTests } from "./scripts/tools/test-runner/compiled-tests.ts";
    import { runBatches } from "./scripts/tools/test-runner/run-batches.ts";
    const lists = ${JSON.stringify(lists)};
    const options = { atOnce: 1, timeout: 20, signal: new AbortController().signal };
    const results = await runBatches(lists.map((files) => ({ files })), await compileTests(lists), options);
    console.log(JSON.stringify(results));`;
  const main = join(folder, "main.mts");
  writeFileSync(main, script.replaceAll('"./', `"${pathToFileURL(".")}/`));
  // Node's runner starts no tests if this variable says that it is inside a test.
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
  const printed = execFileSync(process.execPath, ["--import", "tsx", main], {
    env,
    encoding: "utf8",
  });
  return { printed, results: JSON.parse(printed.trim().split("\n").at(-1) ?? "") };
}

test("a file's hooks, environment, protocols, and errors do not reach another file, in any order", () => {
  const registry = `import * as registry from ${JSON.stringify(resolve("lib/protocols/registry.ts"))};`;
  const files = Object.entries({
    changes: `${registry}
      before(() => void mock.method(Date, "now", () => 0));
      process.env.CHANGED = "yes";
      registry.registerProtocol({ protocol: { name: "own" } });
      test("changed", () => assert.equal(Date.now(), 0));`,
    broken: 'throw new Error("at load");',
    awaits: `let isOpen = true;
      after(() => { isOpen = false; });
      test("early", () => {});
      await new Promise((done) => setTimeout(done, 50));
      test("late", () => assert.ok(isOpen));`,
    plain: `${registry}
      test("unchanged", () => assert.ok(Date.now() > 0 && !process.env.CHANGED && !registry.ownProtocol("own")));`,
  }).map(([name, code]) => testFile(name, code));
  const { printed, results } = run([files, [...files].reverse()]);
  const expected = [4, `${files[1]}: outside its tests`];
  assert.deepEqual(
    results.map(({ passed, failed }) => [passed, ...failed]),
    [expected, expected],
    printed,
  );
});

test("a test is charged for its own work and for that of its commands, but not for waiting", () => {
  const burn =
    "for (const from = process.cpuUsage(); process.cpuUsage(from).user < 3e5; ) Array(1e4).fill(0);";
  const code = `import { execFileSync } from "node:child_process";
    test("works", (t) => t.test("nested", () => { ${burn} }));
    test("waits", () => new Promise((done) => setTimeout(done, 500)));
    test("starts", () => void execFileSync(process.execPath, ["-e", "${burn}"]));`;
  const [{ costs = [] }] = run([[testFile("costs", code)]]).results;
  assert.deepEqual(
    costs.flatMap(({ test: name, seconds }) => (name && seconds > 0.25 ? name : [])),
    process.platform === "linux" ? ["works", "starts"] : ["works"],
  );
});

test("a test that blocks or exits is named, and so is a file that throws while it loads", () => {
  const batches = [
    [
      testFile(
        "blocks",
        'test("first", () => {});\ntest("never ends", () => { process.on("SIGTERM", () => {}); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); });',
      ),
      testFile("waits", 'test("later", () => {});'),
    ],
    [testFile("exits", 'test("leaves", () => process.exit(0));')],
    [testFile("throws", 'throw new Error("at load");')],
  ];
  const {
    printed,
    results: [blocks, exits, throws],
  } = run(batches);
  assert.equal(blocks.passed, 1);
  assert.match(blocks.failed.join(), /^\S*blocks\.test\.ts: never ends \(timed out after 20 s\)$/);
  assert.match(blocks.notRun.join(), /^[^,]*waits\.test\.ts$/);
  assert.match(exits.failed.join(), /exits\.test\.ts: leaves \(the process exited\)$/);
  assert.match(throws.failed.join(), /throws\.test\.ts: outside its tests/);
  assert.match(printed, /at load/);
});
