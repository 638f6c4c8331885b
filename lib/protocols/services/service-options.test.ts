/** Checks combinations of call and service options against closed forms and hand-computed timelines. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ServiceInput, ServicesInput, StepInput } from "../../core/services/description.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { protocolNamed } from "../index.ts";
import { type ServicesOptions, services } from "./describe-services.ts";

interface Observed {
  /** Milliseconds until each request succeeded or failed, in order of arrival. */
  readonly times: readonly number[];
  readonly failed: number;
  readonly own: Readonly<Record<string, number>>;
}

function run(
  graph: ServicesInput,
  load: WorkloadSpec,
  operations: number,
  options: ServicesOptions = {},
): Observed {
  const system = services(graph, { rtt: 0, ...options });
  const { history, own } = simulateRun(protocolNamed("services"), system, load, {
    seed: 1,
    operations,
    history: "keep",
  });
  const rows = history.filter(({ id }) => id < operations).sort((a, b) => a.id - b.id);
  return {
    times: rows.map(({ invoked, completed }) => Math.round(1e6 * (completed - invoked)) / 1e3),
    failed: 1 - rows.filter(({ outcome }) => outcome === "ok").length / operations,
    own,
  };
}

/** Sends requests at the given milliseconds. One more request, much later, keeps the replay from repeating. */
function timeline(graph: ServicesInput, arrivals: readonly number[], options?: ServicesOptions): Observed {
  const instants = [...arrivals.map((ms) => ms / 1000), 1000];
  return run(graph, workload.replay(instants), arrivals.length, options);
}

const work = (ms: number): StepInput => ({ work: `deterministic(value=${ms} ms)` });
/** Returns a service with so many workers that no request queues. */
const wide = (...steps: StepInput[]): ServiceInput => ({ workers: 1000, steps });

function near(actual: number, expected: number, tolerance: number): void {
  assert.ok(Math.abs(actual - expected) <= tolerance, `got ${actual}, expected ${expected}`);
}

slow("requests that a database drops do not leak the workers of its caller", () => {
  const graph = {
    web: wide({ call: "api", timeout: "200 ms", deadline: true }),
    api: { workers: 16, steps: [{ work: "30 ms" }, { call: "db", deadline: true }] },
    db: { steps: [{ work: "10 ms" }] },
  };
  // An independent simulator gives 0.4%.
  near(run(graph, workload.poisson(60), 15_000).failed, 0.004, 0.003);
});

test("an inherited deadline ends a call, its retries, and its backoff", () => {
  for (const retrying of [{}, { retries: 5 }, { timeout: "10 ms", retries: 1, backoff: "1 h" }]) {
    const graph = {
      web: wide({ call: "api", timeout: "50 ms", deadline: true }),
      api: { steps: [{ call: "db", deadline: true, ...retrying }] },
      db: wide(work(1000)),
    };
    // The only worker of api is held for 50 ms of every 100 ms.
    const { own } = run(graph, workload.deterministic(10), 200);
    near(own.busiestWorkers, 0.5, 0.01);
    near(own.attemptsPerCall, 1, 0.01);
  }
});

test("a call is not sent after its deadline", () => {
  const graph = {
    web: wide({ call: "api", timeout: "50 ms", deadline: true }),
    api: wide(work(60), { call: "db", deadline: true }),
    db: wide(work(1)),
  };
  near(run(graph, workload.deterministic(10), 200).own.attemptsPerCall, 0.5, 0.01);
});

test("a reply that is sent at the inherited deadline is too late", () => {
  const graph = {
    web: wide({ call: "api", timeout: "50 ms", deadline: true }),
    api: wide({ call: "db", deadline: true, optional: true }),
    db: wide(work(100)),
  };
  assert.equal(run(graph, workload.poisson(10), 200).failed, 1);
});

test("a hedge carries the deadline of its attempt", () => {
  const graph = {
    web: wide({ call: "db", timeout: "50 ms", hedge: "10 ms", deadline: true }),
    db: { steps: [work(60)] },
  };
  // The hedge waits behind the first copy until 60 ms, and is then dropped.
  near(run(graph, workload.deterministic(5), 200).own.busiestWorkers, 0.3, 0.01);
});

/** Probability of an idle server in M/M/1 where requests leave after waiting for `limit` seconds. */
const idleWithLimit = (rate: number, mu: number, limit: number): number =>
  (1 - rate / mu) / (1 - (rate / mu) ** 2 * Math.exp((rate - mu) * limit));

slow("an async service sheds load like M/M/1 with a limit on the wait", () => {
  const graph = { web: { async: true, shed: "30 ms", steps: [{ work: "10 ms" }] } };
  const rejected = 1 - (1 - idleWithLimit(90, 100, 0.03)) / 0.9;
  near(rejected, 0.167, 0.001);
  near(run(graph, workload.poisson(90), 10_000).failed, rejected, 0.02);
});

