/** The parts of a study cover every point exactly once, and share the highest loads. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import { slow } from "../../slow.fixture.ts";
import { mm1Study, raftSystem } from "../../study/study.fixture.ts";
import { readRunOptions } from "../planning/options.ts";
import { planPoints } from "../planning/plan.ts";
import { splitIntoParts } from "./part.ts";

const OPTIONS = {
  seed: 1,
  operations: 500,
  maxRuns: 5,
  workers: 1,
  progress: false,
  warmUp: { rule: "fixed", operations: 100 },
} as const;

slow("the parts' rows combine to the whole study's rows for any number of parts", async () => {
  const rates = mm1Study([100, 200, 300, 400, 500]);
  const whole = await rates.run(OPTIONS);
  for (const of of [1, 2, 7]) {
    const parts = await Promise.all(
      Array.from({ length: of }, (_, i) => rates.run({ ...OPTIONS, part: `${i + 1}/${of}` })),
    );
    assert.deepEqual(
      new Set(parts.map(({ rows }) => rows.length)),
      new Set([Math.floor(5 / of), Math.ceil(5 / of)]),
    );
    assert.ok(parts.every(({ complete }) => complete));
    const rows = parts.flatMap((part) => part.rows).sort((a, b) => a.point["rate"] - b.point["rate"]);
    assert.equal(JSON.stringify(rows), JSON.stringify(whole.rows));
  }
});

test("the highest rates are spread over the parts even if there are as many parts as rates", () => {
  const rates = Array.from({ length: 8 }, (_, i) => 100 * (i + 1));
  const nodes = [3, 5, 7, 9];
  const points = nodes.flatMap((n) => rates.map((rate) => ({ nodes: n, rate })));
  const builder = {
    system: (p: object) => raftSystem((p as { nodes: number }).nodes),
    workload: (p: object) => workload.poisson((p as { rate: number }).rate),
  };
  const planning = planPoints(points, builder, readRunOptions(OPTIONS), [0.5]);
  let step = planning.next();
  while (step.done !== true) step = planning.next();
  const hands = splitIntoParts(step.value, 8);
  assert.equal(new Set(hands.flat()).size, points.length);
  for (const hand of hands) {
    // Cost grows with the number of nodes, so each part gets one cluster of each size, largest first.
    assert.deepEqual(
      hand.map((plan) => plan.nodes),
      [9, 7, 5, 3],
    );
    assert.ok(hand.filter(({ point }) => point["rate"] === 800).length < 4);
  }
});

test("an invalid part is rejected", async () => {
  for (const part of ["0/3", "4/3", "1/0", "1/1000000", "a/b", "1"] as const)
    await assert.rejects(mm1Study([100]).run({ ...OPTIONS, part: part as "1/3" }), {
      name: "DomainError",
      message: `study: part must have the form 3/8 (part 3 of 8), with at most 100000 parts, got "${part}"`,
    });
});
