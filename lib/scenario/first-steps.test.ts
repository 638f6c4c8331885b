/** Tests what a newcomer tries first: displaying a scenario or a study, and running it without a seed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { useProgressLines } from "../measure/progress/progress-line.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { scenario } from "./scenario.ts";

const notes: string[] = [];
const progress: string[] = [];
const keep = (text: string): void => void progress.push(text);
useProgressLines(() => ({ update: keep, done: keep, note: (text) => void notes.push(text) }));
const SHORT = { operations: 100, warmUp: 10, runs: 5 };

test("a scenario and a study display their setup and how to run them", () => {
  const raft = scenario("raft", { rtt: "10 ms" });
  assert.match(inspect(raft), /^Scenario of raft\nSetup: rtt=10 ms, nodes=3, .*\nRun it with await study.*$/);
  assert.match(
    inspect(
      study(raft)
        .sweep({ nodes: [3, 5, 7] })
        .filter((p) => p.nodes > 3),
    ),
    /^Study of raft: 2 points over nodes\nSetup: rtt=10 ms, bandwidth.*\nRun it with .*$/,
  );
  assert.match(inspect(scenario(["raft", "zab"])), /^Scenario of raft, zab\nSetup: nodes=3/);
  assert.match(inspect(scenario("raft", { load: 0.5 })), /\nSetup: load=0.5\n/);
  assert.match(inspect(scenario("raft", (p) => ({ nodes: p.size.length }))), /^Scenario of raft\nRun it/);
  const many = Array.from({ length: 1000 }, (_, i) => i + 1);
  assert.match(
    inspect(study(raft).sweep({ rate: many, keys: many, payload: many })),
    /up to 1000000000 points/,
  );
});

slow("without a seed, a run picks one, prints it, and can be repeated with it", async () => {
  const sizes = study(scenario("raft", SHORT)).sweep({ nodes: [3, 5] });
  const result = await sizes.run();
  const { seed } = result.facts.settings;
  assert.deepEqual(notes.splice(0), [`seed ${seed} (chosen)`]);
  for (const text of [String(result.table()), result.toCommand()]) assert.ok(text.includes(`${seed}`), text);
  assert.deepEqual((await sizes.run({ seed })).records(), result.records());
  assert.equal((await study(scenario("raft", { ...SHORT, seed: 7 })).run()).facts.settings.seed, 7);
  assert.deepEqual(notes, []);
});

slow("the other questions pick a seed too", async () => {
  const raft = study(scenario("raft", { operations: 100 }));
  const result = await raft.difference({ near: { rtt: "1 ms" }, far: { rtt: "2 ms" } });
  const [, seed] = /^seed (\d+) \(chosen\)$/.exec(notes.splice(0).join()) ?? [];
  assert.ok(result.toCommand().includes(seed));
});

slow("progress is titled with the names of the designs", async () => {
  const designs = scenario({ a: "balancer policy=random", b: "balancer policy=round-robin" }, SHORT);
  progress.length = 0;
  await study(designs).run({ seed: 1, workers: 1 });
  assert.equal(progress.at(-1), "a, b: 2 of 2 points");
  assert.deepEqual(new Set(progress.map((text) => text.split(":")[0])), new Set(["a, b"]));
});
