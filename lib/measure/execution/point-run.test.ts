import assert from "node:assert/strict";
import { test } from "node:test";
import { lan, PLAIN } from "../diagnosis/runs.fixture.ts";
import { outlookOf } from "./point-run.ts";

test("the longest runs are 16 times the planned ones, or more for many queues", () => {
  assert.equal(outlookOf({ system: PLAIN, operations: 5000 }, {}, 1, 200).longest, 80_000);
  assert.equal(outlookOf({ system: PLAIN, operations: 20_000 }, {}, 4, 50).longest, 80_000);
  const system = { ...PLAIN, settings: { servers: 100 }, network: lan(101) };
  assert.equal(outlookOf({ system, operations: 20_000 }, {}, 4, 50).longest, 320_000);
});

test("runs count as many only if they were lengthened, and 13 of them are certain", () => {
  const plan = { system: PLAIN, operations: 20_000 };
  assert.equal(outlookOf(plan, {}, 4, 13).areMany, true);
  assert.equal(outlookOf(plan, {}, 4, 12).areMany, false);
  assert.equal(outlookOf(plan, {}, 1, 200).areMany, false);
  assert.equal(outlookOf(plan, {}, 1, 13).mayBeMany, true);
  assert.equal(outlookOf(plan, {}, 1, 12).mayBeMany, false);
  assert.deepEqual(outlookOf(plan, { isSettled: () => false }, 4, 50), {});
});
