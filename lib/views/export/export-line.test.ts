import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { mm1Study } from "../../study/study.fixture.ts";

test("an export prints a one-line summary unless onFile is given", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-export-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const lines: string[] = [];
  t.mock.method(console, "error", (line: string) => lines.push(line));
  const result = await mm1Study([500]).run({ seed: 1, maxRuns: 5, progress: false, workers: 1 });
  await result.export(folder, { formats: ["csv", "html"] });
  assert.deepEqual(lines, [`export: 4 files in ${folder}; open ${join(folder, "report.html")}`]);
  await result.export(folder, { formats: ["csv"], onFile: () => {} });
  assert.equal(lines.length, 1);
});
