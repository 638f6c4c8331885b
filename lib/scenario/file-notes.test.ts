/** Tests that the notes on an input file stay with a result. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { readStoredResult } from "../study/stored-result.ts";
import { study } from "../study/study.ts";
import { scenario } from "./scenario.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-notes-"));
after(() => rmSync(folder, { recursive: true }));

test("the notes on a file of stalls are among a result's assumptions, also after it was stored", async () => {
  const stalls = join(folder, "stalls.csv");
  const latencies = Array.from({ length: 1000 }, (_, i) => (i % 200 === 0 ? 40 : 1 + (i % 7) / 50));
  writeFileSync(stalls, `latency_ms\n${latencies.join("\n")}\n`);
  const result = await study(scenario("raft", { stalls, runs: 5, operations: 100, warmUp: 10 })).run({
    seed: 1,
    workers: 1,
    progress: false,
  });
  assert.match(result.assumptions.join("\n"), /stalls\.csv: .*no start times/);
  await result.export(join(folder, "out"), { formats: ["json"] });
  assert.deepEqual(readStoredResult(join(folder, "out", "result.json")).assumptions, result.assumptions);
});
