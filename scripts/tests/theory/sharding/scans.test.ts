/**
 * Tests scans in the sharded store: their fan-out, their latency, and their correctness while ranges move.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { few, thorough } from "../../../../lib/cases.fixture.ts";
import { linearizable } from "../../../../lib/checkers/linearizability/linearizable.ts";
import { popularity } from "../../../../lib/core/random/key-popularity.ts";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { abd, shardedStore } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { slow } from "../../../../lib/slow.fixture.ts";
import { study } from "../../../../lib/study/study.ts";
import { runStore } from "./resharding.fixture.ts";

after(closeWorkers);

const KEYS = 1200;
const SERVERS = 6;
const scans = (longest: number) => popularity.scan(popularity.uniform(KEYS), { longest });

thorough("scan fan-out is within 3% of the model for range and hash placement", async () => {
  for (const [placement, output] of few([
    ["modulo", "hashParts"],
    ["range", "rangeParts"],
  ] as const)) {
    const result = await study({
      title: "scans",
      system: shardedStore({
        network: network.lan({ nodes: SERVERS + 1, rtt: ms(1) }),
        keySpace: KEYS,
        placement,
        ...(placement === "range" ? {} : { slots: 60 }),
      }),
      workload: (p: { readonly longest: number }) =>
        workload.poisson(100, { reads: 1, popularity: scans(p.longest) }),
      units: { longest: "one" },
    })
      .sweep({ longest: few([100, 10]) })
      .compareWith(models.scanFanOut, {
        tolerance: 0.03,
        map: { partsPerRequest: output },
        inputs: (p) => ({ keys: KEYS, longest: p.longest, ranges: SERVERS, slots: 60 }),
      })
      .run({ seed: 4, progress: false, measure: "partsPerRequest", precision: 0.01, operations: 4000 });
    for (const row of result.rows)
      assert.equal(row.comparisons[0].verdict, "agrees", JSON.stringify([row.point, row.comparisons[0]]));
  }
});

test("a scan takes as long as its slowest part, whose time grows with its number of keys", () => {
  const settings = { keySpace: 100, serviceTime: 1e-3, serviceScv: 0, scanTime: 1e-4 };
  const load = workload.poisson(5, {
    reads: 1,
    popularity: popularity.scan(popularity.uniform(100), { longest: 100 }),
  });
  // With two idle servers of 50 keys each, a scan takes a round trip, one service time, and the scan time of
  // each further key.
  const run = runStore(3, settings, load, { operations: 300, seed: 1 });
  let checked = 0;
  for (const { key, invoked, completed } of run.history) {
    if (run.history.some((other) => other.key !== key && Math.abs(other.invoked - invoked) < 0.03)) continue;
    checked++;
    const latency = completed - invoked;
    assert.ok(latency >= 1e-3 && latency <= 1e-3 + 49e-4 + 2e-3, `key ${key}: ${latency}`);
  }
  assert.ok(checked > 30);
});

slow(
  "scans and writes all succeed and are linearizable on the first key, despite moves, crashes, and message loss",
  () => {
    const faults = [
      fault.crash({ node: 2, at: 2, until: 3 }),
      fault.loss({ probability: 0.02, at: 1, until: 6 }),
    ];
    const settings = { keySpace: 40, planInterval: 0.2, imbalance: 0.05, serviceTime: 2e-3, faults };
    const popular = popularity.scan(popularity.zipf(40), { longest: 8 });
    const load = workload.poisson(400, { reads: 0.5, popularity: popular, timeout: 20, retry: 1 });
    const run = runStore(5, settings, load, {
      operations: 4000,
      seed: 3,
    });
    assert.ok(Number(run.outcome.moves) > 0, "ranges moved");
    assert.equal(run.operations.failed + run.operations.unknown, 0);
    assert.equal(linearizable(run.history).verdict, "linearizable");
  },
);

test("a protocol that reads one key at a time rejects scans", () => {
  const load = workload.poisson(10, { reads: 1, popularity: scans(5) });
  const asked = study({
    title: "abd",
    system: abd({ network: network.lan({ nodes: 3, rtt: ms(1) }) }),
    workload: load,
  });
  return assert.rejects(asked.run({ seed: 1, progress: false }), {
    name: "UsageError",
    message:
      /the popularity setting must not specify a scan, because the protocol reads only one key at a time/,
  });
});
