/** What an autoscaler and a controller take for load: all work that servers do, whether the client still waits for it or not. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/faults.ts";
import { workload } from "../../../core/workloads.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { balanced } from "./balancing.fixture.ts";

const protocol = protocolNamed("balancer");

test("a storm of retries is load: two minutes after a stop of 4 s every request is served again", () => {
  const [serviceTime, at, length] = [0.1, 60, 300];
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
    assert.ok(answered(at + 4, at + 19) < 0.5, "the stop starts a storm");
    assert.ok(answered(at + 120, length - 10) > 0.99, `${policy}: ${answered(at + 120, length - 10)}`);
  }
});

test("a request that takes longer than the interval is load all the while", () => {
  // 10 requests at a time, 60 s each: 20 servers at half load. Hardly one ends in an interval of 5 s.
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
  // Some fewer than 20: a server that is removed finishes what it has, and is no longer measured.
  assert.ok(servers > 15 && servers < 24, `${servers} servers in use, for 20 at half load`);
});

test("the controller knows how slow a server is that its clients give up on", () => {
  // Server 0 takes ten times as long, and its attempts are given up after 3 services of the others.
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
  // One request in a hundred goes to a server that is not worth its price, so that it stays measured.
  assert.ok(Number(gaveUp) / Number(attempts) < 0.1, `${gaveUp} of ${attempts} given up`);
});
