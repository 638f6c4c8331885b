import assert from "node:assert/strict";
import { test } from "node:test";
import { steadyDemands } from "../derive/trace/traced-costs.ts";
import { beyondSweep, confirmedReach } from "./beyond-sweep.ts";

const FAR = [20, 40, 80, 160, 320, 1000];

test("traces go outward in steps, until one misses or would cost too much", () => {
  const traced: number[] = [];
  const exact = (value: number) => traced.push(value) && { error: 0.1, events: value };
  assert.deepEqual(confirmedReach(10, FAR, exact as never), { to: 1000, isRefuted: false });
  assert.deepEqual(traced, [10, 40, 160, 320, 1000]);
  const failsAbove = (limit: number) => (value: number) => ({ error: value > limit ? 0.11 : 0, events: 1 });
  assert.deepEqual(confirmedReach(10, FAR, failsAbove(200)), { to: 160, isRefuted: true });
  assert.deepEqual(confirmedReach(10, FAR, failsAbove(0)), { to: 10, isRefuted: false });
  assert.deepEqual(
    confirmedReach(10, FAR, (value) => ({ error: 0, events: 9 * value ** 2 })),
    { to: 320, isRefuted: false },
  );
  assert.deepEqual(beyondSweep([10, 20], [2, 5, 10, 30], failsAbove(25)), {
    simulated: [10, 20],
    confirmed: [2, 20],
    isRefuted: true,
  });
  assert.equal(beyondSweep([10, 20], [10, 15], failsAbove(0)), undefined);
});

test("a wait that traces do not show counts against the tolerance, but refutes nothing", () => {
  const traceAt = (value: number) => ({ error: 0.05, unchecked: value / 4000, events: 1 });
  assert.deepEqual(confirmedReach(10, FAR, traceAt), { to: 160, isRefuted: false });
});

test("work that moves between the nodes of a role is spread over them", () => {
  const roles = ["leader", "other", "other", "other"];
  assert.deepEqual(
    steadyDemands(
      [
        [5, 6, 0, 0],
        [5, 0, 6, 0],
      ],
      roles,
    ),
    [5, 2, 2, 2],
  );
  assert.deepEqual(
    steadyDemands(
      [
        [5, 6, 0, 0],
        [5, 6, 0, 0],
      ],
      roles,
    ),
    [5, 6, 2, 2],
  );
});
