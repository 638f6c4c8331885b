/** Studies that are too large are rejected up front, and long ones can be canceled. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { workload } from "../core/spec/workloads.ts";
import { linspace } from "../core/units.ts";
import { slow } from "../slow.fixture.ts";
import { raftSystem, server } from "./study.fixture.ts";
import { type Study, study } from "./study.ts";

const load: Study = study({ system: server(), workload: (p) => workload.poisson(p.rate) });
const run = { seed: 1, workers: 1, progress: false } as const;

slow("oversized workloads, runs, and grids are rejected before any simulation", async () => {
  const system = raftSystem();
  await assert.rejects(study({ system, workload: workload.poisson(1e300) }).run(run), {
    message:
      /^study: a run must have <= 200000000 operations including its warm-up, got [\d.]+e\+29\d for 1e\+300 1\/s with round trips of 1 ms; set the operations and warmUp options to shorten it$/,
  });
  await assert.rejects(
    load.sweep({ rate: [100] }).run({ ...run, warmUp: { rule: "fixed", operations: 1e15 } }),
    {
      message: "study: operations of warmUp must be an integer >= 0 and <= 100000000, got 1000000000000000",
    },
  );
  assert.throws(() => linspace(1, 2, 30_000_000), {
    message: "linspace: count must be <= 10000000, got 30000000",
  });
  const rates = linspace(1, 2, 3_000_000);
  await assert.rejects(load.sweep({ rate: rates }).run(run), /grid must be <= 1000000 points, got 3000000 /);
});

test("a study with a million points can be canceled during planning", async () => {
  const stop = new AbortController();
  setTimeout(() => stop.abort(), 100);
  let planned = 0;
  const counting: Study = study({
    system: server(),
    workload: (p) => {
      planned++;
      return workload.poisson(p.rate);
    },
  });
  const million = counting.sweep({ rate: linspace(1, 2, 1000) }).zip({ payload: linspace(1, 1000, 1000) });
  const result = await million.run({ ...run, signal: stop.signal });
  assert.deepEqual([result.complete, result.rows.length, result.facts.points], [false, 0, 1_000_000]);
  assert.ok(planned < 1_000_000, "planning checks the signal between points");
});
