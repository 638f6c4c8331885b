/** Tests that the notes on an input file stay with a result. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { simulateQueues } from "../analyses/experiments/queues.ts";
import { simulateStorage } from "../analyses/experiments/storage.ts";
import { measuredLatency } from "../input/latency/file.ts";
import { slow } from "../slow.fixture.ts";
import { readStoredResult } from "../study/stored-result.ts";
import { study } from "../study/study.ts";
import { scenario } from "./scenario.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-notes-"));
after(() => rmSync(folder, { recursive: true }));

slow("the notes on a file of stalls are among a result's assumptions, also after it was stored", async () => {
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

test("results without a simulated system keep the notes on their distributions", () => {
  const path = join(folder, "times.csv");
  writeFileSync(path, "id,latency_ms\n1,2\n2,3\n3,1\n4,5\n");
  const { distribution, notes } = measuredLatency(path);
  assert.ok(notes.length > 0);
  for (const { assumptions } of [
    simulateQueues({ arrivalRate: 100, serviceTime: distribution }, { seed: 1, customers: 200 }),
    simulateStorage({ nodes: 9, lifetime: 10, rebuildTime: distribution, time: 10 }, { seed: 1 }),
  ])
    assert.deepEqual(
      assumptions,
      notes.map((note) => `${path}: ${note}`),
    );
});

slow("a day keeps the notes on its schedule when it is scaled", async () => {
  const schedule = join(folder, "load.csv");
  writeFileSync(schedule, "time,requests\n0,600\n600,900\n1200,300\n");
  const { assumptions } = await study(scenario("station", { serviceTime: "1 ms", schedule })).day({
    seed: 1,
    workers: 1,
    progress: false,
    requests: 1000,
  });
  assert.match(assumptions.join("\n"), /load\.csv: /);
});

slow("a protocol's own duration is read from a file of latencies, with its notes", async () => {
  const serviceTime = join(folder, "service.csv");
  writeFileSync(serviceTime, "id,latency_ms\n1,2\n2,2\n3,2\n4,10\n");
  const settings = { hardware: "ideal", serviceTime, rate: 0.01, runs: 5, operations: 1000, warmUp: 0 };
  const result = await study(scenario("station", settings)).run({ seed: 1, workers: 1, progress: false });
  assert.ok(result.record().isWithin(0.1, 0.004), String(result.record()));
  assert.match(result.assumptions.join("\n"), /service\.csv: /);
  assert.doesNotMatch(String(result.table()), /"distribution"/);
});
