/** Runs test files that end abnormally through the real runner. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { BatchResult } from "./results.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-runner-"));
after(() => rmSync(folder, { recursive: true }));

function testFile(name: string, code: string): string {
  const file = join(folder, `${name}.test.ts`);
  writeFileSync(file, `import { test } from "node:test";\n${code}\n`);
  return file;
}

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
  ].map((files) => ({ files }));
  const script = `import { runBatches } from "./scripts/test-runner/run-batches.ts";
    const options = { atOnce: 1, timeout: 20, signal: new AbortController().signal };
    console.log(JSON.stringify(await runBatches(${JSON.stringify(batches)}, options)));`;
  // Node's runner starts no tests if this variable says that it is inside a test.
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
  const printed = execFileSync(process.execPath, ["--import", "tsx", "--input-type=module"], {
    input: script,
    env,
    encoding: "utf8",
  });
  const [blocks, exits, throws]: BatchResult[] = JSON.parse(printed.trim().split("\n").at(-1) ?? "");
  assert.equal(blocks.passed, 1);
  assert.match(blocks.failed.join(), /^\S*blocks\.test\.ts: never ends \(timed out after 20 s\)$/);
  assert.match(blocks.notRun.join(), /^[^,]*waits\.test\.ts$/);
  assert.match(exits.failed.join(), /exits\.test\.ts: leaves \(the process exited\)$/);
  assert.match(throws.failed.join(), /throws\.test\.ts: before the first test/);
  assert.match(printed, /at load/);
});
