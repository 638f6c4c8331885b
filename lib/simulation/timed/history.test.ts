import assert from "node:assert/strict";
import { test } from "node:test";
import { HistoryRecorder } from "./history.ts";

/** Returns the size of each chunk that the sink receives while `open` operations stay in flight. */
function chunksWith(open: number, operations: number): number[] {
  const chunks: number[] = [];
  const recorder = new HistoryRecorder({ keep: false, sink: (chunk) => chunks.push(chunk.rows) });
  recorder.open = () => open;
  for (let i = 0; i < operations; i++) recorder.record(i, 0, false, 0, i, i, i + 1, 0);
  recorder.flush();
  return chunks;
}

test("a chunk has at least as many rows as there are open operations, to amortize scanning them", () => {
  const few = chunksWith(10, 40_000);
  const many = chunksWith(10_000, 40_000);
  for (const rows of few.slice(0, -1)) assert.ok(rows >= 10 && rows <= 4096, `chunk of ${rows}`);
  for (const rows of many.slice(0, -1)) assert.ok(rows >= 10_000 && rows < 40_000, `chunk of ${rows}`);
  for (const chunks of [few, many])
    assert.equal(
      chunks.reduce((a, b) => a + b),
      40_000,
    );
});
