import assert from "node:assert/strict";
import { test } from "node:test";
import type { Behavior } from "../../derive/trace/screening.ts";
import { deriveForecast } from "./derive-forecast.ts";

test("a long derivation is announced once, after three steps and six seconds", (t) => {
  let now = 5000;
  t.mock.method(performance, "now", () => now);
  const notices = (behavior: Behavior, seconds: number, steps: number, isLoaded = false): string => {
    const found: string[] = [];
    const forecast = deriveForecast("derive", (notice) => found.push(notice));
    forecast.idle(behavior);
    if (isLoaded) forecast.loaded();
    for (let i = 0; i < steps; i++) {
      now += 1000 * seconds;
      forecast.step();
    }
    return found.join("\n");
  };
  // The work is 240 + 2·90 steps, or 20 + 90 with timers.
  assert.match(notices("same", 1, 6), /at least 7 min.*work per request/);
  assert.match(notices("timed", 30, 3), /at least 55 min.*timers/);
  assert.match(notices("mixed", 10, 9, true), /^.*at least 15 min.*$/);
  assert.deepEqual([notices("same", 1, 5), notices("timed", 30, 2), notices("same", 0.14, 99)], ["", "", ""]);
});
