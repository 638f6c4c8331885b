import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import { withinTime } from "../../runs/within-time.ts";
import { slow } from "../../slow.fixture.ts";
import { callableFunctions, functionNamed } from "./formula-functions.ts";

const call = (name: string, ...values: number[]): unknown =>
  functionNamed("test", name, values.length).compute(...(values as never[]));

test("a function computes within its ranges, and names the argument that is outside", () => {
  assert.equal(call("erlangC", 1, 0.5), 0.5);
  assert.equal(call("erlangC", 1e6, 1), 0);
  assert.throws(() => call("erlangC", 1e6 + 1, 1), {
    message: "erlangC: argument 1 must be >= 0 and <= 1000000, got 1000001",
  });
  assert.throws(() => call("md1_waitInServices", 0.5, 1), /argument 2 must be >= 0 and < 1, got 1$/);
  assert.throws(() => call("erlangC", 1, -1), /argument 2 must be >= 0, got -1$/);
  assert.equal(call("retryRecovery_work", 100, 0.5, 11, 0, Number.POSITIVE_INFINITY), 50);
  for (const { key, found } of callableFunctions())
    assert.equal((found.ranges ?? found.arguments).length, found.arguments.length, key);
});

slow("a formula with a huge argument is rejected before the simulation", async () => {
  const subject = study(scenario("raft")).compareWith(
    "commitLatency = rtt * erlangC(1e12, 9e11) * harmonic(1e12)",
  );
  await assert.rejects(
    subject.run({ seed: 1, workers: 1 }),
    /^DomainError: .*erlangC: argument 1 must be .*$/,
  );
});

slow("every function ends, whether an argument is huge or meaningless", () => {
  const values = [0.5, 3, 1e12];
  const all = callableFunctions().filter(({ id }) => id !== "");
  for (const { id, key, found } of new Map(all.map((one) => [one.found.compute, one])).values()) {
    const count = found.arguments.length;
    const { compute } = functionNamed("test", `${id}_${key}`, count);
    for (let i = 0; i < values.length ** count; i++) {
      const given = found.arguments.map((_, k) => values[Math.floor(i / values.length ** k) % values.length]);
      const ended = withinTime(20_000, () => {
        try {
          compute(...(given as never[]));
        } catch {
          // A refusal is an end too.
        }
        return true;
      });
      assert.ok(ended, `${id}_${key}(${given})`);
    }
  }
});
