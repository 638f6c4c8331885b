import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { lan, PLAIN } from "../../measure/diagnosis/runs.fixture.ts";
import type { PointPlan } from "../../measure/planning/plan.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { station } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import { ServiceTimeControl } from "./service-control.ts";

const planOf = (system: SystemSpec, operations = 10) =>
  ({ protocol: system.protocol, system, operations }) as PointPlan;

test("the control is each run's fraction of long service times after the warm-up, minus its expectation", () => {
  const control = new ServiceTimeControl(7);
  // Each case differs from the first in one part of the cache key, and the last one repeats it.
  for (const change of [{}, { serviceTime: 2 }, { warmUp: 0 }, { limit: 0.1 }, { operations: 7 }, {}]) {
    const { serviceTime = 1, warmUp = 5, limit = 0.7, operations = 20 } = change;
    const system = station({ network: lan(1), serviceTime });
    const found = control.shares(planOf(system, operations), warmUp, limit, 3) ?? [];
    assert.deepEqual(found.length, 3);
    for (const [index, deviation] of found.entries()) {
      const service = protocolNamed("station").brings?.(
        system.settings,
        randomStreams(seedOfRun(7, "", index, "replication")),
      );
      assert.ok(service);
      const times = Array.from({ length: warmUp + operations }, () =>
        service.law.sample(service.random),
      ).slice(warmUp);
      near(
        deviation,
        times.filter((time) => time > limit).length / operations - Math.exp(-limit / serviceTime),
      );
    }
  }
});

test("there is no control if no service time can exceed the limit", () => {
  for (const system of [PLAIN, station({ network: lan(1), serviceTime: 1, serviceScv: 0 })])
    assert.deepEqual(new ServiceTimeControl(7).shares(planOf(system), 0, 2, 3), null);
});
