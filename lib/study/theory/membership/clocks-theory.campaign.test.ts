/** Clocks kept by servers beside their formula: over drift, poll interval, jitter and unequal ways. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { few } from "../../../cases.fixture.ts";
import { fault } from "../../../core/faults.ts";
import { disk } from "../../../core/machines.ts";
import { ms } from "../../../core/units.ts";
import { workload } from "../../../core/workloads.ts";
import { network } from "../../../input/rtt-matrix.ts";
import { models } from "../../../models/index.ts";
import { clockSync, commitWait } from "../../../protocols/builders.ts";
import { closeWorkers } from "../../../runs/threads.ts";
import { study } from "../../study.ts";

after(closeWorkers);

/** Stated before the run: exchanges are the only randomness, and a poll is a look at one of many moments. */
const TOLERANCE = 0.02;
const drifting = (drift: number) => fault.clock({ node: "each", role: "client", at: 0, drift });
const options = { seed: 1, operations: 400, precision: 0.01, workers: 1, progress: false } as const;
const load = workload.poisson(1);

test(`uncertainty within ${100 * TOLERANCE} % for each method, poll interval and jitter; never wrong`, async () => {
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

test(`error of the clocks within ${100 * TOLERANCE} % for each drift and difference of the ways`, async () => {
  const result = await study({
    title: "errors",
    system: (p: { drift: number; longer: number }) =>
      clockSync({
        network: network.lan({ nodes: 4, rtt: ms(2) }),
        // The way to the server is longer.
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

test(`latency of a commit that waits within ${100 * TOLERANCE} %, whatever its log takes`, async () => {
  const result = await study({
    title: "commit wait",
    system: (p: { fsync: number; wait: boolean; pollInterval: number }) =>
      commitWait({
        network: network.lan({ nodes: 4, rtt: ms(2) }),
        disk: disk.fsync(p.fsync),
        wait: p.wait,
        pollInterval: p.pollInterval,
      }),
    // Seldom, so that no write waits for another.
    workload: workload.poisson(0.5, { clients: "leader" }),
  })
    .sweep({ fsync: few([ms(7), ms(1)]), wait: [true, false], pollInterval: few([5, 30]) })
    .compareWith(models.commitWait, { tolerance: TOLERANCE, map: { commitLatency: "commitLatency" } })
    .run(options);
  assert.ok(result.rows.length >= 2);
  for (const { point, comparisons } of result.rows)
    assert.equal(comparisons[0].verdict, "agrees", `${JSON.stringify(point)}: error ${comparisons[0].error}`);
});
