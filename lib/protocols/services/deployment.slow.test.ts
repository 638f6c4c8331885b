/** Checks CPU limits, nested steps, shared pools, health checks, and autoscalers against exact results. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import type { ServiceInput, ServicesInput, StepInput } from "../../core/services/description.ts";
import { fault } from "../../core/spec/faults.ts";
import { cpu } from "../../core/spec/machines.ts";
import { workload } from "../../core/spec/workloads.ts";
import { provenOverload } from "../../measure/diagnosis/demand.ts";
import { serviceCapacity } from "../../models/services/service-capacity.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { protocolNamed } from "../index.ts";
import { type ServicesOptions, services } from "./describe-services.ts";

const fixed = (ms: number): StepInput => ({ work: { ms: [ms] } });
const unlimited = (...steps: StepInput[]): ServiceInput => ({ workers: "unlimited", steps });

/** Returns the latencies of the successful requests in milliseconds, and the run's metrics. */
function run(
  description: ServicesInput,
  load: Parameters<typeof simulateRun>[2],
  operations: number,
  { seed = 1, warmUp = 0, ...options }: ServicesOptions & { seed?: number; warmUp?: number } = {},
) {
  const latencies: number[] = [];
  const { own } = simulateRun(
    protocolNamed("services"),
    services(description, { rtt: 0, ...options }),
    load,
    {
      seed,
      warmUp,
      operations,
      history: "off",
      maxEvents: 2e6,
      completion: (_commit, latency, _isRead, state) =>
        state === 0 && latencies.push(Math.round(1e6 * latency) / 1e3),
    },
  );
  return { latencies, own, mean: latencies.reduce((sum, one) => sum + one, 0) / latencies.length };
}

const alone = (description: ServicesInput, requests = 1): number[] =>
  run(description, workload.deterministic(1), requests).latencies;
const distinct = (values: readonly number[]): number[] => [...new Set(values)].sort((a, b) => a - b);

/** Asserts that the 99.9% interval of ten runs contains the exact mean, and is within 15% of it. */
function agrees(description: ServicesInput, rate: number, exact: number): void {
  const means = Array.from(
    { length: 10 },
    (_, seed) => run(description, workload.poisson(rate), cases(20_000), { seed, warmUp: 100 }).mean,
  );
  const { low, high, halfWidth } = replicationInterval(means, 0.999);
  assert.ok(low <= exact && exact <= high && halfWidth < 0.15 * exact, `${low} to ${high}, exactly ${exact}`);
}

test("shared cores follow processor sharing, whatever the distribution of the work", () => {
  // M/G/1-PS: S / (1 − ρ). Half a core doubles S. Two cores have the mean of M/M/2: S / (1 − ρ²).
  agrees({ api: { cores: 1, steps: [fixed(10)] } }, 50, 20);
  agrees({ api: { cores: 0.5, steps: [{ work: "10 ms" }] } }, 25, 40);
  agrees({ api: { cores: 2, steps: [fixed(4), fixed(6)] } }, 100, 40 / 3);
});

test("an event loop runs work to completion, and is free during waits", () => {
  // M/D/1: S + ρS / (2(1 − ρ)).
  agrees({ api: { cores: 1, scheduling: "fifo", steps: [fixed(10), { wait: { ms: [30] } }] } }, 50, 45);
});

test("a CPU limit overloads a replica that has threads to spare", () => {
  const tomcat = { api: { workers: 200, steps: [{ work: "10 ms" }] } };
  assert.equal(provenOverload(services(tomcat), workload.poisson(5000)), null);
  const { resource, utilization } =
    provenOverload(services(tomcat, { cpu: cpu({ cores: 2 }) }), workload.poisson(5000)) ?? {};
  assert.deepEqual([resource, utilization], ["CPU limit of api", 25]);
});

