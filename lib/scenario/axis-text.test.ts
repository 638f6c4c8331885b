import assert from "node:assert/strict";
import { test } from "node:test";
import type { Dimension } from "../core/units.ts";
import { readAxis } from "./axis-text.ts";

const read = (text: string, dimension: Dimension = "one", isWhole = false): unknown =>
  readAxis("x", text, dimension, isWhole);

test("lists, ranges, and spaced values become SI numbers", () => {
  assert.deepEqual(read("10Mbit/s, 1 Gbit/s", "bandwidth"), [1e7, 1e9]);
  assert.deepEqual(read("3:6"), [3, 4, 5, 6]);
  assert.deepEqual(read("10ms:50ms:20ms", "time"), [0.01, 0.03, 0.05]);
  assert.deepEqual(read("log(100/s,10000/s,3)", "rate"), [100, 1000, 10_000]);
  assert.deepEqual(read("lin(0,1,5)"), [0, 0.25, 0.5, 0.75, 1]);
  assert.deepEqual(read("log(1,4,6)", "one", true), [1, 2, 3, 4]);
  assert.deepEqual(read("lin(10000,10002,3)"), [10_000, 10_001, 10_002]);
});

test("words, distributions, and numbers without a unit stay strings", () => {
  assert.deepEqual(read("none,1Gbit/s", "bandwidth"), ["none", "1Gbit/s"]);
  assert.deepEqual(read("1ms,lognormal(p50=1ms, p99=6ms)", "time"), ["1ms", "lognormal(p50=1ms, p99=6ms)"]);
  assert.deepEqual(read("closed:4,closed:8"), ["closed:4", "closed:8"]);
  assert.deepEqual(read("A=2,B=1;A=1,B=2"), ["A=2,B=1", "A=1,B=2"]);
  assert.deepEqual(read("1,2", "time"), ["1", "2"]);
});

test("a malformed range is rejected with the expected syntax", () => {
  assert.throws(() => read("log(0,10,3)"), /FROM and TO > 0/);
  assert.throws(() => read("log(1,10)"), /log\(FROM,TO,COUNT\)/);
  assert.throws(() => read("lin(1,10,1)"), /count from 2/);
  assert.throws(() => read("1ms:5ms", "time"), /FROM:TO:STEP/);
  assert.throws(() => read("log(1,10,3)", "time"), /needs a unit/);
  assert.throws(() => read("3,,5"), /must list values/);
});
