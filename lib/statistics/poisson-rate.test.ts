import assert from "node:assert/strict";
import { test } from "node:test";
import { poissonRateInterval } from "./poisson-rate.ts";

test("rejects an observation time that is not positive", () => {
  for (const time of [0, -1])
    assert.throws(() => poissonRateInterval(3, time), {
      name: "DomainError",
      message: `poissonRateInterval: time must be > 0, got ${time}`,
    });
});
