import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { deserialize } from "node:v8";
import { scenario, study } from "../../index.ts";
import type { CapacityTask } from "../../measure/capacity/saturation-search.ts";
import { searchCapacity } from "../../measure/capacity/saturation-search.ts";
import { withKnownCapacities } from "../../measure/execution/capacities.ts";
import { hasPool } from "../../runs/threads.ts";
import { costly } from "../../slow.fixture.ts";
import { measureCapacities } from "./measure-capacities.ts";
import { inOrderOfWork } from "./schedule.ts";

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
  assert.ok(await measureCapacities({ title: "test", workloadAt }, sweep.points(), { seed: 1 }));
  assert.ok(hasPool(availableParallelism()));
  const result = await sweep.run({ seed: 1, operations: 500, progress: false });
  assert.deepEqual(
    result.records().map(({ capacity }) => capacity),
    tasks.map((task) => Number(searchCapacity(task).capacity.toPrecision(4))),
  );
  assert.equal(result.facts.workers, availableParallelism());
});

costly("a search that fails on a worker is reported with its point", async () => {
  const sweep = study(scenario("raft", { load: 0.5, hardware: "ideal", rtt: 0 })).sweep({ nodes: [3, 5] });
  await assert.rejects(sweep.run({ seed: 1, progress: false }), /capacity is unknown.*"nodes":3/);
});

test("a journal keeps each capacity, even if the study stops before its first run", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-capacities-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const journal = join(folder, "journal");
  const sweep = study(scenario("raft", { load: 0.5, pipeline: 7 })).sweep({ nodes: [3, 5] });
  assert.ok(await measureCapacities(sweep, sweep.points(), { seed: 1, journal }));
  const kept = readFileSync(journal, "utf8").trim().split("\n").slice(1);
  assert.deepEqual(
    kept
      .flatMap(
        (line) => deserialize(Buffer.from(line.split(" ")[2], "base64")).value.capacity?.toPrecision(4) ?? [],
      )
      .sort((a, b) => b - a),
    sweep.points().map((point) => sweep.workloadAt(point).load?.capacity.toPrecision(4)),
  );
});

test("a sweep starts with its cheapest points, and then takes the most expensive first", () => {
  const plans = [5, 1, 4, 2, 3].map((nodes, index) => ({ nodes, index, operations: 1, warmUp: 0 }));
  assert.deepEqual(
    inOrderOfWork(plans, 2).map(({ nodes }) => nodes),
    [1, 2, 5, 4, 3],
  );
});
