import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { studyOf } from "../../../lib/scenario/sweep-plan.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { withOnlyFiles } from "./protocol-argument.ts";
import { readModels, readSweep, scriptIn } from "./sweep-by-name.ts";

test("a system's name selects the system, and a metric's name starts an equation", async () => {
  const model = ["raft=rttPlusFsync", "commitLatency=rtt/2", "zab=commitLatency = rtt"];
  assert.deepEqual(await readModels({ model }, ["raft", "zab"]), [
    ["rttPlusFsync", { where: { system: ["raft"] } }],
    ["commitLatency=rtt/2", {}],
    ["commitLatency = rtt", { where: { system: ["zab"] } }],
  ]);
  const plan = await readSweep("raft", { model: [model[1]], tolerance: "5%" });
  assert.match(scriptIn(".", plan), /\.compareWith\("commitLatency=rtt\/2", \{ tolerance: 0.05 \}\)/);
});

slow("a model's file is compared, unless the server does not allow it", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-model-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "model.mjs");
  writeFileSync(
    file,
    `export default { id: "twice", title: "Twice", inputs: { rtt: { dimension: "time" } }, outputs: { commitLatency: {} },
      evaluate: ({ rtt }) => ({ stable: true, outputs: { commitLatency: 2 * rtt } }) };`,
  );
  const read = () => readSweep("raft", { model: [file], over: ["rtt=3ms"] });
  await assert.rejects(withOnlyFiles([], read), /not listed with --allow/);
  const { rows } = await studyOf(await read()).run({ seed: 1, operations: 200, workers: 1, progress: false });
  assert.equal(rows[0].comparisons[0].prediction, 0.006);
});
