import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import { randomStreams } from "../../core/random/random.ts";
import { blockRecovery } from "./block-recovery.ts";

test("matches published figures: GFS copies 600 GB in 17.6 min (§6.2.5), and HDFS schedules 54,000 copies in 23 s", () => {
  const gfs = blockRecovery({
    liveNodes: 226,
    blocks: 15_000,
    blockBytes: 40e6,
    streams: 91,
    streamRate: 50e6,
  });
  assert.equal((gfs.copyTime / 60).toFixed(1), "17.6");
  const hdfs = blockRecovery({ liveNodes: 3499, blocks: 54_000 });
  assert.ok(Math.abs(hdfs.orderTime - 23.14) < 0.02, `${hdfs.orderTime}`);
});

test("recovering a few blocks takes as long as one block, however many nodes there are", () => {
  const { streamTime, diskTime } = blockRecovery({ liveNodes: 1000, blocks: 3, blockBytes: 1e9 });
  assert.deepEqual([streamTime, diskTime], [160, 10]);
});

test("the slowest stage sets the copy time, and a stream limit above the nodes' own has no effect", () => {
  const random = randomStreams(1).stream("blocks");
  for (let i = 0; i < cases(1000); i++) {
    const liveNodes = 1 + random.integer(100);
    const given = {
      liveNodes,
      blocks: 1 + random.integer(1e5),
      blockBytes: 1e8 * random.uniform() + 1,
      heartbeat: 10 * random.uniform() + 0.1,
      deadAfter: 100,
    };
    const all = blockRecovery(given);
    const parts = [all.orderTime, all.diskTime, all.streamTime];
    assert.equal(all.copyTime, Math.max(...parts));
    assert.equal(all.allCopiedAfterCrash, 100 + all.copyTime);
    assert.equal(blockRecovery({ ...given, streams: 2 * liveNodes }).copyTime, all.copyTime);
    assert.ok(blockRecovery({ ...given, streams: 1 }).copyTime >= all.copyTime);
  }
});
