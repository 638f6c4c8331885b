import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { loadStudyFile } from "./study-file.ts";

// This folder has no package.json or node_modules above it, so loading depends on the resolution hooks.
const folder = mkdtempSync(join(tmpdir(), "protolab-sweep-"));
after(() => rmSync(folder, { recursive: true, force: true }));

function write(name: string, lines: readonly string[]): string {
  const path = join(folder, name);
  writeFileSync(path, lines.join("\n"));
  return path;
}

slow("a .ts study file with imports and top-level await loads from any folder", async () => {
  write("rates.ts", ["export const rates: readonly number[] = [100, 200];"]);
  const path = write("sweep.ts", [
    'import { ms, network, raft, study, workload } from "protolab";',
    'import { rates } from "./rates.ts";',
    "const nodes: number = await Promise.resolve(3);",
    "const system = raft({ network: network.lan({ nodes, rtt: ms(1) }) });",
    "export const sweep = study({ system, workload: (p) => workload.poisson(p.rate) }).sweep({ rate: rates });",
    "export const run = { seed: 7, operations: 200, warmUp: { rule: 'fixed', operations: 100 }, precision: 0.5, workers: 1, progress: false };",
  ]);
  const { study, run } = await loadStudyFile(path);
  assert.deepEqual(study.points(), [{ rate: 100 }, { rate: 200 }]);
  const result = await study.run({ ...run, seed: 7 });
  assert.equal(result.rows.length, 2);
});

test("the error for a missing import names the package", async () => {
  const path = write("stranger.ts", ['import { x } from "no-such-package";', "export const y = x;"]);
  await assert.rejects(loadStudyFile(path), (error: Error) => {
    assert.equal(error.name, "DataError");
    assert.match(error.message, /stranger\.ts: cannot be loaded \(Cannot find package 'no-such-package'/);
    return true;
  });
});
