import assert from "node:assert/strict";
import { test } from "node:test";
import type { Backlog, ResourceUse } from "../../simulation/timed/load-watch.ts";
import { evidenceOf } from "./evidence.ts";
import {
  absorbsLoad,
  backlogText,
  causeText,
  type MeasuredResource,
  mayLimit,
  neverRests,
  rootCause,
} from "./resources.ts";
import { nearCapacity } from "./rules/settling.ts";
import { message } from "./rules.fixture.ts";
import { CLOSED, copies, GROWING, interval, PLAIN, pool, runs, startsAt, use } from "./runs.fixture.ts";
import { trendOf } from "./trend.ts";

const measured = (...each: ResourceUse[][]) =>
  evidenceOf(runs(each.map((resources) => ({ resources })))).resources;

test("resources are averaged by name and role, and listed busiest first", () => {
  const db = { role: "db", node: 2, layers: 1, batches: true };
  const found = measured(
    [use("CPU", 0.25), use("pool", 0.5, db), use("CPU", 0.5, { role: "web" })],
    [use("CPU", 0.25, { node: 1 }), use("pool", 1, db), use("CPU", 0.5, { role: "web", node: 1 })],
  );
  assert.deepEqual(
    found.map((one) => [one.resource, one.utilization.mean, one.isSoftware, one.layers, one.batches]),
    [
      ["pool of node 2 (db)", 0.75, true, 1, true],
      ["CPU of the busiest web node", 0.5, false, 0, false],
      ["CPU of the busiest node", 0.25, false, 0, false],
    ],
  );
  assert.deepEqual(found[0].utilization.high, 1);
});

test("a resource must appear in two runs and in half of all runs", () => {
  const count = (some: number, all: number): number =>
    measured(...copies(some, [use("CPU", 1)]), ...copies(all - some, [])).length;
  assert.deepEqual([count(1, 2), count(2, 2), count(3, 6), count(3, 7)], [0, 1, 1, 0]);
});

test("the root cause is a deeper resource that has a queue and is about as busy", () => {
  const isRoot = (deep: MeasuredResource, busy = 1): boolean =>
    rootCause(pool(busy, { layers: 1 }), [deep]) === deep;
  startsAt(0.95, (busy) => isRoot(pool(busy)));
  startsAt(0.9, (busy) => isRoot(pool(busy), 0.91));
  assert.ok(isRoot(pool(0.9), 0.91));
  assert.ok(
    isRoot(
      pool(1, {
        backlog: trendOf(
          [
            [0, 0, 0],
            [0, 1, 0],
          ],
          0.95,
        ),
      }),
    ),
  );
  assert.ok(!isRoot(pool(1, { backlog: trendOf([], 0.95) })));
  assert.ok(!isRoot(pool(1, { layers: 1 })));
});

const about = (mean: number, high = 1) => pool(mean, { utilization: interval(mean, 0, high) });

test("a resource may limit throughput from 50% utilization, and is full from 97%", () => {
  assert.deepEqual([mayLimit(about(0.499)), mayLimit(about(0.5))], [false, true]);
  assert.deepEqual(
    [0.969, 0.97].map((busy) => measured(...copies(2, [use("CPU", busy)]))[0].isFull),
    [false, true],
  );
});

test("a resource has no spare capacity if it is saturated, may be 99.9% busy, and does not batch", () => {
  assert.ok(neverRests(about(0.98, 0.999)));
  assert.deepEqual([about(0.98, 0.9989), about(0.96), pool(1, { batches: true })].filter(neverRests), []);
});

test("a full leader absorbs a load although its pool is less busy, unless another node is the busiest in each run", () => {
  const pooled = (node: number) => [use("CPU", 1, { node, pool: { size: 10, utilization: 0.7 } })];
  const [leader] = measured(pooled(0), pooled(0));
  const [any] = measured(pooled(0), pooled(1));
  assert.deepEqual([absorbsLoad(leader, 0.7), absorbsLoad(any, 0.7)], [true, false]);
  assert.deepEqual([absorbsLoad(leader, 0.96), absorbsLoad(any, 0.6)], [false, true]);
});

test("a resource is called the bottleneck from 90%, and the protocol is suspected below 50%", () => {
  assert.deepEqual(causeText(about(0.9)), "; the bottleneck is the pool, 90% busy");
  assert.deepEqual(causeText(about(0.899)), "; the busiest resource is the pool, 89.9% busy");
  assert.match(causeText(about(0.49)), /lies in the protocol/);
  assert.deepEqual(causeText(undefined), "");
  assert.match(backlogText(pool(1)), /keeps growing$/);
  assert.match(backlogText(pool(1), pool(1, { resource: "CPU" })), /^the pool .* bottleneck is the CPU/);
});

test("overload takes a full resource, and a backlog that grows beyond the users", () => {
  const isOverloaded = (busy: number, backlog: Backlog, more = {}): boolean =>
    evidenceOf(runs({ resources: [use("pool", busy, { backlog })] }, more)).resources[0].isOverloaded;
  assert.deepEqual(
    [isOverloaded(1, GROWING), isOverloaded(0.96, GROWING), isOverloaded(1, [9, 9, 9])],
    [true, false, false],
  );
  startsAt(10, (end) => isOverloaded(1, [2, 6, end], CLOSED));
});

test("a resource that may be full is undecided if it ends with √n / 4 requests, converted from seconds for serial hardware", () => {
  const ending =
    (name: string, cores: number, more = {}, busy = 1) =>
    (end: number) =>
      message(nearCapacity)(
        runs(
          { resources: [use(name, busy, { backlog: [0, 0, end] })], profile: { to: 100 } },
          { system: { ...PLAIN, cpu: { ...PLAIN.cpu, cores } }, ...more },
        ),
      );
  startsAt(25, ending("pool", 1));
  startsAt(25, ending("CPU", 2));
  startsAt(0.25, ending("CPU", 1));
  startsAt(0.25, ending("outgoing link", 2));
  startsAt(0.97, (busy) => ending("pool", 1, {}, busy)(50));
  assert.equal(ending("pool", 1, CLOSED)(50), null);
});

test("after a long warm-up, a backlog needs only half the growth of a linear one", () => {
  const profile = { from: 450, to: 550 };
  startsAt(0.05, (gain) => {
    const resources = [use("pool", 1, { backlog: [1000, 1000 + 500 * gain, 1000 + 1000 * gain] })];
    return evidenceOf(runs({ resources, profile })).overloaded;
  });
});
