import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { LOCAL, rounds, scripted } from "../behaviors.fixture.ts";
import {
  BATCHED,
  clientsAt,
  constant,
  MACHINES,
  screenedFor,
  structureFor,
  subjectFor,
} from "../structures.fixture.ts";
import { capacityOf } from "../terms/in-flight.ts";
import { programmed } from "./programs.fixture.ts";
import {
  batchesOf,
  CYCLE_JOB,
  controlled,
  idealWaits,
  meanLatency,
  probeUnderLoad,
  requestsFor,
  turnsFor,
  USERS_JOB,
  utilizationAt,
  withoutIdleTime,
} from "./under-load.ts";

const EXPECTED = { idleLatency: 30e-6, capacity: 1 / 30e-6, fullRate: 1 / 30e-6, messages: 0 };

test("waits follow Lindley's recursion", () => {
  assert.deepEqual(idealWaits([1, 1, 2, 9, 0], 3), [0, 2, 3, 0, 3]);
});

test("a control variate gives the regression line's value and standard error at its known mean", () => {
  // The line is 1 + 2x, with residuals of ±1. Student's t for two degrees of freedom is 4.3027.
  const { mean, halfWidth } = controlled([0, 1, 2, 3], [2, 2, 4, 8], 4);
  near(mean, 9);
  near(halfWidth, 4.3027 * Math.sqrt(2 * (1 / 4 + 2.5 ** 2 / 5)), 1e-4);
  const flat = controlled([1, 1, 1, 1], [2, 2, 4, 8], 7);
  near(flat.mean, 4);
  near(flat.halfWidth, 4.3027 * Math.sqrt(12 / 4), 1e-4);
});

test("runs grow with the utilization within a budget, and always span ten latencies", () => {
  const requests = (changes: object) => requestsFor({ ...EXPECTED, fullRate: 100, ...changes }, 75);
  assert.deepEqual([{}, { messages: 299 }, { messages: 9999 }, { idleLatency: 2 }].map(requests), [
    160 + 40 * 16,
    500,
    160,
    1500,
  ]);
});

test("batches omit the warm-up, the tail, and failed requests", () => {
  const gaps = new Array<number>(11).fill(1);
  const latencies = gaps.map((_, i) => (i === 4 ? Number.NaN : 1.5));
  assert.deepEqual(batchesOf(gaps, latencies, null), [[2], [3], [5], [6], [7], [8], [9]]);
  assert.deepEqual(batchesOf(gaps, latencies, 3), [[5, 6], [7, 8, 9], [10]]);
});

function latencyOf(system: typeof LOCAL, utilization: number, precision?: number) {
  const subject = subjectFor(system);
  return meanLatency(
    screenedFor(subject),
    subject.at,
    utilization / 30e-6,
    EXPECTED,
    0,
    precision ? { precision } : {},
  );
}

test("an M/D/1 queue is measured exactly, with a second run only if queueing matters", () => {
  near(Number(latencyOf(LOCAL, 0.6)?.mean), 30e-6 * 1.75, 1e-6);
  // The wait is 5% of the latency at a utilization of 9.5%.
  assert.deepEqual(
    [latencyOf(LOCAL, 0.09), latencyOf(LOCAL, 0.1), latencyOf(LOCAL, 0.6, 0.03)].map((one) => one?.n),
    [8, 16, 8],
  );
});

test("a noisy latency gets six runs, and there is none if most requests fail", () => {
  assert.equal(
    latencyOf(
      scripted((i) => ({ trips: i < 150 ? 0 : 1 })),
      0.01,
    )?.n,
    48,
  );
  const dropping = (tenths: number) =>
    latencyOf(
      scripted((i) => ({ isDropped: i % 10 < tenths })),
      0.01,
    );
  assert.notEqual(dropping(4), null);
  assert.equal(dropping(6), null);
});

test("the capacity is the closed-loop throughput, if its messages fit the budget", async () => {
  const subject = subjectFor(LOCAL);
  const capacity = (budget: number) =>
    capacityOf(structureFor({}, subject), subject.at, { ...EXPECTED, capacity: 2, idleLatency: 1 }, budget);
  const messages = (3 * 2 + 24) * 6 * (5 + 5 / 4);
  near(Number(await capacity(messages)), 1 / 30e-6, 1e-6);
  assert.equal(await capacity(messages - 1), null);
});

test("with batching, the capacity excludes the cost per batch", async () => {
  const subject = subjectFor(rounds({ ...MACHINES, batch: 9999 }));
  const capacity = (budget: number) =>
    capacityOf(structureFor({ write: BATCHED }, subject), subject.at, EXPECTED, budget);
  const messages = 400 * 18 * (5 + 5 / 4);
  near(Number(await capacity(messages)), 1 / 30e-6, 0.05);
  assert.equal(await capacity(messages - 1), null);
});

test("a timed protocol has eight batches in time, and needs more users for each node", async () => {
  const subject = subjectFor(LOCAL);
  const screened = screenedFor(subject, { behavior: "timed" });
  assert.equal(meanLatency(screened, subject.at, 100, EXPECTED, 0)?.n, 8);
  const capacity = (budget: number) =>
    capacityOf(structureFor({ screened }), subject.at, { ...EXPECTED, capacity: 0 }, budget);
  const messages = 24 * 5 * 6 * (5 + 5 / 4);
  assert.deepEqual([(await capacity(messages)) === null, await capacity(messages - 1)], [false, null]);
});

