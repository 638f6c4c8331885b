import assert from "node:assert/strict";
import { test } from "node:test";
import { readSystem } from "../../scenario/systems.ts";
import { loneTimes } from "./probe.ts";

test("a lone request takes only its service time, whatever the load", () => {
  const busy = readSystem("x", "station", ["serviceTime=2ms", "serviceScv=0", "rate=490/s"]);
  assert.ok(Math.abs(Math.max(...loneTimes(busy)) - 0.002) < 1e-9);
});
