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

test("a backlog is written once and in order, and only its rest is pending", () => {
  const device = new Disk({ ...disk.fsync(1), groupCommit: false }, randomStreams(1).stream("disk"));
  const records = Array.from({ length: 9 }, () => device.write(0, 0));
  for (const [i, record] of records.entries()) {
    assert.equal(device.startNext(i), i + 1);
    assert.equal(device.transferLeft(i), 9 - i);
    assert.deepEqual([device.finish(), record.begun], [[record], i]);
  }
  assert.equal(device.startNext(9), -1);
  for (let i = 0; i < 5; i++) device.write(9, 0);
  device.startNext(9);
  device.lose(9);
  const next = device.write(10, 0);
  assert.deepEqual([device.startNext(10), device.finish()], [11, [next]]);
});

test("a write takes its fsync and the bytes of its own records", () => {
  const device = new Disk({ ...disk.fsync(1), bandwidth: 8 }, randomStreams(1).stream("disk"));
  for (const time of [0, 0, 1, 20, 30]) device.write(time, 2);
  assert.deepEqual([device.startNext(0), device.transferLeft(0)], [5, 10]);
  device.finish();
  assert.deepEqual([device.startNext(5), device.transferLeft(8)], [8, 4]);
});
