import assert from "node:assert/strict";
import { test } from "node:test";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { scenario } from "../../scenario/scenario.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import type { Saturation } from "../capacity/saturation.ts";
import { loadAt } from "./capacities.ts";

const found = (more: Partial<Saturation>): Saturation => ({ capacity: 10_000.4, ...more }) as Saturation;

test("a load has the capacity to four digits, and keeps the search's doubts", () => {
  assert.deepEqual(loadAt(found({}), 0.5), { fraction: 0.5, capacity: 10_000 });
  assert.equal(loadAt(found({ doubt: "drifts" }), 0.5).doubt, "drifts");
});

test("over 1,000 requests in flight follow from Little's law, at a rate of at most the capacity", () => {
  const inFlight = (fraction: number): number | undefined =>
    loadAt(found({ latency: 0.2 }), fraction).inFlight;
  assert.deepEqual([0.5, 0.501, 2].map(inFlight), [undefined, 1002, 2000]);
});

slow("a handler that throws only during the search is named with its line", () => {
  const late = defineProtocol({
    name: "throws-late",
    answers: "none",
    messages: {},
    boot: () => ({ served: 0 }),
    request(state, operation, context) {
      if (++state.served > 500) throw new RangeError("too many");
      context.reply(operation, 0);
    },
  });
  assert.throws(() => study(scenario(late, { load: 0.5 })).workloadAt({}), {
    name: "DomainError",
    message: /^capacities\.test\.ts:\d+: request must not throw, got RangeError: too many$/,
  });
});
