/** Tests which pieces of a day a run simulates continuously, and when it stops early. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { balancer } from "../../protocols/builders.ts";
import { services } from "../../protocols/services/describe-services.ts";
import { slow } from "../../slow.fixture.ts";
import type { DayPlan } from "./plan.ts";
import { type DayRun, runDay } from "./run.ts";
import { setupOf } from "./setup.ts";

/**
 * Simulates an hour at 5 requests per second, with a spike to 30/s in piece 10. The request limit covers two
 * normal pieces.
 */
function run(system: SystemSpec, plan: Omit<DayPlan, "runs">): DayRun {
  const points = [0, 1200, 1201, 1319, 1320].map((at) => ({ at, rate: at > 1200 && at < 1320 ? 30 : 5 }));
  const setup = setupOf({
    system,
    workload: workload.schedule(points, { every: "1 h", keys: 1e6 }),
    seed: 1,
  });
  const task = {
    ...setup,
    kind: "day run",
    point: "",
    first: 0,
    seeds: [1],
    plan: { ...plan, runs: 1 },
    partOf: setup.pieces.map(() => 0),
    offsets: [0],
    jitter: 0,
    normalBacklog: 10,
    limit: 1300,
  };
  return runDay(task, 0, 1);
}

const server = balancer({ network: networks.lan({ nodes: 2, rtt: 0 }), serviceTime: 0.1, serviceScv: 0 });
const followedOf = ({ followed }: DayRun): number[] => followed[0].pieces.map(({ index }) => index);

slow("a backlog is simulated past the request limit, and its pieces are not sampled again", () => {
  // The backlog grows at 20/s for 2 min and drains at 5/s, which takes four more pieces.
  const found = run(server, { required: [0, 10], stressed: [10], strata: [[12, 13, 20, 21]] });
  assert.deepEqual(followedOf(found).slice(0, 6), [0, 10, 11, 12, 13, 14]);
  assert.ok(followedOf(found).length <= 8);
  assert.deepEqual([found.cuts, found.sampled[0].weight, found.sampled[0].pieces[0].index], [[], 2, 20]);
});

test("an unexpected backlog in a sampled piece is reported", () => {
  assert.deepEqual(run(server, { required: [0], stressed: [], strata: [[10]] }).surprises, [10]);
});

test("a run records when it stopped early because of cold caches or the request limit", () => {
  const cached = services({ web: { workers: 100, steps: [{ cache: { entries: 1e6 } }, { work: "1 ms" }] } });
  assert.deepEqual(run(cached, { required: [0], stressed: [], strata: [] }).cuts, [
    { reason: "cold caches", at: 360 },
  ]);
  const early = [0, 1, 2, 3, 4];
  assert.deepEqual(run(server, { required: early, stressed: early, strata: [] }).cuts, [
    { reason: "limit", at: 360 },
  ]);
});