test("requests branch, loop, fan out, and leave work in the background", () => {
  const latencies = (...steps: StepInput[]): number[] =>
    distinct(alone({ web: { steps: [...steps, { call: "db" }] }, db: unlimited(fixed(1)) }, 40));
  assert.deepEqual(latencies({ repeat: [0, 2, 3], steps: [fixed(10), { call: "db" }] }), [1, 23, 34]);
  assert.deepEqual(latencies({ repeat: 5, fanOut: true, steps: [{ call: "db" }] }), [2]);
  assert.deepEqual(latencies({ parallel: [[fixed(3), fixed(4)], [fixed(5)]] }), [8]);
  assert.deepEqual(
    latencies({ background: [fixed(500)] }, { call: "db", delay: { ms: [2] }, steps: [fixed(7)] }),
    [10],
  );
  const branches = [
    { weight: 1, steps: [fixed(5)] },
    { weight: 3, steps: [] },
    { weight: 0, steps: [fixed(9)] },
  ];
  assert.deepEqual(latencies({ oneOf: branches }), [1, 6]);
});

test("each round of a fan-out reaches a store as an operation of its own", () => {
  const web = { steps: [{ repeat: 3, fanOut: true, steps: [{ call: "db" }] }] };
  assert.equal(
    run({ web, db: { store: "raft" } }, workload.deterministic(10), 5, { rtt: "1 ms" }).latencies.length,
    5,
  );
});

test("a replayed request keeps its own times in every service", () => {
  const steps = [{ work: { ms: [1, 10] } }, { call: "db", steps: [{ work: { ms: [2, 20] } }] }];
  const traces = [
    { requests: 2, steps },
    { requests: 1, steps: [fixed(100)] },
  ];
  assert.deepEqual(
    distinct(alone({ web: { endpoints: { "GET /": { traces } } }, db: { slowdown: 2 } }, 40)),
    [5, 50, 100],
  );
});

test("endpoints share the workers, and each has its own latency", () => {
  const endpoints = { short: { steps: [fixed(2)] }, long: { steps: [fixed(14)] } };
  const description = { clients: { mix: { short: 3, long: 1 } }, api: { endpoints } };
  const { own } = run(description, workload.poisson(100), 20_000);
  // M/G/1: both wait λE[S²] / (2(1 − ρ)) = 5.2 ms.
  for (const [name, exact] of [
    ["latency(short)", 0.0072],
    ["latency(long)", 0.0192],
    ["utilization(api)", 0.5],
  ] as const)
    assert.ok(Math.abs(own[name] / exact - 1) < 0.06, `${name} is ${own[name]}`);
  const { latency, capacity } = serviceCapacity(services(description, { rtt: 0 }), 100);
  assert.deepEqual([latency.toFixed(6), capacity.toFixed(3)], ["0.010200", "200.000"]);
});

test("a pool is shared by a replica's steps and held across them, and sockets count per called replica", () => {
  const latency = (limits: ServiceInput, steps: StepInput[], replicas = 1): number[] =>
    alone({
      web: { ...limits, steps: [{ repeat: 4, fanOut: true, steps }] },
      db: { ...unlimited(fixed(10)), replicas },
    });
  const transaction = [{ hold: "db", steps: [{ call: "db" }, fixed(5), { call: "db" }] }];
  assert.deepEqual(latency({}, transaction), [25]);
  assert.deepEqual(latency({ pool: 2 }, transaction), [50]);
  assert.deepEqual(latency({ pool: { db: 2 } }, [{ calls: [{ call: "db" }, { call: "db" }] }], 2), [40]);
  assert.deepEqual(latency({ sockets: { db: 1 } }, [{ call: "db" }]), [40]);
  assert.deepEqual(latency({ sockets: { db: 1 } }, [{ call: "db" }], 2), [20]);
  const system = services(
    { web: { workers: 50, pool: 2, steps: transaction }, db: unlimited(fixed(10)) },
    { rtt: 0 },
  );
  assert.equal(provenOverload(system, workload.poisson(80))?.resource, "connection pool from web to db");
  const { capacity, bottleneck } = serviceCapacity(system, 1);
  assert.ok(
    capacity > 77 && capacity <= 80 && bottleneck === "connection pool from web to db",
    `${capacity}`,
  );
});

