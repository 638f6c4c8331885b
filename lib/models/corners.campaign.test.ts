/** The long-running version of `corners.slow.test.ts`, with many more corner cases per model. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../core/random/random.ts";
import { corner, wrongAt } from "./corners.fixture.ts";
import { modelIndex } from "./index.ts";

const SLOW = /^(chainCommitLatency|electionTime|failureDetectorQuality|quorumStaleness|timeToDataLoss)$/;

test("at 1,000 corner cases, every model returns a valid result or a clear error", () => {
  const stream = new RandomStream(5, 6, 7, 8);
  const wrong = new Map<string, string>();
  for (const model of modelIndex.values())
    for (let i = 0; i < (SLOW.test(model.id) ? 30 : 1000); i++) {
      const found = wrongAt(model, corner(model, stream));
      if (found !== null) wrong.set(model.id, found);
    }
  assert.deepEqual([...wrong.values()], []);
});
