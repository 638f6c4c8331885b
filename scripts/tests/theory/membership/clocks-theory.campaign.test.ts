/**
 * Compares simulated clock synchronization with its model across drift, polling interval, jitter, and path
 * asymmetry.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { few } from "../../../../lib/cases.fixture.ts";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { disk } from "../../../../lib/core/spec/machines.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { clockSync, commitWait } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";

after(closeWorkers);

/** Fixed in advance. The only noise comes from the time exchanges and from when the clocks are sampled. */
const TOLERANCE = 0.02;
const drifting = (drift: number) => fault.clock({ node: "each", role: "client", at: 0, drift });
const options = { seed: 1, operations: 400, precision: 0.01, workers: 1, progress: false } as const;
const load = workload.poisson(1);

test(`clock uncertainty is within ${100 * TOLERANCE}% of the model and always contains the true time`, async () => {
  const result = await study({
    title: "clocks",
    system: (p: { method: "cristian" | "ntp" | "truetime"; pollInterval: number; jitter: number }) =>
      clockSync({
        network: network.lan({ nodes: 9, rtt: ms(4), jitter: p.jitter }),
        servers: p.method === "truetime" ? 3 : 1,
        faults: [drifting(1e-4)],
        method: p.method,
        pollInterval: p.pollInterval,
      }),
    workload: load,
  })
    .sweep({ method: ["cristian", "ntp", "truetime"], pollInterval: few([1, 30]), jitter: few([0.5, 0]) })
    .compareWith(models.clockUncertainty, { tolerance: TOLERANCE, map: { uncertainty: "uncertainty" } })
    .run(options);
  assert.ok(result.rows.length >= 3);
  for (const { point, comparisons, measures } of result.rows) {
    assert.equal(comparisons[0].verdict, "agrees", `${JSON.stringify(point)}: error ${comparisons[0].error}`);
    assert.equal(measures.clockRight?.mean, 1);
  }
});

test(`clock error is within ${100 * TOLERANCE}% of the model for each drift and path asymmetry`, async () => {
  const result = await study({
    title: "errors",
    system: (p: { drift: number; longer: number }) =>
      clockSync({
        network: network.lan({ nodes: 4, rtt: ms(2) }),
        // The path to the server is slower than the path back.
        faults: [drifting(p.drift), fault.delay({ links: [1, 2, 3].map((n) => [n, 0]), extra: p.longer })],
      }),
    workload: load,
  })
    .sweep({ drift: [-1e-4, 5e-5], longer: [0, ms(4)] })
    .compareWith(models.clockUncertainty, { tolerance: TOLERANCE, map: { clockError: "clockError" } })
    .run(options);
  for (const { point, comparisons } of result.rows)
    assert.equal(comparisons[0].verdict, "agrees", `${JSON.stringify(point)}: error ${comparisons[0].error}`);
});

test(`commit-wait latency is within ${100 * TOLERANCE}% of the model for short and long fsync times`, async () => {
  const result = await study({
    title: "commit wait",
    system: (p: { fsync: number; wait: boolean; pollInterval: number }) =>
      commitWait({
        network: network.lan({ nodes: 4, rtt: ms(2) }),
        disk: disk.fsync(p.fsync),
        wait: p.wait,
        pollInterval: p.pollInterval,
      }),
    // The rate is low enough that writes do not queue.
    workload: workload.poisson(0.5, { clients: "leader" }),
  })
    .sweep({ fsync: few([ms(7), ms(1)]), wait: [true, false], pollInterval: few([5, 30]) })
    .compareWith(models.commitWait, { tolerance: TOLERANCE, map: { commitLatency: "commitLatency" } })
    .run(options);
  assert.ok(result.rows.length >= 2);
  for (const { point, comparisons } of result.rows)
    assert.equal(comparisons[0].verdict, "agrees", `${JSON.stringify(point)}: error ${comparisons[0].error}`);
});
