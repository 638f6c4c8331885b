/** Tests the worker's core and parts. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { systemNamed } from "../explore/catalog.ts";
import { startScript } from "../explore/worker.fixture.ts";
import { TOOLS } from "../messages.ts";
import { buildWorker } from "./build-worker.ts";
import { workerScript } from "./worker-script.ts";

test("the worker draws and simulates with eval disabled, and has only the systems that it was given", async () => {
  const systems = ["raft", "mmc", "balancer"];
  const { pages } = await buildWorker(systems.map(systemNamed));
  assert.doesNotMatch(workerScript(pages, ["mmc"]), /requestVote/);
  assert.match(workerScript(pages, ["raft"]), /requestVote/);
  const { hear, stop } = startScript(workerScript(pages, [...systems, TOOLS]));
  const width = 600;
  for (const [id, system] of systems.entries()) {
    const state = `system=${system}`;
    const sketch = await hear("curve", { ask: "curve", id, state, width, sketch: true });
    assert.match(sketch.svg, /^<svg [\s\S]*limit: /, system);
  }
  const { point } = await hear("point", { ask: "simulate", id: 8, state: "system=balancer" });
  assert.ok((point.simulated?.mean ?? 0) > 0.01, JSON.stringify(point));
  stop();
  const state = "system=raft&crash=4s";
  const { line } = await hear("timeLine", { ask: "timeLine", id: 9, state, width });
  assert.match(line.svg, /^<svg /);
  const need = "system=mmc&serviceTime=10ms&need=mean,20ms,200/s";
  const { headline } = await hear("sized", { ask: "size", id: 9, state: need, width });
  assert.equal(headline, "3 servers.");
  const messages = await hear("messages", { ask: "messages", id: 9, state, rate: 100, width });
  assert.match(messages.svg, /^<svg /);
});
