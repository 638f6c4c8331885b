import assert from "node:assert/strict";
import { test } from "node:test";
import { phaseOf } from "../../simulation/settling.ts";
import { inPairs, inWholePairs } from "./paired-runs.ts";

const numbers = (length: number): number[] => Array.from({ length }, (_, i) => i);
const paired = (length: number) => numbers(length).map(() => ({ isPaired: true as const }));

test("twelve spread runs give six means", () => {
  const { runs, values } = inPairs(paired(12), numbers(12));
  assert.deepEqual([runs.length, values], [6, [0.5, 2.5, 4.5, 6.5, 8.5, 10.5]]);
});

test("runs stay single if they are few, not spread, or short of a partner or of a value", () => {
  const ordinary = numbers(12).map(() => ({}));
  const cases = [
    [paired(10), 10],
    [ordinary, 12],
    [paired(13), 13],
    [paired(14), 12],
  ] as const;
  for (const [runs, count] of cases) assert.deepEqual(inPairs(runs, numbers(count)).values, numbers(count));
});

test("a number of runs rises to whole pairs, but not past its limit", () => {
  assert.deepEqual([inWholePairs(12, 200), inWholePairs(13, 200), inWholePairs(13, 13)], [12, 14, 13]);
});

test("the two runs of a pair measure mirrored phases of each node's cycle", () => {
  const middle = 0.15;
  for (const node of [0, 1, 5])
    for (const pair of [0, 1, 4]) {
      const phases = [0, 1].map((i) => Number(phaseOf({ index: 2 * pair + i, middle }, node)));
      const first = (phases[0] + middle) % 1;
      const second = (phases[1] + middle) % 1;
      assert.ok(phases.every((phase) => phase >= 0 && phase < 1));
      assert.ok(Math.abs(first + second - 1) < 1e-12, `${first} and ${second}`);
    }
});