slow("an overloaded async service drops expired requests", () => {
  const graph = {
    web: wide({ call: "db", timeout: "50 ms", deadline: true }),
    db: { async: true, steps: [{ work: "10 ms" }] },
  };
  const rate = 110;
  const mu = 100;
  const limit = 0.05;
  // Integrates P(wait + work <= limit) over the density of the wait, idle · rate · exp((rate − mu) x).
  const inTime = (idleWithLimit(rate, mu, limit) * mu * Math.expm1((rate - mu) * limit)) / (rate - mu);
  near(inTime, 0.65, 0.005);
  near(run(graph, workload.poisson(rate), 10_000).failed, 1 - inTime, 0.03);
});

test("an async request releases its worker only for calls, and needs one to start", () => {
  const twice = { web: { async: true, steps: [work(10), work(10)] } };
  assert.deepEqual(timeline(twice, [0, 1]).times, [20, 39]);
  const callFirst = { web: { async: true, steps: [{ call: "db" }, work(10)] }, db: wide(work(20)) };
  // The second request arrives during the first one's work, from 20 to 30 ms, and calls only after it.
  assert.deepEqual(timeline(callFirst, [0, 21]).times, [30, 39]);
});

test("shedding spares an async request that has already started", () => {
  const graph = {
    web: { async: true, shed: "1 ms", steps: [{ call: "db" }, work(10)] },
    db: wide(work(20)),
  };
  const { times, failed } = timeline(graph, [0, 1]);
  assert.deepEqual([times, failed], [[30, 39], 0]);
});

test("parallel calls of one service share a round-robin counter", () => {
  const graph = {
    web: wide({ calls: [{ call: "a" }, { call: "a" }, { call: "a" }, { call: "a" }] }),
    a: { servers: 4, steps: [work(10)] },
  };
  assert.deepEqual(timeline(graph, [0, 100, 200]).times, [10, 10, 10]);
});

test("the timeout of a rejected attempt does not shorten the backoff", () => {
  const graph = {
    web: wide({ call: "db", timeout: "1 ms", retries: 1, backoff: "100 ms" }),
    db: { queue: 0, steps: [work(1e9)] },
  };
  const { times } = run(graph, workload.deterministic(10), 1000);
  near(times.reduce((sum, time) => sum + time, 0) / times.length, 50, 3);
});

test("a timeout includes the wait for a pooled connection", () => {
  const graph = { web: wide({ call: "db", pool: 1, timeout: "50 ms" }), db: wide(work(30)) };
  const { times, failed } = timeline(graph, [0, 1]);
  assert.deepEqual([times, failed], [[30, 50], 0.5]);
});

test("attempts in flight do not keep a circuit breaker open for longer", () => {
  const graph = {
    web: wide({ call: "db", timeout: "100 ms", breaker: { after: 1, for: "200 ms" } }),
    db: wide(work(1000)),
  };
  // The breaker is open from 100 to 300 ms. The request at 320 ms is the probe, and the one at 330 ms is
  // rejected while it runs.
  assert.deepEqual(timeline(graph, [0, 50, 290, 320, 330]).times, [100, 100, 0, 100, 0]);
});

test("a hedge needs a free connection", () => {
  const attempts = (pool: number): number =>
    timeline({ web: wide({ call: "db", hedge: "10 ms", pool }), db: wide(work(30)) }, [0]).own
      .attemptsPerCall;
  assert.deepEqual([attempts(1), attempts(2)], [1, 2]);
});

test("a rejected hedge does not fail the attempt", () => {
  const graph = { web: wide({ call: "db", hedge: "10 ms" }), db: { queue: 0, steps: [work(30)] } };
  const { times, failed } = timeline(graph, [0]);
  assert.deepEqual([times, failed], [[30], 0]);
});

test("a hedge by key goes to the server that has the key", () => {
  const graph = {
    web: wide({ call: "db", hedge: "10 ms", byKey: true }),
    db: { servers: 2, steps: [work(30)] },
  };
  // That server runs both copies, so it is busy for 60 ms of every 100 ms.
  near(run(graph, workload.deterministic(10, { keys: 1 }), 200).own.busiestWorkers, 0.6, 0.01);
});

test("a hedge stays in the caller's region", () => {
  const rtt = [[0, 0.1], [0.1, 0]]; // biome-ignore format: a matrix
  const network = networks.fromMatrix({ sites: ["A", "B"], rtt, place: { A: 4, B: 1 } });
  const faults = [fault.slowNode({ node: 3, factor: 100, at: 0, lasts: "1 h" })];
  const graph = { web: wide({ call: "db", hedge: "10 ms" }), db: { servers: 3, ...wide(work(5)) } };
  const { times } = timeline(graph, [0, 1000], { network, faults, balancing: "nearest" });
  assert.deepEqual(new Set(times), new Set([5, 15]));
});

test("a result fills every cache that missed", () => {
  const graph = { web: wide({ cache: { entries: 1 } }, work(1), { cache: { entries: 1 } }, work(10)) };
  assert.deepEqual(timeline(graph, [0, 100]).times, [11, 0]);
});

test("the message of a queue step is not an attempt of a call", () => {
  const graph = { web: wide({ queue: "mailer" }, { call: "db" }), mailer: wide(work(1)), db: wide(work(1)) };
  assert.equal(timeline(graph, [0, 100]).own.attemptsPerCall, 1);
});
