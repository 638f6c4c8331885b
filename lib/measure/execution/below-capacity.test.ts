import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario } from "../../scenario/scenario.ts";
import { costly } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { endsAt, interval, run, startsAt } from "../diagnosis/runs.fixture.ts";
import type { LoadState } from "../diagnosis/state.ts";
import type { PointShape } from "../planning/points.ts";
import { isUndecided, mayShareWork, seemsOverloaded } from "./below-capacity.ts";

test("a point seems overloaded if it is unstable, or unsettled at a full resource", () => {
  const seems = (state: LoadState, busy: number): boolean =>
    seemsOverloaded({ state, bottleneck: { resource: "CPU", utilization: interval(busy), demand: null } });
  startsAt(0.97, (busy) => seems("unsettled", busy));
  assert.deepEqual([seems("unstable", 0.1), seems("steady", 1)], [true, false]);
});

test("only a constant rate without timeouts, faults, or a known demand needs the capacity", () => {
  const needs = (name: string, settings: PointShape = {}, faults: string[] = []): boolean => {
    const described = study(scenario(name, settings, faults));
    return isUndecided({ system: described.systemAt({}), workload: described.workloadAt({}) });
  };
  assert.deepEqual(
    [
      needs("pbft"),
      needs("pbft", { arrivals: "deterministic" }),
      needs("pbft", {}, ["slow-node node=1 factor=2 at=0s"]),
    ],
    [true, true, true],
  );
  assert.deepEqual(
    [
      needs("raft"),
      needs("pbft", { users: 8 }),
      needs("pbft", { timeout: "1 s" }),
      needs("pbft", { rate: 1e6 }),
      needs("pbft", {}, ["slow-node node=1 factor=2 at=1s"]),
    ],
    [false, false, false, false, false],
  );
});

test("requests share work if each takes under three quarters of a lone one's time", () => {
  const runs = (busiest: number) => [run({ profile: { busiest }, scalars: { throughput: 100 } })];
  endsAt(0.75, (busiest) => mayShareWork(runs(busiest), 0.01));
  assert.deepEqual([mayShareWork(runs(1), 0), mayShareWork(runs(1), Number.NaN)], [true, true]);
});

costly(
  "a stated rate below the capacity has a latency, although the first runs look overloaded",
  async () => {
    const clients = { testbed: "lan", forwarding: true, replies: "contact" } as const;
    const described = study(scenario("pbft", { ...clients, nodes: 7, rate: 115_700 }));
    const [row] = (await described.run({ seed: 1, workers: 1, progress: false })).rows;
    assert.equal(row.state, "steady");
    // Five runs of 400,000 requests each give 31.2 ± 0.3 ms after their first twentieth.
    assert.ok(Math.abs(Number(row.measures["clientLatency"]?.mean) / 0.0312 - 1) < 0.03);
    assert.deepEqual([row.workload.load, row.warnings], [undefined, []]);
  },
);
