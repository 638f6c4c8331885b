import assert from "node:assert/strict";
import { availableParallelism } from "node:os";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import { hasPool } from "../../runs/threads.ts";
import { withKnownCapacities } from "../capacity/saturation.ts";
import { type CapacityTask, searchCapacity } from "../capacity/saturation-search.ts";
import { measureCapacities } from "./measure-capacities.ts";

test("workers find the same capacities as this thread, and a short study then joins them", async () => {
  const sweep = study(scenario("raft", { load: 0.5, jitter: 0.1 })).sweep({ nodes: [3, 5] });
  const tasks: CapacityTask[] = [];
  for (const point of sweep.points())
    assert.throws(() =>
      withKnownCapacities(
        () => sweep.workloadAt(point),
        (task) => tasks.push(task),
      ),
    );
  // The first call for a point reveals its search. Later calls must find the capacity known.
  const seen = new Set<object>();
  const workloadAt = (point: Record<string, number>) =>
    seen.size === seen.add(point).size
      ? withKnownCapacities(() => sweep.workloadAt(point))
      : sweep.workloadAt(point);
  assert.ok(await measureCapacities({ name: "test", workloadAt }, sweep.points(), { seed: 1 }));
  assert.ok(hasPool(availableParallelism()));
  const result = await sweep.run({ seed: 1, operations: 500, progress: false });
  assert.deepEqual(
    result.records().map(({ capacity }) => capacity),
    tasks.map((task) => Number(searchCapacity(task).capacity.toPrecision(4))),
  );
  assert.equal(result.facts.workers, availableParallelism());
});

test("a search that fails on a worker is reported with its point", async () => {
  const sweep = study(scenario("raft", { load: 0.5, hardware: "ideal", rtt: 0 })).sweep({ nodes: [3, 5] });
  await assert.rejects(sweep.run({ seed: 1, progress: false }), /capacity is unknown.*"nodes":3/);
});
