import assert from "node:assert/strict";
import { test } from "node:test";
import { copies, PLAIN, runs, stub, T_OF_TWO_RUNS } from "../diagnosis/runs.fixture.ts";
import { stoppingInterval } from "./stopping-interval.ts";

test("equal runs of a user's system count as imprecise while they are few, and vary within", () => {
  const system = stub({ isUserDefined: true });
  const isWide = (count: number, allowed = 100, more = {}): boolean => {
    const given = runs(copies(count, { eighths: [1, 1, 3, 3, 1, 1, 3, 3] }), { system });
    const mean = { measure: "clientLatency", statistic: "mean" };
    return (
      Number(stoppingInterval({ ...given, regime: "constant", ...more }, mean, allowed)?.halfWidth) > 0.1
    );
  };
  assert.deepEqual([isWide(11), isWide(12), isWide(5, 5)], [true, false, false]);
  for (const more of [{ system: PLAIN }, { regime: "recurring" }]) assert.equal(isWide(5, 100, more), false);
});

test("the parts of all runs give the standard error, with a margin of a quarter", () => {
  const given = runs({ eighths: [1, 1, 3, 3, 1, 1, 3, 3] }, { system: stub({ isUserDefined: true }) });
  const found = stoppingInterval(
    { ...given, regime: "constant" },
    { measure: "clientLatency", statistic: "mean" },
    100,
  );
  assert.equal(found?.halfWidth.toFixed(6), ((1.25 * T_OF_TWO_RUNS) / Math.sqrt(15)).toFixed(6));
  const whole = { measure: "throughput", statistic: "mean" };
  assert.equal(stoppingInterval({ ...given, regime: "constant" }, whole, 100)?.halfWidth, 0);
});