slow("no run is added once the events exceed the budget", () => {
  assert.equal(
    latencyOf(
      scripted((i) => ({ trips: i < 150 ? 1 : 2000 })),
      1e-6,
    )?.n,
    8,
  );
});

test("skipping idle time shortens only the gaps in which the queue has drained", () => {
  const gaps = [0.5, 0.1, 0.1, 5, 300.01, 0.2];
  const shorter = withoutIdleTime(gaps, { idleLatency: 0.5, capacity: 1, fullRate: 1, messages: 4 });
  assert.deepEqual(
    shorter.map((gap) => Number(gap.toFixed(6))),
    [0.5, 0.1, 0.1, 5, 3.01, 0.2],
  );
  assert.deepEqual(idealWaits(shorter, 1), idealWaits(gaps, 1));
});

test("a batch has more turns of the locations where their queues remember longer", () => {
  assert.deepEqual([0.1, 0.75, 0.9].map(turnsFor), [6, 48, 60]);
});

test("a gap is shortened once it exceeds twice the time to drain the queue by 50 ms", () => {
  const expected = { idleLatency: 0.25, capacity: 2, fullRate: 2, messages: 0 };
  // The second request waits for 0.5 s, so that the queue counts as drained after 2 * (0.5 + 0.5 + 0.25) s.
  for (const [gap, shortened] of [
    [2.54, 2.54],
    [2.58, 2.53],
  ])
    near(withoutIdleTime([0, 0, gap], expected)[2], shortened);
});

test("idle time is skipped only if requests are alike, and as quick as expected", () => {
  const lastArrival = (changes: Parameters<typeof screenedFor>[1], delay = 0) => {
    let last = 0;
    const system = programmed({
      request(_node, operation, context) {
        last = context.localTime();
        context.compute(delay);
        context.reply(operation, operation.id);
      },
    });
    const subject = subjectFor(system);
    probeUnderLoad(screenedFor(subject, changes), subject.at, EXPECTED, { gaps: [0, 10.02] });
    return Number(last.toFixed(2));
  };
  assert.deepEqual(
    [
      lastArrival({}),
      lastArrival({}, 0.015),
      lastArrival({}, 0.025),
      lastArrival({ behavior: "mixed" }),
      lastArrival({ hasRareWork: true }),
    ],
    [0.02, 0.02, 10.02, 10.02, 10.02],
  );
});

test("evenly spaced requests never wait, and the client's latency includes its round trip", () => {
  const subject = subjectFor(LOCAL, { arrivals: { process: "deterministic", rate: 1 }, ...clientsAt("lan") });
  const mean = (isAtClient: boolean) =>
    Number(
      meanLatency(screenedFor(subject), { ...subject.at, real: subject }, 0.5 / 30e-6, EXPECTED, 0, {
        isAtClient,
      })?.mean,
    );
  near(mean(false), 30e-6, 1e-6);
  near(mean(true), 2.03e-3, 0.01);
});

/** Returns the result of a measurement, and the number of requests that it took. */
function counted<Result>(measure: (subject: ReturnType<typeof subjectFor>) => Result): [Result, number] {
  let requests = 0;
  const system = scripted(() => {
    requests++;
    return {};
  });
  return [measure(subjectFor(system)), requests];
}

test("with several locations, a batch has enough whole turns for the utilization", () => {
  const requests = (clients: object) =>
    counted(({ system }) => {
      const subject = subjectFor(system, clients);
      return meanLatency(screenedFor(subject), subject.at, 0.01 / 30e-6, EXPECTED, 0, { precision: 10 });
    })[1];
  // The 201 requests of a run make batches of 26, and three more batches surround the eight.
  assert.deepEqual([{}, clientsAt(1, 2, 3), clientsAt(0, 1, 2, 3, 4)].map(requests), [
    11 * 26,
    11 * 27,
    11 * 30,
  ]);
});

test("users who never pause each wait for all others, in a run of at least 600 requests after their warm-up", () => {
  for (const [users, expected] of [
    [10, 2 * 10 + 600],
    [400, 5 * 400],
    [600, 3 * 600],
  ]) {
    const [latency, requests] = counted((subject) => CYCLE_JOB.run(screenedFor(subject), subject.at, users));
    near(Number(latency), users * 30e-6, 1e-6);
    assert.ok(requests >= expected && requests <= expected + users, `${requests} requests of ${users} users`);
  }
});

test("users who think spend 23 rounds in a run, and have no latency if none of them gets a reply", () => {
  const users = { process: "closed", clients: 60, think: constant(1) } as const;
  const [latency, requests] = counted((subject) => USERS_JOB.run(screenedFor(subject), subject.at, users, 0));
  near(Number(latency), 30e-6, 0.05);
  near(requests, 23 * 60, 0.05);
  const subject = subjectFor(scripted(() => ({ isDropped: true })));
  assert.equal(USERS_JOB.run(screenedFor(subject), subject.at, users, 0), null);
});

test("the utilization is that of the busiest resource, sampled or not", () => {
  const [utilization, requests] = counted((subject) => utilizationAt(subject, subject.at, 0.3 / 30e-6));
  near(Number(utilization), 0.3, 0.1);
  near(requests, 1200, 0.01);
  const subject = { ...subjectFor(LOCAL), unsampledUse: () => 0.7 };
  assert.equal(utilizationAt(subject, subject.at, 100), 0.7);
});
