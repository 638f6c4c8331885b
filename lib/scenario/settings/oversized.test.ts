import assert from "node:assert/strict";
import { test } from "node:test";
import { statedModel } from "../../measure/comparison/stated-model.ts";
import { slow } from "../../slow.fixture.ts";
import { scenario } from "../scenario.ts";

slow("a statement with too many operators is refused in one short line, and one at the limit works", () => {
  const texts = (count: number): string[] => [
    `commitLatency = ${"rtt+".repeat(count)}rtt`,
    `commitLatency = ${"(".repeat(count / 2)}rtt${")".repeat(count / 2)}`,
  ];
  for (const text of texts(20_000))
    assert.throws(
      () => statedModel(text, {}),
      /^DomainError: model: .{60,70} must have <= 1500 operators and parentheses, got 20000$/,
    );
  assert.deepEqual(
    [texts(1500)[0], texts(200)[1]].map((text) => statedModel(text, {}).evaluate({ rtt: 1 } as never)),
    [1501, 1].map((commitLatency) => ({ stable: true, outputs: { commitLatency } })),
  );
});

test("too many designs are refused, and many designs do not repeat their system in the study's name", () => {
  const designs = (count: number): Record<string, string> =>
    Object.fromEntries(Array.from({ length: count }, (_, i) => [`d${i}`, `raft payload=${i + 1}B`]));
  assert.throws(() => scenario(designs(5000)), /there must be <= 2000 designs, got 5000;/);
  assert.deepEqual(
    [2, 400].map((count) => scenario(designs(count)).name),
    ["raft-raft", "raft"],
  );
});
