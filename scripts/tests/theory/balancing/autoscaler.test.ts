/**
 * Tests that the autoscaler and the controller count all server work as load, even if the client has stopped
 * waiting for it.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { slow } from "../../../../lib/slow.fixture.ts";
import { balanced } from "./balancing.fixture.ts";

const protocol = protocolNamed("balancer");

slow(
  "the autoscaler counts a retry storm as load, and service recovers within two minutes of a 4 s pause",
  () => {
    const serviceTime = 0.1;
    const at = 60;
    const length = 300;
    const rate = (0.6 * 5) / serviceTime;
    for (const [policy, scaleDelay] of [
      ["random", 0],
      ["least-connections", 30],
    ] as const) {
      const system = balanced(10, {
        policy,
        serviceTime,
        tryTimeout: 1,
        retries: 3,
        scaleInterval: 15,
        scaleTarget: 0.6,
        scaleFrom: 5,
        scaleDelay,
        faults: Array.from({ length: 10 }, (_, i) => fault.pause({ node: i + 1, at, lasts: 4 })),
      });
      const load = workload.poisson(rate);
      const { history } = simulateRun(protocol, system, load, {
        seed: 1,
        operations: rate * length,
        history: "keep",
      });
      const answered = (from: number, to: number): number => {
        const rows = history.filter(({ invoked }) => invoked >= from && invoked < to);
        return rows.filter(({ outcome }) => outcome === "ok").length / rows.length;
      };
      assert.ok(answered(at + 4, at + 19) < 0.5, "the pause starts a retry storm");
      assert.ok(answered(at + 120, length - 10) > 0.99, `${policy}: ${answered(at + 120, length - 10)}`);
    }
  },
);

slow("a request that outlasts the scaling interval counts as load for its whole duration", () => {
  // With 10 concurrent requests of 60 s each, a 50% target needs 20 servers. Few requests complete in any 5 s
  // interval.
  const system = balanced(40, {
    policy: "least-connections",
    serviceTime: 60,
    serviceScv: 0,
    scaleInterval: 5,
    scaleTarget: 0.5,
    scaleFrom: 20,
  });
  const run = simulateRun(protocol, system, workload.poisson(10 / 60), { seed: 3, operations: 1000 });
  const servers = Number(run.outcome.serverSeconds) / run.seconds;
  // The mean can be below 20, because a removed server drains its requests without being measured.
  assert.ok(servers > 15 && servers < 24, `${servers} servers in use, for 20 at half load`);
});

test("the controller detects a slow server even if all requests to it time out", () => {
  // The first server is ten times slower, so its attempts hit the timeout of 3 normal service times.
  const system = balanced(2, {
    policy: "controller",
    controlInterval: 10,
    serviceScv: 0,
    tryTimeout: 3,
    faults: [fault.slowNode({ node: 1, factor: 10, at: 0 })],
  });
  const run = simulateRun(protocol, system, workload.poisson(0.5), {
    seed: 2,
    warmUp: 1000,
    operations: 5000,
  });
  const { attempts, gaveUp } = run.outcome;
  // The controller still sends 1% of requests to the slow server to keep measuring it.
  assert.ok(Number(gaveUp) / Number(attempts) < 0.1, `${gaveUp} of ${attempts} given up`);
});