test("a failed call releases the connection that its request holds", () => {
  const web = { pool: 1, steps: [{ hold: "db", steps: [{ call: "db", timeout: "5 ms" }] }] };
  const { latencies } = run(
    { web, db: unlimited({ work: { ms: [1, 10] } }) },
    workload.deterministic(10, { timeout: "1 s" }),
    100,
  );
  assert.ok(latencies.length > 30 && latencies.length < 70, `${latencies.length} succeeded`);
});

test("health checks route around a crashed replica, fail its open calls, and take it back", () => {
  const web = { workers: 4, steps: [{ call: "api", retries: 1 }] };
  const lost = (api: ServiceInput): number => {
    const faults = [fault.crash({ node: 2, at: "1 s", lasts: "3 s" }), fault.crash({ node: 3, at: "6 s" })];
    const load = workload.deterministic(20, { timeout: "5 s" });
    return (
      200 -
      run({ web, api: { replicas: 2, steps: [fixed(1)], ...api } }, load, 200, { faults }).latencies.length
    );
  };
  assert.ok(lost({}) > 150);
  assert.equal(lost({ healthCheck: { interval: "100 ms" } }), 0);
});

test("least connections avoids a slow replica", () => {
  const mean = (policy: string): number => {
    const faults = [fault.slowNode({ node: 1, at: 0, factor: 10 })];
    const api = { replicas: 2, policy, workers: 100, steps: [fixed(10)] };
    return run({ api }, workload.poisson(400), 2000, { faults }).mean;
  };
  // Round robin gives the mean of 10 and 100 ms. Equal connections would give their harmonic mean, 18 ms, but
  // the slow replica keeps the connections that it gets during the fast one's bursts.
  assert.ok(Math.abs(mean("round-robin") - 55) < 1);
  const least = mean("least-connections");
  assert.ok(least > 18 && least < 55 / 2, `${least}`);
});

test("an autoscaler settles at the replicas that its target needs, within its bounds", () => {
  const replicas = (rate: number, bounds: { min?: number; max: number }): number => {
    const autoscaler = { target: 0.5, interval: "1 s", metricAge: 0, window: "2 s", ...bounds };
    const api = { replicas: 3, cores: 1, autoscaler, steps: [fixed(10)] };
    const { own } = run({ web: unlimited({ call: "api" }), api }, workload.deterministic(rate), 5 * rate, {
      warmUp: 10 * rate,
    });
    assert.ok(Math.abs(own.serversInUse - own["replicas(api)"] - 1) < 1e-9);
    return Math.round(own["replicas(api)"]);
  };
  assert.deepEqual([replicas(240, { max: 9 }), replicas(240, { max: 4 })], [5, 4]);
  assert.deepEqual([replicas(20, { max: 9 }), replicas(20, { min: 2, max: 9 })], [1, 2]);
});

test("an invalid description is rejected with the path of the field", () => {
  const rejects = (web: object, message: RegExp): void =>
    assert.throws(
      () => services({ web, db: { endpoints: { get: { steps: [fixed(1)] } } } } as ServicesInput),
      message,
    );
  const steps = [{ call: "db", endpoint: "get" }];
  rejects({ steps: [{ call: "db" }] }, /web\.steps\[0\]\.endpoint must be one of get/);
  rejects(
    { steps: [{ hold: "db", steps: [{ hold: "db", steps }] }] },
    /steps\[0\]\.hold must be a target that is not held/,
  );
  rejects({ steps, replicas: 2, servers: 2 }, /web\.servers must be omitted/);
  rejects({ steps, cores: 0.5, scheduling: "fifo" }, /web\.cores must be/);
  rejects({ steps, sockets: { bd: 1 } }, /unknown service of web\.sockets "bd"/);
  rejects({ steps, replicas: 3, autoscaler: { max: 2 } }, /web\.autoscaler\.max must be/);
  rejects({ steps: [{ work: { ms: [1, -1] } }, ...steps] }, /work\.ms\[1\] must be a number >= 0/);
});
