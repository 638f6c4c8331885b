/** Tests servers with multiple workers, general service-time distributions, and health checks. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { mixture } from "../../../../lib/core/distributions.ts";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { balancer } from "../../../../lib/protocols/builders.ts";
import { slow } from "../../../../lib/slow.fixture.ts";
import { verdict } from "../../../../lib/statistics/verdict.ts";
import { balanced, measure, quantile } from "./balancing.fixture.ts";

slow("with random routing, each four-worker server is an M/M/4 queue", () => {
  const system = balanced(4, { policy: "random", workers: 4 });
  const { time, times, runs } = measure(system, 12, { operations: 12_000, replications: 6 });
  const truth = models.mmc({ arrivalRate: 3, serviceTime: 1, servers: 4 });
  assert.equal(verdict(time, truth.responseTime, 0.04), "agrees", `${time.mean} ${truth.responseTime}`);
  const p99 = quantile(times, 0.99);
  assert.ok(Math.abs(p99 / truth.responseTimeQuantile - 1) < 0.06, `${p99} ${truth.responseTimeQuantile}`);
  const busy = runs[0].utilisation.cpu.reduce((sum, share) => sum + share, 0) / 4;
  assert.ok(Math.abs(busy - 0.75) < 0.03, `${busy}`);
});

slow("with 95% short and 5% long requests, each server is an M/G/1 queue", () => {
  const service = mixture([
    { weight: 0.95, of: 0.5 },
    { weight: 0.05, of: 10.5 },
  ]);
  const system = balanced(2, { policy: "random", serviceTime: service });
  const { time } = measure(system, 0.8, { operations: 20_000, replications: 10 });
  const { responseTime } = models.mg1({ arrivalRate: 0.4, serviceTime: 1, serviceScv: service.scv });
  assert.equal(verdict(time, responseTime, 0.1), "agrees", `${time.mean} ${responseTime}`);
  const text = balancer({
    network: network.lan({ nodes: 3, rtt: 0 }),
    serviceTime: "mixture(95 % 500 ms, 5 % 10.5 s)",
  });
  assert.equal(text.settings.serviceTime, 1);
  assert.equal(
    text.settings.serviceTimeLaw,
    '{"distribution":"mixture","parts":[{"weight":95,"of":{"distribution":"deterministic","value":0.5}},{"weight":5,"of":{"distribution":"deterministic","value":10.5}}]}',
  );
});

test("a service-time distribution excludes serviceScv and must have a finite mean", () => {
  const given = { network: network.lan({ nodes: 3, rtt: 0 }) };
  assert.throws(
    () => balancer({ ...given, serviceTime: "exponential(mean=1 ms)", serviceScv: 4 }),
    /^DomainError: balancer: serviceScv must be used with a serviceTime given as a mean to have an effect, got 4$/,
  );
  assert.throws(
    () => balancer({ ...given, serviceTime: "pareto(minimum=1 ms, shape=1)" }),
    /mean of serviceTime must be > 0 s, got Infinity/,
  );
});

slow("health checks detect a crashed server after 5 to 6 intervals, and its requests fail until then", () => {
  const load = workload.deterministic(100, { timeout: 3 });
  const failedAfter = (at: number): number[] => {
    const system = balancer({
      network: network.lan({ nodes: 9, rtt: 0 }),
      policy: "round-robin",
      serviceTime: 0.01,
      checkInterval: 1,
      faults: [fault.crash({ node: 8, at })],
    });
    const { runs } = measure(system, 0, { operations: 2400, replications: 12, load });
    return runs.map(({ operations }) => (8 * operations.unknown) / 100);
  };
  // HAProxy took 5.0 to 5.8 s with 1 s checks: the rest of the current interval plus five full ones.
  // The server gets a request every 0.08 s, which is the resolution of these times.
  const times = failedAfter(5.1);
  for (const left of times) assert.ok(left >= 4.92 && left <= 6.08, `${left} s`);
  assert.ok(Math.max(...times) - Math.min(...times) > 0.4, `each run draws the checks' phase: ${times}`);
  assert.ok(Math.max(...failedAfter(0)) < 1.2, "a server that fails its first check is removed at once");
});
