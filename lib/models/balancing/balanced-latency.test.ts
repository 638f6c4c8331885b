/** Checks that `balancedLatency` reduces to exactly solved queues and to the supermarket model. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ekM1 } from "../queueing/ek-m1.ts";
import { mg1 } from "../queueing/mg1.ts";
import { mmc } from "../queueing/mmc.ts";
import { balancedLatency } from "./balanced-latency.ts";
import { supermarket } from "./supermarket.ts";

const near = (got: number, want: number, relative: number): void =>
  assert.ok(Math.abs(got - want) <= relative * Math.abs(want), `${got}, not ${want}`);
const EXPONENTIAL = "exponential(mean=1 s)";

test("random dispatch gives an M/M/w queue per server, as does shortest-queue with one server", () => {
  for (const [rho, workers] of [
    [0.3, 1],
    [0.8, 1],
    [0.9, 4],
  ]) {
    const truth = mmc({ arrivalRate: rho * workers, serviceTime: 1, servers: workers, probability: 0.99 });
    for (const given of [
      { policy: "random", servers: 5 },
      { policy: "shortest", servers: 1 },
    ] as const) {
      const arrivalRate = rho * workers * given.servers;
      const found = balancedLatency({ arrivalRate, service: EXPONENTIAL, workers, ...given });
      near(found.commitLatency, truth.responseTime, 1e-12);
      near(found.waitProbability, truth.waitProbability, 1e-12);
      near(found.commitLatencyQuantile, truth.responseTimeQuantile, 2e-3);
    }
  }
});

test("round robin gives E_n/M/1, and random dispatch with general service gives M/G/1", () => {
  const inTurn = balancedLatency({ arrivalRate: 5.6, service: EXPONENTIAL, servers: 8, policy: "in turn" });
  near(inTurn.commitLatency, ekM1({ arrivalRate: 0.7, serviceTime: 1, stages: 8 }).responseTime, 1e-9);
  const mixed = balancedLatency({
    arrivalRate: 2,
    servers: 4,
    policy: "random",
    service: "lognormal(mean=1 s, scv=4)",
  });
  near(mixed.commitLatency, mg1({ arrivalRate: 0.5, serviceTime: 1, serviceScv: 4 }).responseTime, 1e-9);
});

test("the shortest of d queues matches the supermarket model", () => {
  for (const [rho, choices] of [
    [0.5, 2],
    [0.9, 2],
    [0.95, 3],
  ]) {
    const given = { arrivalRate: 10_000 * rho, servers: 10_000, choices };
    const truth = supermarket({ ...given, serviceTime: 1 });
    const found = balancedLatency({ ...given, service: EXPONENTIAL, policy: "shortest of some" });
    near(found.commitLatency, choices === 2 ? truth.responseTime : truth.limitResponseTime, 1e-6);
    near(found.commitLatencyQuantile, truth.responseTimeQuantile, 2e-3);
  }
});
