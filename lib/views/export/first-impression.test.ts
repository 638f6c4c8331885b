import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { scenario, study } from "../../index.ts";
import { slow } from "../../slow.fixture.ts";

const BRIEF = { seed: 1, operations: 200, runs: 5, workers: 1 };

slow("a report begins with its figure, under a title that says what was swept", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "first-impression-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const result = await study(scenario("raft"))
    .sweep({ nodes: [3, 5] })
    .run(BRIEF);
  await result.export(folder, { onFile: () => {} });
  const [, body] = readFileSync(join(folder, "report.html"), "utf8").split("<body");
  assert.match(/<h1.*?<\/h1>/s.exec(body)?.[0] ?? "", /latency.*nodes/i);
  assert.match(body.slice(0, body.indexOf("<table")), /<figure|<svg|<img/);
});

slow("a caption describes an idle setting without the protocol's code", async () => {
  const systems = scenario(["raft", "abd"], { cpuExecute: "10 us", keys: 1000, measure: "throughput" });
  const result = await study(systems)
    .sweep({ users: [2, 8] })
    .run(BRIEF);
  const { caption } = result.plot({ x: "users", models: false });
  assert.match(caption, /ABD/);
  assert.doesNotMatch(caption, /context\.execute|executes: true/);
});
