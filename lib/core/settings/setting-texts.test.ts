import assert from "node:assert/strict";
import { test } from "node:test";
import { readSettings } from "./setting-texts.ts";

test("a key keeps its label, and a value keeps its own equals signs", () => {
  const texts = ["sentDataRate(node=0)=2Mbit/s", "wait(side=a).p99 = 1ms", "fsync=exponential(mean=1ms)"];
  assert.deepEqual(readSettings("fit", "--to", texts), {
    "sentDataRate(node=0)": "2Mbit/s",
    "wait(side=a).p99": "1ms",
    fsync: "exponential(mean=1ms)",
  });
});
