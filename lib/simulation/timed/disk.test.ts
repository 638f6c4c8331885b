import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { disk } from "../../core/spec/machines.ts";
import { Disk } from "./disk.ts";

test("a record that is submitted after a write starts waits for the next write", () => {
  const device = new Disk(disk.fsync(1), randomStreams(1).stream("disk"));
  const [first, second, late] = [0, 0, 0.5].map((time) => device.write(time, 0));
  assert.equal(device.startNext(0), 1);
  assert.deepEqual(device.finish(), [first, second]);
  assert.equal(device.pending(1), late);
  assert.equal(device.startNext(1), 2);
  assert.equal(late.begun, 1);
  assert.deepEqual(device.finish(), [late]);
  assert.equal(device.pending(2), null);
});
